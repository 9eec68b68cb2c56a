/** The documentation's links resolve, its commands parse, and its generated pages are current. */
import assert from 'node:assert/strict'
import { existsSync, globSync, readFileSync } from 'node:fs'
import { dirname } from 'node:path'
import { test } from 'node:test'
import { loadCommands } from '../support/command-surface.ts'
import { parseExample } from '../support/example-commands.ts'
import { GENERATED } from './generate.ts'
import { anchorsOf, linksOf } from './markdown.ts'
import { missingPaths } from './source-paths.ts'

const read = (path) => readFileSync(path, 'utf8')
const FORWARDING = globSync('docs/**/*.md').filter((page) => read(page).startsWith('# Moved\n'))
const MANUAL = globSync('docs/*/*.md').filter((page) => !FORWARDING.includes(page))
const PAGES = globSync([
  '*.md',
  '{results,traces,test}/README.md',
  '{docs,agent,analysis,harness,packaging,test/benchmarks}/**/*.md',
])

const unlinkedFrom = (page, pages) => {
  const linked = linksOf(page).map(({ path }) => path)
  return pages.filter((one) => !linked.includes(one))
}

test('every link leads to a file and heading that exist', () => {
  const links = PAGES.flatMap(linksOf)
  assert.ok(links.length > 50)
  const isBroken = ({ path, anchor }) =>
    !existsSync(path) || (anchor && !anchorsOf(path).includes(anchor))
  assert.deepEqual(links.filter(isBroken), [])
})

test('the index links to every page, and the README to the index and every guide', () => {
  assert.ok(MANUAL.length > 30)
  assert.deepEqual(unlinkedFrom('docs/README.md', MANUAL), [])
  const guides = globSync('docs/guides/*.md')
  assert.deepEqual(unlinkedFrom('README.md', ['docs/README.md', ...guides]), [])
})

test('the manual links to no forwarding page', () => {
  const isForwarding = ({ path }) => FORWARDING.includes(path)
  assert.deepEqual(PAGES.flatMap(linksOf).filter(isForwarding), [])
})

test('every example command is accepted by the parser', async () => {
  const commands = await loadCommands()
  const examples = PAGES.flatMap((page) => read(page).match(/```(?:sh|yaml)\n.*?```/gs) ?? [])
    .flatMap((block) => block.replaceAll('\\\n', '').split('\n'))
    .filter(
      (line) => /(?:^ *|npx |sudo |\| )swimbench [a-z]/.test(line) && !/^ *#|--help/.test(line),
    )
    // A scenario file defines flags of its own.
    .map((line) => line.replace(/(--scenario \S+\.ts) .*/, '$1'))
  const inTable = [...read('README.md').matchAll(/\| `(.*)` \|$/gm)].map(
    ([, command]) => `swimbench ${command}`,
  )
  assert.ok(examples.length > 50 && inTable.length > 5)
  const refused = []
  for (const example of [...examples, ...inTable]) {
    await parseExample(example, commands).catch((error) => refused.push([example, error.message]))
  }
  assert.deepEqual(refused, [])
})

test('every npm script that is mentioned exists', () => {
  const { scripts } = JSON.parse(read('package.json'))
  const named = PAGES.flatMap((page) => read(page).match(/(?<=npm run )\w[\w:-]*\w/g) ?? [])
  assert.deepEqual(
    named.filter((name) => !(name in scripts)),
    [],
  )
})

for (const [path, generate] of Object.entries(GENERATED)) {
  test(`${path} is current; \`npm run docs\` regenerates it`, async () => {
    assert.equal(read(path), await generate())
  })
}

test('every source path that a page for contributors names exists', () => {
  const named = ['ARCHITECTURE.md', 'CONTRIBUTING.md'].flatMap(
    (page) =>
      read(page).match(/(?<=`)(?:agent|analysis|harness|packaging|test)\/[\w./-]*(?=`)/g) ?? [],
  )
  assert.ok(named.length > 50)
  assert.deepEqual(
    named.filter((path) => !existsSync(path)),
    [],
  )

  const readmes = globSync('{agent,analysis,harness,packaging,test}/**/README.md')
  assert.ok(readmes.length > 50)
  const missing = readmes.flatMap((page) =>
    missingPaths(dirname(page), read(page)).map((path) => `${page}: ${path}`),
  )
  assert.deepEqual(missing, [])
})

test('a path in a README is relative to it, to the root, or to a folder in the same row or paragraph', () => {
  const text = [
    '`main.ts`, `gone.ts`, `gone/`, `agent/main.ts`, `agent/gone`, `record.json`',
    '',
    '| `docs/` | `manual.test.ts` |',
    '| `runner/` | `markdown.ts` |',
  ].join('\n')
  assert.deepEqual(missingPaths('test', text), ['gone.ts', 'gone/', 'agent/gone', 'markdown.ts'])
})

test('every folder directly under agent, analysis and harness has a README', () => {
  const folders = new Set(
    globSync('{agent,analysis,harness}/*/**/*.ts').map((path) => path.split('/', 2).join('/')),
  )
  assert.ok(folders.size > 50)
  assert.deepEqual(
    [...folders].filter((folder) => !existsSync(`${folder}/README.md`)),
    [],
  )
})
