import assert from 'node:assert/strict'
import { mkdirSync, readFileSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { test } from 'node:test'
import { METHOD_VERSION } from '../../../../analysis/metrics/measurement-methods.ts'
import { Journal } from '../../../../harness/run/journal/journal.ts'
import { recoverRuns } from '../../../../harness/run/journal/recover-runs.ts'
import { foldersOf } from '../../../../harness/store/out-folders.ts'
import { unpackStored } from '../../../compatibility/releases.ts'
import { faultOf } from '../../../support/fault-of.ts'
import { A, B, measuredProcess, ns, probes, row, stats } from '../../../support/measured-agents.ts'
import { measurePlanted } from '../../../support/planted-cluster.ts'
import { scriptedRun } from '../../../support/scripted-run.ts'
import { temporaryFolder } from '../../../support/temporary-folder.ts'

const BEGAN_S = 100

/** Journals a run that is killed after `killedS`. `eventsAt` gives the events of each second since measuring began. */
async function recovered(
  context,
  killedS,
  eventsAt,
  { tracesBytesMax, faults = [], updates } = {},
) {
  context.mock.timers.enable({ apis: ['setInterval'] })
  await using folder = await temporaryFolder()
  const out = foldersOf(folder.path)
  const traces = join(out.tracesDir, 'killed')
  mkdirSync(traces, { recursive: true })
  const processes = { [A]: measuredProcess(), [B]: measuredProcess({ name: B, addresses: [B] }) }
  const notes = []
  const journaledFaults = []
  const run = scriptedRun(
    { durationMs: 600_000, warmupMs: 0, spans: false, tracesBytesMax },
    journaledFaults,
    { folders: { traces }, observer: { note: (text) => notes.push(text) } },
  )
  let nowNs = 0
  run.cluster = { nowNs: () => nowNs }
  run.recorders = [{ soFar: () => (updates ? { updates } : {}) }]
  const journal = new Journal(run)
  journal.open()
  for (const agent of [A, B]) journal.take(stats(agent, BEGAN_S - 0.01, {}), processes[agent])
  run.measurement.begin(ns(BEGAN_S))
  journaledFaults.push(...faults)
  for (let second = 1; second <= killedS; second++) {
    for (const event of eventsAt(second)) journal.take(event, processes[event.agent])
    nowNs = ns(BEGAN_S + second)
    context.mock.timers.tick(1000)
  }
  await run.resources.disposeAsync()
  // A journal is recovered only if the process that wrote it has ended.
  const path = join(traces, 'journal.jsonl')
  writeFileSync(path, readFileSync(path, 'utf8').replace(/"pid":\d+/, '"pid":4194305'))
  assert.deepEqual(await recoverRuns(out), [])
  const record = JSON.parse(readFileSync(join(out.resultsDir, 'killed/record.json'), 'utf8'))
  return { ...record, notes, codes: record.warnings.map(({ code }) => code) }
}

/** A report at `second` with one cycle for each of the last `count` seconds. */
function batch(agent, second, count, source?) {
  const rows = Array.from({ length: count }, (_, back) =>
    row(second - back, BEGAN_S + second - back - 0.5, 0.001),
  )
  const event = probes(agent, BEGAN_S + second, agent === A ? B : A, ...rows)
  return source
    ? [{ ...event, source }]
    : [event, stats(agent, BEGAN_S + second, { probesSent: second })]
}

test('the record ends at the last time for which every member has reported', async (context) => {
  const faults = [faultOf('pause', B, 2, 7), faultOf('pause', A, 8)]
  const events = (second) => (second === 5 ? batch(A, 5, 5) : second === 6 ? batch(B, 6, 6) : [])
  const record = await recovered(context, 9, events, { faults })
  assert.deepEqual([record.durationS, record.probes.acked, record.rtt.count], [5, 10, 10])
  assert.deepEqual(
    record.faults.map(({ startedAtS, endedAtS }) => [startedAtS, endedAtS]),
    [[2, null]],
  )
  assert.ok(record.codes.includes('end-left-out'))
})

test('a run that is killed before the first report claims no measured time', async (context) => {
  const { durationS, codes } = await recovered(context, 8, () => [])
  assert.equal(durationS, 0)
  assert.ok(codes.includes('end-left-out'))
})

test('members that report at once lose nothing', async (context) => {
  const record = await recovered(context, 8, (at) => [A, B].flatMap((one) => batch(one, at, 1)))
  assert.deepEqual([record.durationS, record.probes.acked], [8, 16])
  assert.ok(!record.codes.includes('end-left-out'))
})

test('a member that hangs does not cost the others their data', async (context) => {
  const record = await recovered(context, 30, (second) => batch(A, second, 1))
  assert.deepEqual([record.durationS, record.probes.acked], [30, 30])
  assert.ok(!record.codes.includes('members-not-probing'))
})

test('inferred cycles end with the last analysis of the packets', async (context) => {
  const record = await recovered(context, 17, (second) =>
    second === 10 ? [A, B].flatMap((one) => batch(one, 10, 10, 'inferred')) : [],
  )
  assert.deepEqual([record.durationS, record.probes.acked], [10, 20])
})

test('a full journal is announced once, and its record says so', async (context) => {
  const events = (second) => [A, B].flatMap((one) => batch(one, second, 1))
  const record = await recovered(context, 60, events, { tracesBytesMax: 80_000 })
  assert.ok(record.durationS > 0 && record.durationS < 60)
  assert.equal(record.probes.acked, 2 * record.durationS)
  assert.ok(record.codes.includes('journal-full'))
  assert.equal(record.notes.length, 1)
})

test('the results of updates are recovered, with their warnings', async (context) => {
  const { updates } = await measurePlanted({
    durationS: 5,
    skipsDrain: true,
    delaysS: ({ to }) => (to === 0 ? [] : [0.1]),
  })
  const events = (at) => [A, B].flatMap((one) => batch(one, at, 1))
  const record = await recovered(context, 5, events, { updates })
  assert.deepEqual(record.updates, updates)
  assert.ok(record.codes.includes('updates-missed'))
})

test('a killed run keeps the method version of the release that measured it', async (context) => {
  const versions = []
  for (const release of ['a3ca451', 'bbf65de', 'ad1203b', '9025641'] as const) {
    await using folder = await temporaryFolder()
    unpackStored(release, folder.path)
    const out = foldersOf(folder.path)
    assert.deepEqual(await recoverRuns(out), [])
    const record = JSON.parse(readFileSync(join(out.resultsDir, 'killed/record.json'), 'utf8'))
    versions.push(record.measuredUnder.methodVersion)
  }
  const { measuredUnder } = await recovered(context, 2, (second) => batch(A, second, 1))
  assert.deepEqual([...versions, measuredUnder.methodVersion], [3, 3, 3, 4, METHOD_VERSION])
})
