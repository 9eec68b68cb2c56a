/** The slowest cycles of a measurement are matched with the evidence of their own time and members. */
import assert from 'node:assert/strict'
import { test } from 'node:test'
import type { ReceivedProbes } from '../../../../harness/cluster/members/member-rows.ts'
import type { MeasuredProcess } from '../../../../harness/run/record/agent-life.ts'
import { Measurement } from '../../../../harness/run/record/measurement.ts'
import { withCauses } from '../../../../harness/run/record/slow-causes.ts'
import { shownRun } from '../../../support/shown-run.ts'

const BEGAN_NS = 5e9

function processOf(pid: number, agent: string): MeasuredProcess {
  return {
    name: agent,
    addresses: [agent],
    pid,
    condition: 'running',
    exit: undefined,
    problemCount: 0,
    problems: [],
    describeEnd: () => '',
  }
}

/** A probe of `b` by `a`, as packets show it. */
function probe(atMs: number, transitMs: number, turnaroundMs: number): ReceivedProbes {
  const sentNs = BEGAN_NS + atMs * 1e6
  const fromNs = sentNs + transitMs * 1e6
  const toNs = fromNs + turnaroundMs * 1e6
  const rows = [[atMs, 0, sentNs, sentNs, toNs, 'acked']] as const
  return {
    event: 'probes',
    agent: 'a',
    timeNs: toNs,
    targets: ['b'],
    rows,
    turnarounds: [{ fromNs, toNs }],
  }
}

test('each cycle gets its own cause, and a simulation none', () => {
  const measurement = new Measurement({ agents: () => ['a', 'b'], outages: () => [], oldNewsS: 1 })
  const prober = processOf(1, 'a')
  measurement.begin(BEGAN_NS)
  measurement.take(processOf(2, 'b'), { event: 'ready', agent: 'b', timeNs: 0 })
  for (const event of [
    probe(100, 0, 20),
    probe(200, 30, 0.1),
    probe(900, 0, 10),
    probe(950, 0, 0.1),
  ])
    measurement.take(prober, event)
  const use = {
    ranNs: 1e6,
    waitedNs: 21e6,
    slices: 1,
    isStopped: false,
    hasWokenAll: false,
    wokenSleepers: 0,
  }
  measurement.threads.takeInterval(2, { fromNs: BEGAN_NS, toNs: BEGAN_NS + 500e6, ...use })
  const record = shownRun({ slowest: measurement.cycles.figures.slowest })
  assert.deepEqual(
    withCauses(record, measurement).map(({ cause }) => cause && [cause.kind, cause.member]),
    [['network', null], ['cpu-wait', 'b'], ['unknown', null], null],
  )
  assert.deepEqual(withCauses({ ...record, world: 'simulated' }, measurement), record.slowest)
})
