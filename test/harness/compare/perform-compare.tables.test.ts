/** The exit code, the verdict and the names of the series that scripts get for tables. */
import assert from 'node:assert/strict'
import { writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { test } from 'node:test'
import { cliInProcess } from '../../support/cli-in-process.ts'
import { emptyCharts, useMocks } from '../../support/mocks.ts'
import { temporaryFolder } from '../../support/temporary-folder.ts'

useMocks(emptyCharts)

const NOISE = [1.011, 0.992, 1.003, 1.007, 0.996, 1.001, 0.989, 1.004]

function table(header: string, rowsOfRun: (time: (ms: number) => string, run: number) => string) {
  const rows = NOISE.map((noise, run) => rowsOfRun((ms) => (ms * noise).toFixed(2), run))
  return [header, ...rows].join('\n')
}

async function run(command: string, files: Record<string, string>) {
  await using folder = await temporaryFolder()
  for (const [name, text] of Object.entries(files)) writeFileSync(join(folder.path, name), text)
  const { code, stdout } = await cliInProcess([...command.split(' '), '--json'], {
    cwd: folder.path,
  })
  const json = JSON.parse(stdout)
  const layout = json.layout ?? json.warnings?.find((one) => one.code === 'table-layout')?.message
  const names = (json.metrics ?? json.series)?.map(({ metric, id }) => metric ?? id).sort()
  return { code, json, layout, names, outcome: [code, json.verdict] }
}

function gate(a: string, b: string, words = 'a.csv b.csv') {
  return run(`compare ${words} --fail-on regression`, { 'a.csv': a, 'b.csv': b })
}

function counted(count: number, heading = 'allocs'): string {
  return table(
    `scenario,${heading},time_ms,host`,
    (time) => `join,${count},${time(41)},ci\nsync,2000,${time(73)},ci`,
  )
}

for (const [before, after, words] of [
  [400, 800, 'a.csv b.csv'],
  [400, 800, 'old=a.csv new=b.csv'],
  [400, 811, 'a.csv b.csv'],
  [407, 800, 'a.csv b.csv'],
  [407, 811, 'a.csv b.csv'],
] as const)
  test(`allocs ${before} → ${after} is a regression in ${words}`, async () => {
    const { outcome, layout } = await gate(counted(before), counted(after), words)
    assert.deepEqual(outcome, [99, 'regression'])
    assert.equal(layout, 'By scenario; measuring allocs and time_ms; ignoring host')
  })

test('a round count that changes in files of one run each is a regression', async () => {
  const files = Object.entries({ a: 400, b: 800 }).flatMap(([side, count]) => {
    const [header, ...rows] = counted(count).split('\n')
    return NOISE.map((_, at) => [
      `${side}${at}`,
      [header, ...rows.slice(2 * at, 2 * at + 2)].join('\n'),
    ])
  })
  const { outcome } = await run('compare a* b* --fail-on regression', Object.fromEntries(files))
  assert.deepEqual(outcome, [99, 'regression'])
})

test('the released names stay, whether or not the count changes', async () => {
  const same = await gate(counted(400), counted(400))
  assert.deepEqual(
    [same.outcome, same.names],
    [
      [0, 'equivalent'],
      ['join', 'sync'],
    ],
  )
  const changed = await gate(counted(400), counted(800))
  assert.deepEqual(changed.names, ['join', 'join allocs', 'sync', 'sync allocs'])
})

test('a changed setting is named, and keeps the ✓', async () => {
  const { outcome, json, layout } = await gate(counted(4, 'threads'), counted(8, 'threads'))
  assert.deepEqual([...outcome, json.decision.mark], [0, 'equivalent', 'good'])
  assert.match(layout, /changed threads$/)
})

test('a maximum that doubles denies the ✓, unless it follows its mean', async () => {
  const timed = (mean: number, max: number) =>
    table(
      'name,mean_ms,max_ms',
      (time) => `join,${time(mean)},${time(max)}\nsync,${time(7)},${time(9)}`,
    )
  const warns = async (candidate: string) =>
    JSON.stringify((await gate(timed(41, 90), candidate)).json).includes('column-changed')
  assert.equal(await warns(timed(41, 180)), true)
  for (const quiet of [timed(82, 180), timed(41, 45), timed(41, 93)])
    assert.equal(await warns(quiet), false)
})

test("ping's output is refused with the cause", async () => {
  for (const host of ['192.0.2.8', 'example.org (192.0.2.8)']) {
    const [a, b] = [20, 30].map((ms) =>
      table(
        'PING 192.0.2.8 (192.0.2.8) 56(84) bytes of data.',
        (time, at) => `64 bytes from ${host}: icmp_seq=${at + 1} ttl=60 time=${time(ms)} ms`,
      ),
    )
    const { outcome, json } = await gate(a, b)
    assert.deepEqual(outcome, [1, undefined])
    assert.match(JSON.stringify(json), /time=20.22 ms/)
  }
})

test('a log is refused, unless its lines have a measurement', async () => {
  const log = (message: (time: (ms: number) => string) => string) =>
    table('', (time, at) => `Mar 03 10:15:0${at} ash serf: ${message(time)}`)
  const events = log(() => 'member joined')
  assert.deepEqual((await gate(events, events)).outcome, [1, undefined])
  const [a, b] = [20, 30].map((ms) => log((time) => `join took ${time(ms)} ms`))
  assert.deepEqual((await gate(a, b)).outcome, [99, 'regression'])
})

const unnamed = (ms: number) => table('', (time) => `gossip,4.00 Mbps,${time(ms)} ms,0 %`)

test('columns without a header are compared by position', async () => {
  const { outcome, json } = await gate(unnamed(2), unnamed(3))
  assert.deepEqual(outcome, [99, 'regression'])
  assert.equal(json.metrics.find(({ verdict }) => verdict === 'regression').metric, 'column 3')
})

test('#3 keeps its released column, and names it', async () => {
  const { outcome, json, names } = await gate(unnamed(2), unnamed(3), 'a.csv#3 b.csv#3')
  assert.deepEqual(
    [outcome, names, json.metrics[0].title],
    [[0, 'equivalent'], ['value'], 'column 4'],
  )
})

test('a list of more than ten million values is refused', async () => {
  const { outcome, json } = await gate('7\n'.repeat(10_000_001), '7\n')
  assert.deepEqual(outcome, [1, undefined])
  assert.match(JSON.stringify(json), /ten million/)
})

for (const command of ['compare a.csv b.csv', 'history a.csv'])
  test(`--by overrides the guess in ${command}`, async () => {
    const by = (columns: string) =>
      run(`${command} --by ${columns}`, { 'a.csv': counted(400), 'b.csv': counted(400) })
    assert.deepEqual((await by('scenario')).names, [
      'join allocs',
      'join time_ms',
      'sync allocs',
      'sync time_ms',
    ])
    assert.deepEqual((await by('scenario,allocs')).names, ['join/allocs=400', 'sync/allocs=2000'])
    assert.equal(
      (await by('none')).layout,
      'Measuring allocs and time_ms; ignoring scenario and host',
    )
    for (const wrong of ['region', 'allocs,time_ms']) assert.equal((await by(wrong)).code, 1)
  })

test('--by is refused without a table', async () => {
  for (const command of ['compare HEAD', 'history'])
    assert.equal((await run(`${command} --by name`, {})).code, 2)
})
