/** The documentation's links resolve, its commands parse, and the command reference is current. */
import assert from 'node:assert/strict'
import { existsSync, globSync, readFileSync } from 'node:fs'
import { dirname, join } from 'node:path'
import { test } from 'node:test'
import { loadCommands } from '../support/command-surface.ts'
import { parseExample } from '../support/example-commands.ts'
import { commandReference } from './command-reference.ts'

const read = (path) => readFileSync(path, 'utf8')
const MANUAL = globSync('docs/*.md')
const PAGES = [
  ...MANUAL,
  ...globSync(['*.md', '{results,traces}/README.md', '{agent,analysis,harness,packaging}/**/*.md']),
]

const anchorsOf = (path) =>
  [...read(path).matchAll(/^#+ (.*)/gm)].map(([, title]) =>
    title
      .toLowerCase()
      .replace(/[^\w -]/g, '')
      .replaceAll(' ', '-'),
  )

const linksOf = (page) =>
  [
    ...read(page)
      .replace(/```.*?```/gs, '')
      .matchAll(/\]\((?!\w+:)([^)#\s]*)(?:#([^)]+))?\)/g),
  ].map(([, path, anchor]) => ({
    page,
    path: path === '' ? page : join(dirname(page), path),
    anchor,
  }))

test('every link leads to a file and heading that exist', () => {
  const links = PAGES.flatMap(linksOf)
  assert.ok(links.length > 50)
  const isBroken = ({ path, anchor }) =>
    !existsSync(path) || (anchor && !anchorsOf(path).includes(anchor))
  assert.deepEqual(links.filter(isBroken), [])
})

test('the README links to every page of the manual', () => {
  const linked = linksOf('README.md').map(({ path }) => path)
  assert.deepEqual(
    MANUAL.filter((page) => !linked.includes(page)),
    [],
  )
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
  assert.ok(examples.length > 50)
  const refused = []
  for (const example of examples) {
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

test('the command reference is current; `npm run docs` regenerates it', async () => {
  assert.equal(read('docs/commands.md'), await commandReference())
})
