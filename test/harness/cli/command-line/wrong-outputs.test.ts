/** No output destroys a user's file. The flags come from the commands' definitions, so a new one fails until it is listed here. */
import assert from 'node:assert/strict'
import {
  cpSync,
  globSync,
  linkSync,
  mkdirSync,
  readdirSync,
  readFileSync,
  realpathSync,
  symlinkSync,
  writeFileSync,
} from 'node:fs'
import { dirname, join, resolve } from 'node:path'
import { test } from 'node:test'
import { fieldJson } from '../../../../analysis/records/field.ts'
import { checkOptions } from '../../../../harness/check/options.ts'
import { loadConfig } from '../../../../harness/cli/command-line/load-commands.ts'
import { compareOptions } from '../../../../harness/compare/perform-compare.ts'
import { explainOptions } from '../../../../harness/explain/options.ts'
import { check, compare, explain } from '../../../../harness/index.ts'
import { isOutputOption } from '../../../../harness/pages/output-formats.ts'
import { runOptions } from '../../../../harness/run/perform-run.ts'
import { simulateOptions } from '../../../../harness/sweep/perform-simulate.ts'
import { cliInProcess } from '../../../support/cli-in-process.ts'
import {
  emptyCharts,
  simulationsInThisThread,
  untunedHeap,
  useMocks,
} from '../../../support/mocks.ts'
import { detections, sampleField } from '../../../support/sample-field.ts'
import { temporaryFolder } from '../../../support/temporary-folder.ts'

useMocks(emptyCharts, simulationsInThisThread, untunedHeap)

const THEIRS = 'notes that took a week\n'
const INPUTS = {
  'a.csv': '10\n11\n12\n13\n14\n15\n',
  'b.csv': '20\n21\n22\n23\n24\n25\n',
  'c.csv': '30\n31\n32\n33\n34\n35\n',
  'logs/ash.log': '2026/03/03 10:10:00 [INFO] serf: EventMemberJoin: oak 192.0.2.2\n',
  'calls.strace': '10:00:00.000100 close(3) = 0 <0.000010>\n',
  'cpu.folded': 'main;work 5\n',
  'data/field.json': fieldJson(sampleField({ ours: detections(5, 6, 7) })),
}
const CHECK = 'check --simulate --case crash --seed 1 --runs 1'

/** For each flag, command lines and the file that they write. */
const WRITERS: Record<string, readonly (readonly [line: string, file: string])[]> = {
  'check --junit': [[`${CHECK} --junit mine`, 'mine']],
  'compare --csv': [['compare a.csv b.csv --csv mine', 'mine']],
  'compare --html': [['compare a.csv b.csv --html mine', 'mine']],
  'compare --junit': [['compare a.csv b.csv --junit mine', 'mine']],
  'compare --markdown': [['compare a.csv b.csv --markdown mine', 'mine']],
  'explain --html': [['explain logs --html mine', 'mine']],
  'field --publish': [
    ['field --from data/field.json --publish site', 'site/field.json'],
    ['field --from data/field.json --publish site', 'site/field-results.md'],
    ['field --from data/field.json --name mine', 'results/mine/report.html'],
  ],
  'flamegraph:diff --to': [['flamegraph diff cpu.folded cpu.folded --to .', 'flamegraph-diff.md']],
  'history --html': [['history a.csv --html mine', 'mine']],
  'report --html': [
    ['report --html mine', 'mine'],
    ['report a.csv --html mine', 'mine'],
    ['report data --html mine', 'mine'],
    ['report data/field.json', 'data/report.html'],
  ],
  'report --to': [['report a.csv --to site', 'site/index.html']],
  'trace-syscalls --html': [['trace-syscalls calls.strace --html mine', 'mine']],
}
/** The other flags that take a path. */
const ONLY_READ = ['config', 'from', 'key-file', 'scenario', 'schedule']
/** These get new folders of generated names, or refuse a folder that is taken. */
const NEW_FOLDERS = ['out', 'keep', 'save']
const takesPath = (placeholder: unknown) => /file|folder|path|dir/i.test(String(placeholder))

async function project(more: Record<string, string> = {}) {
  const folder = await temporaryFolder()
  const at = (name: string) => join(folder.path, name)
  for (const [name, text] of Object.entries({ ...INPUTS, ...more })) {
    mkdirSync(dirname(at(name)), { recursive: true })
    writeFileSync(at(name), text)
  }
  return {
    at,
    read: (name: string) => readFileSync(at(name), 'utf8'),
    backups: () => globSync('**/*~', { cwd: folder.path }),
    cli: (line: string) => cliInProcess(line.split(' '), { cwd: folder.path }),
    [Symbol.asyncDispose]: () => folder[Symbol.asyncDispose](),
  }
}

test('every flag that takes a path is known to read it, or is tried below', async () => {
  const writers = (await loadConfig([])).commands.flatMap(({ id, flags }) =>
    Object.entries(flags)
      .filter(([, flag]) => flag.type === 'option' && !flag.options)
      // A flag without a placeholder may take anything.
      .filter(([, { helpValue = 'file' }]) => takesPath(helpValue))
      .filter(([name]) => ![...ONLY_READ, ...NEW_FOLDERS].includes(name))
      .map(([name, { helpValue }]) => {
        assert.equal(isOutputOption(name), helpValue !== '<folder>', `${id} --${name}`)
        return `${id} --${name}`
      }),
  )
  assert.deepEqual(writers.sort(), Object.keys(WRITERS))
})

for (const [line, file] of Object.values(WRITERS).flat()) {
  test(`${line} keeps a foreign ${file}`, async () => {
    await using user = await project({ [file]: THEIRS })
    const { code, stderr } = await user.cli(line)
    assert.equal(code, 0, stderr)
    assert.deepEqual([user.backups(), user.read(`${file}.~1~`)], [[`${file}.~1~`], THEIRS])
    assert.notEqual(user.read(file), THEIRS)
    assert.ok(stderr.includes(`${file}.~1~`))
  })
}

test('every option of the library that names an output keeps a foreign file, and refuses an input', async (context) => {
  context.mock.method(process, 'emitWarning', () => {})
  await using user = await project({ 'mine/notes': THEIRS })
  const outputsOf = (table) =>
    Object.keys(table).filter(
      (name) =>
        takesPath(table[name].placeholder) && ![...ONLY_READ, 'keyFile', 'out'].includes(name),
    )
  assert.deepEqual([runOptions, simulateOptions, explainOptions].map(outputsOf), [[], [], ['save']])
  await assert.rejects(explain({ namespace: 'x', save: user.at('mine') }), /not an empty folder/)
  const sides = { base: user.at('a.csv'), candidate: user.at('b.csv') }
  const cases = { simulate: true, case: 'crash', seed: 1, runs: 1 }
  for (const [call, table, options, input] of [
    [compare, compareOptions, sides, {}],
    [check, checkOptions, cases, { schedule: sides.base }],
  ]) {
    const names = outputsOf(table)
    const paths = names.map((name) => [name, user.at(`${call.name}-${name}`)])
    for (const [, path] of paths) writeFileSync(path, THEIRS)
    await call({ ...options, ...Object.fromEntries(paths), out: user.at('.') })
    for (const [name, path] of paths) {
      assert.equal(readFileSync(`${path}.~1~`, 'utf8'), THEIRS)
      await assert.rejects(call({ ...options, ...input, [name]: sides.base }), /also an input/)
    }
  }
  assert.equal(user.backups().length, 5)
})

test('an output that is an input is refused in any spelling, and nothing changes', async () => {
  const files = { 'swimbench.adapter.ts': THEIRS, 'member.py': THEIRS, 'index.html': '1\n2\n' }
  await using user = await project(files)
  symlinkSync('a.csv', user.at('soft'))
  linkSync(user.at('a.csv'), user.at('hard'))
  cpSync(resolve('results/reference-steady'), user.at('results/reference-steady'), {
    recursive: true,
  })
  const before = readdirSync(user.at('.'), { recursive: true })
  for (const line of [
    'report a.csv --html logs/../a.csv',
    'report a.csv --html soft',
    'report soft --html a.csv',
    'report a.csv --html hard',
    'report rtt:ms=a.csv#1 --html a.csv',
    'history *.csv --html b.csv',
    'compare old=a.csv new=b.csv --csv b.csv',
    'compare main --start member.py --markdown member.py',
    'check --junit swimbench.adapter.ts',
    'explain logs --html logs/ash.log',
    'explain logs --key-file c.csv --html c.csv',
    'trace-syscalls calls.strace --html calls.strace',
    'report index.html --to .',
    'compare reference-steady reference-steady --csv results/reference-steady/views.csv',
    'report reference-steady --format csv --to results',
    // The shell has expanded a pattern.
    'report --html a.csv b.csv c.csv',
    'report --html a.csv',
    'compare --csv a.csv b.csv c.csv',
  ]) {
    const { code, stderr } = await user.cli(line)
    assert.deepEqual([code, /would replace/.test(stderr)], [2, true], `${line}: ${stderr}`)
  }
  assert.deepEqual(readdirSync(user.at('.'), { recursive: true }), before)
  for (const [name, text] of Object.entries({ ...INPUTS, ...files }))
    assert.equal(user.read(name), text)
})

test('the report of a record that was saved elsewhere keeps the files beside it', async () => {
  await using user = await project({ 'report.md': THEIRS })
  cpSync(resolve('results/reference-steady/record.json'), user.at('record.json'))
  assert.equal((await user.cli('report record.json')).code, 0)
  assert.equal(user.read('report.md.~1~'), THEIRS)
})

test('a command can be repeated, with its output before or among its inputs', async () => {
  await using user = await project()
  for (const line of [
    'compare --csv 0.csv a.csv b.csv',
    'explain logs --html logs/page',
    'field --from data/field.json --publish data',
  ]) {
    for (const _ of [1, 2]) assert.equal((await user.cli(line)).code, 0, line)
  }
  assert.deepEqual(user.backups(), [])
})

test('files of one name in different folders get different pages', async () => {
  const copies = ['before', 'after'].flatMap((folder) =>
    ['a.csv', 'cpu.folded'].map((name) => [`${folder}/${name}`, INPUTS[name]]),
  )
  await using user = await project(Object.fromEntries(copies))
  const lines = [
    'report DIR/a.csv',
    'compare old=DIR/a.csv new=b.csv',
    'flamegraph DIR/cpu.folded',
    'flamegraph diff DIR/cpu.folded cpu.folded',
  ]
  for (const line of lines)
    for (const folder of ['before', 'after', './before'])
      await user.cli(line.replace('DIR', folder))
  const pages = globSync(user.at('results/comparisons/*/*.html')).map((path) => realpathSync(path))
  assert.equal(new Set(pages).size, 2 * lines.length)
})
