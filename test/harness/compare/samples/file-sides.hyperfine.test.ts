import assert from 'node:assert/strict'
import { test } from 'node:test'
import { seriesBlocks } from '../../../../analysis/compare/report/series-table.ts'
import { parseSamples } from '../../../../analysis/compare/samples/parse-samples.ts'
import { sidesOfFile } from '../../../../harness/compare/samples/file-sides.ts'
import { compareTexts } from '../../../support/compared-texts.ts'

/** Each comparison as `name: base → candidate`. */
function pairsIn(text: string): string[] {
  const { base, candidate } = sidesOfFile({
    label: 'runs',
    pattern: 'runs',
    isPattern: false,
    name: undefined,
    unit: undefined,
    better: undefined,
    files: [{ path: 'runs', ...parseSamples(text, {}) }],
  })
  const [bases = [], candidates = []] = [base, candidate].map(({ files }) => files[0]?.all())
  return candidates.map(({ name, lists }, at) => `${name}: ${bases[at]?.lists} → ${lists}`)
}

function exportOf(commands: readonly string[], sizes: readonly string[] = []): string {
  const results = commands.map((command, at) => ({
    command,
    times: [at + 1],
    parameters: sizes[at] && { size: sizes[at] },
  }))
  return JSON.stringify({ results })
}

test('a parameter scan compares the commands at each value', () => {
  const csv = 'command,mean,stddev,parameter_size\na,1,0,10\nb,2,0,10\na,3,0,4096\nb,4,0,4096'
  for (const text of [csv, exportOf([...'abab'], ['10', '10', '4096', '4096'])])
    assert.deepEqual(pairsIn(text), ['b size=10: 1 → 2', 'b size=4096: 3 → 4'])
})

test('a parameter that is not a size stays hidden', () => {
  assert.deepEqual(pairsIn(exportOf([...'abab'], ['secret', 'secret', '739154', '739154'])), [
    'b size=… #1: 1 → 2',
    'b size=… #2: 3 → 4',
  ])
})

test('a scan of one command compares each value with the first', () => {
  assert.deepEqual(pairsIn(exportOf(['a 1', 'a 2', 'a 4'], [...'124'])), [
    'a … 2: 1 → 2',
    'a … 4: 1 → 3',
  ])
})

test('subcommands and names of flags tell commands apart, and values stay hidden', () => {
  const commands = [
    'x join',
    'x merge secret',
    'x hunter2',
    'y secret -sha256',
    'y secret -pSECRET',
    'y secret -pabc123',
  ]
  assert.deepEqual(
    pairsIn(exportOf(commands)).map((pair) => pair.split(':')[0]),
    ['x merge …', 'x …', 'y … -sha256', 'y … #5', 'y … #6'],
  )
})

test('an export of one command is refused with that reason', () => {
  assert.throws(() => pairsIn(exportOf(['a'])), /runs has only one command/)
})

test('a command whose runs all failed is not called missing', async () => {
  const results = [
    { command: 'a', times: [1] },
    { command: 'b', times: [2], exit_codes: [1] },
  ]
  const comparison = await compareTexts(exportOf([...'abc']), JSON.stringify({ results }))
  assert.deepEqual(JSON.stringify(seriesBlocks(comparison)).match(/"[bc]"|no values|missing/g), [
    '"b"',
    'no values',
    '"c"',
    'missing',
  ])
})

test('commands that are pinned alike are named by their programs', () => {
  assert.deepEqual(pairsIn(exportOf(['taskset -c 2 ./a', 'taskset -c 2 ./b'])), ['./b: 1 → 2'])
})

test('the exports of hyperfine 2 are read, without the runs that failed', () => {
  const run = (value, exit_code = 0) => ({ time_wall_clock: { value, unit: 'second' }, exit_code })
  const results = [
    { command: 'sleep 1', name: 'a', measurements: [run(1)] },
    { command: 'sleep 2', name: 'b', measurements: [run(2), run(0.1, 1)] },
  ]
  for (const text of [
    JSON.stringify({ schema_version: 2, results }),
    'command,time_wall_clock_unit,time_wall_clock_mean\na,ms,1000\nb,ms,2000',
    '| Command | Mean Wall Time [s] | Change | Factor |\n| `a` | 1.0 ± 0.1 | | |\n| `b` | 2.0 ± 0.1 | +100% | |',
  ])
    assert.deepEqual(pairsIn(text), ['b: 1 → 2'])
})
