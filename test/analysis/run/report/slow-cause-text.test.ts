/** The summary's line about the slowest probes. */
import assert from 'node:assert/strict'
import { test } from 'node:test'
import { renderMarkdown } from '../../../../analysis/documents/render/markdown.ts'
import { shortForm } from '../../../../analysis/documents/short-form.ts'
import type { RunRecord, SlowCycle } from '../../../../analysis/records/run-record.ts'
import type { CauseKind } from '../../../../analysis/records/slow-cause.ts'
import {
  causeAdvice,
  leadingCauses,
  causeSummary as summaryAmong,
} from '../../../../analysis/run/report/slow-cause-text.ts'
import { sampleRun } from '../../../support/sample-run.ts'
import { runDocument } from '../../../support/whole-run-document.ts'

const causeSummary = (slowest: readonly SlowCycle[]) => summaryAmong(slowest, { nodes: 4 })

const CYCLE: SlowCycle = {
  agent: 'a',
  target: 'b',
  atS: 1,
  answerS: 0.01,
  outcome: 'acked',
  traceId: null,
  spans: [],
  blame: null,
}

function cycles(count: number, kind: CauseKind | null, member: string | null = null): SlowCycle[] {
  return Array.from({ length: count }, () => ({
    ...CYCLE,
    cause: kind && { kind, member, evidence: '' },
  }))
}

const lost = (delayS, target, cause, count = 1) =>
  Array.from({ length: count }, () => ({
    ...CYCLE,
    target,
    cause: { member: null, evidence: '', delayS, ...cause },
  }))

test('it gives the cause that lost most time first, even if another is commoner', () => {
  const slowest = [
    ...lost(0.06, 'd', { kind: 'blocked', member: 'd' }, 2),
    ...['a', 'b', 'c', 'd'].flatMap((to) => lost(0.002, to, { kind: 'cpu-wait', member: to }, 2)),
  ]
  assert.equal(
    causeSummary(slowest),
    '2 of the 10 slowest probes waited for a blocked thread (about 60.0 ms each), and 8 waited for a CPU (16.0 ms in all)',
  )
})

test('a known cause names its member only beyond chance', () => {
  const paused = (count) => causeSummary(lost(0.06, 'd', { kind: 'pause', member: 'd' }, count))
  assert.equal(paused(1), 'the slowest probe waited for a paused process (60.0 ms)')
  assert.match(paused(6) ?? '', /; 6 went to d, more than chance/)
})

/** Probes of unknown cause, such as `ab` from a to b. */
const between = (pairs: string, delayS = 0.05): SlowCycle[] =>
  pairs.split(' ').map(([agent = '', target = '']) => ({
    ...CYCLE,
    agent,
    target,
    cause: { kind: 'unknown', member: null, evidence: '', delayS },
  }))

test('probes of unknown cause name a member only if it has clearly more than chance gives it', () => {
  assert.doesNotMatch(causeSummary(between('ab ac ad bc bd cd ba cb dc da')) ?? '', /chance/)
  assert.doesNotMatch(causeSummary(between('ad bd cd ad bd cd ab bc ca ab')) ?? '', /chance/)
  assert.equal(
    causeSummary(between('ad bd cd ad bd cd ad bc da ab')),
    'the 10 slowest probes had an unexplained delay (500 ms in all); 7 went to d, more than chance explains',
  )
  assert.match(
    causeSummary([...between('ad bd cd ad'), ...between('ab bc ca ba cb ac', 0.001)]) ?? '',
    /; 4 went to d,/,
  )
})

test('a target that is not known is no member', () => {
  const slowest = between('ab bb cb db ab bb cb db').map((one) => ({ ...one, target: 'unknown' }))
  assert.doesNotMatch(causeSummary(slowest) ?? '', /chance/)
})

test('the only real member among scripted peers is not named for sending every probe', () => {
  const summary = summaryAmong(between('ab ac ad ae af ag ah ai aj ak'), { nodes: 1, peers: 100 })
  assert.doesNotMatch(summary ?? '', /chance/)
})

test('random probes name a member in fewer than one run of twenty', () => {
  let state = 1
  const below = (count: number): number => {
    state = (state * 48_271) % 2_147_483_647
    return state % count
  }
  for (const nodes of [2, 3, 4, 8, 20]) {
    const randomCycle = (): SlowCycle => {
      const agent = below(nodes)
      const ends = [agent, (agent + 1 + below(nodes - 1)) % nodes].map(String)
      const delayedBy = ends[below(4)]
      const cause = { kind: 'unknown', member: null, evidence: '', delayS: 2 ** below(7) } as const
      const known =
        delayedBy && below(2) === 0 && ({ kind: 'cpu-wait', member: delayedBy } as const)
      const [from = '', to = ''] = ends
      return {
        ...CYCLE,
        agent: from,
        target: to,
        cause: { ...cause, ...(known || (delayedBy && { delayedBy })) },
      }
    }
    const named = Array.from({ length: 500 }, () =>
      summaryAmong(Array.from({ length: 10 }, randomCycle), { nodes }),
    ).filter((text) => text?.includes('chance'))
    assert.ok(named.length < 25, `${named.length} of 500 runs with ${nodes} members`)
  }
})

test("the network's delays count for no member", () => {
  assert.equal(
    causeSummary(cycles(2, 'network')),
    'the 2 slowest probes waited for the network (20.0 ms in all)',
  )
})

test('it says so when no cause is known, and nothing without a delay or for an older record', () => {
  assert.equal(
    causeSummary([...cycles(2, 'unknown'), ...cycles(1, null)]),
    '2 of the 3 slowest probes had an unexplained delay (20.0 ms in all), and the other took 10.0 ms',
  )
  assert.equal(causeSummary(cycles(3, null)), undefined)
  assert.deepEqual([causeSummary([CYCLE]), causeSummary([])], [undefined, undefined])
})

test('its counts add up to all the slowest probes', () => {
  const slowest = [
    ...cycles(1, 'gc'),
    ...cycles(3, 'network'),
    ...cycles(2, 'unknown'),
    ...cycles(4, null),
  ]
  assert.deepEqual(causeSummary(slowest).match(/\d+(?= (of|waited|had|took))/g), [
    '3',
    '2',
    '1',
    '4',
  ])
})

test('the seed of a star is not named for its share of all probes, but another member is', () => {
  const named = (target, probed) => {
    const members = [...'abcd'].map((agent, at) => ({
      agent,
      probes: { sent: 90 },
      probed: probed[at],
    }))
    const probers = [...'abcd'].filter((one) => one !== target)
    const slowest = lost(0.002, target, { kind: 'cpu-wait', member: target }, 9).map(
      (cycle, at) => ({ ...cycle, agent: probers[at % 3] }),
    )
    return / (\w), more than chance/.exec(summaryAmong(slowest, { nodes: 4, members }))?.[1]
  }
  assert.equal(named('a', [270, 30, 30, 30]), undefined)
  assert.equal(named('a', [360]), undefined)
  assert.equal(named('b', [270, 30, 30, 30]), 'b')
  assert.equal(named('a', [90, 90, 90, 90]), 'a')
})

const STEADY = sampleRun({ agents: 4, durationS: 30, crashes: 0 })
const UNEXPLAINED: RunRecord = { ...STEADY.record, slowest: between('ab ba') }
const adviceWith = (changes: Partial<RunRecord>) => causeAdvice({ ...UNEXPLAINED, ...changes })

test('the summary follows an unexplained delay with a next step, which is not a warning', () => {
  const summary = renderMarkdown(shortForm(runDocument(UNEXPLAINED, STEADY)))
  assert.match(
    summary,
    /The 2 slowest probes had an unexplained delay .* repeat the run with --realtime/m,
  )
})

test('after --realtime, the next step is to trace the member', () => {
  const measuredUnder = { ...UNEXPLAINED.measuredUnder, realtime: true }
  assert.match(adviceWith({ measuredUnder }) ?? '', /trace-syscalls --filter all/)
})

test('--realtime is not suggested where it may be refused', () => {
  const { environment, implementation } = UNEXPLAINED
  for (const changes of [
    { hosts: [] },
    { environment: { ...environment, platform: 'darwin' } },
    { implementation: { ...implementation, transport: 'dgram' } },
  ]) {
    assert.match(adviceWith(changes) ?? '', /on an idle machine$/)
  }
})

test('there is no such step for the network, a missing ack, a fault or a tracer', () => {
  const { slowest, measuredUnder } = UNEXPLAINED
  const cases: Partial<RunRecord>[] = [
    { slowest: [...cycles(2, 'network'), ...cycles(2, null)] },
    { slowest: slowest.map((cycle) => ({ ...cycle, outcome: 'acked-indirect' })) },
    { faults: sampleRun({ crashes: 1 }).record.faults },
    { measuredUnder: { ...measuredUnder, tool: 'strace' } },
  ]
  for (const changes of cases) assert.equal(adviceWith(changes), undefined)
})

test('a recurring cause in the program decides the next step, even beside more waits for a CPU', () => {
  const adviceFor = (count, kind) =>
    adviceWith({ slowest: [...cycles(8, 'cpu-wait'), ...cycles(count, kind)] })
  assert.match(adviceFor(2, 'blocked'), /flamegraph/)
  assert.match(adviceFor(2, 'gc'), /flamegraph --memory/)
  assert.match(adviceFor(1, 'busy'), /--realtime/)
})

test("a summary names the costliest cause, and beside a stall of the machine the program's own", () => {
  const countsOf = (...groups) =>
    leadingCauses({ ...UNEXPLAINED, slowest: groups.flat() })?.match(/\d+(?= (of|waited))/g)
  const [stall, late] = [{ kind: 'cpu-wait' }, { kind: 'network' }]
  assert.deepEqual(countsOf(lost(0.1, 'a', stall), lost(0.002, 'b', late, 3)), ['1'])
  assert.deepEqual(countsOf(lost(0.1, 'a', stall), lost(0.002, 'b', { kind: 'busy' }, 3)), [
    '1',
    '3',
  ])
})

test('a cause that was traced needs no next step', () => {
  const slowest = lost(0.01, 'a', { kind: 'cpu-wait' }, 3)
  const adviceFor = (sites) =>
    causeAdvice({ ...UNEXPLAINED, slowest, faults: [], typicalRoundTrip: { traced: { sites } } })
  assert.match(adviceFor([]), /flamegraph/)
  assert.equal(adviceFor([{ state: 'asleep' }]), undefined)
})
