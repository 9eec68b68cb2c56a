/** Which cause a slow probe gets from each kind of evidence, and when it gets none. Times are in milliseconds here. */
import assert from 'node:assert/strict'
import { describe, test } from 'node:test'
import * as fc from 'fast-check'
import type {
  Observations,
  ProcessInterval,
  SlowProbe,
  Stall,
  ThreadHistory,
} from '../../../../analysis/metrics/latency/cause-observations.ts'
import { causeOf } from '../../../../analysis/run/slow-probes/cause-of.ts'

const MS = 1e6
const SENT = 100
const USUAL = [0.02, 0.03, 0.02, 0.02, 0.03, 0.02]
const [SEND, PEER_WAKE_UP, PEER_HANDLING, REPLY, WAKE_UP] = [0, 1, 2, 3, 4]
const QUIET: ThreadHistory = { stalls: [], collections: [], hasAllCollections: true }

const period = (from: number, to: number) => ({ fromNs: from * MS, toNs: to * MS })

function stall(
  from: number,
  to: number,
  { ran = 0, waited = 0, error = 0, wasInterrupted = false },
): Stall {
  return {
    ...period(from, to),
    ranNs: ran * MS,
    waitedNs: waited * MS,
    errorNs: error * MS,
    wasInterrupted,
  }
}

function history(stalls: Stall[], rest: Partial<ThreadHistory> = {}): ThreadHistory {
  return { ...QUIET, stalls, ...rest }
}

function probe(answer: number | undefined, rest: Partial<SlowProbe> = {}): SlowProbe {
  const outcome = answer === undefined ? 'timed-out' : 'acked'
  const answerNs = answer === undefined ? undefined : answer * MS
  return { prober: 'a', target: 'b', outcome, sentNs: SENT * MS, answerNs, ...rest }
}

/** `extra` is the time that some segments took beyond their usual. */
function split(extra: Record<number, number>): SlowProbe {
  const segments = USUAL.map((usual, index) => usual + (extra[index] ?? 0))
  return probe(
    segments.reduce((sum, one) => sum + one),
    { segmentsNs: segments.map((one) => one * MS) },
  )
}

function observed(
  histories: Record<string, ThreadHistory>,
  intervals: Record<string, ProcessInterval[]> = {},
  rest: Partial<Observations> = {},
): Observations {
  return {
    usualRttNs: 0.14 * MS,
    usualSegmentsNs: USUAL.map((one) => one * MS),
    probeTimeoutNs: 500 * MS,
    isPathDirect: true,
    historyOf: (member) => histories[member],
    intervalsOf: (member) => intervals[member],
    throttlingOf: () => [],
    ...rest,
  }
}

function found(slow: SlowProbe, observations: Observations): string | undefined {
  const cause = causeOf(slow, observations)
  return cause && [cause.kind, cause.member].filter(Boolean).join(' on ')
}

describe('from the members’ stalls', () => {
  const lateAtTarget = split({ [PEER_WAKE_UP]: 8 })
  const atTarget = (target: ThreadHistory) => found(lateAtTarget, observed({ a: QUIET, b: target }))

  test('each state of the target’s thread gives its cause', () => {
    const running = stall(95, 108.2, { ran: 13.1 })
    assert.equal(atTarget(history([running])), 'busy on b')
    assert.equal(atTarget(history([running], { collections: [period(95, 108)] })), 'gc on b')
    assert.equal(atTarget(history([stall(100, 108.2, { waited: 8, ran: 0.2 })])), 'cpu-wait on b')
    assert.equal(
      atTarget(history([stall(100, 108.2, { ran: 0.2, wasInterrupted: true })])),
      'pause on b',
    )
  })

  test('the prober is named for its own segments, and the evidence has the amounts', () => {
    const a = history([stall(100.09, 106.2, { waited: 6.1, error: 0.4 })])
    assert.deepEqual(causeOf(split({ [WAKE_UP]: 6 }), observed({ a, b: QUIET })), {
      kind: 'cpu-wait',
      member: 'a',
      delayS: 0.006,
      evidence: 'the thread of a was runnable but had no CPU for at least 93 % of the delay',
    })
  })

  test('a stall of the member that was only waiting for the other is not the cause', () => {
    const a = history([stall(100.1, 108, { ran: 7.9 })], { collections: [period(100.1, 108)] })
    assert.equal(found(lateAtTarget, observed({ a, b: QUIET })), 'unknown')
  })

  test('stalls add up across segments', () => {
    const b = history([stall(100, 103, { ran: 3 }), stall(103, 108.1, { ran: 5.1 })])
    assert.equal(
      found(split({ [PEER_WAKE_UP]: 4, [PEER_HANDLING]: 4 }), observed({ a: QUIET, b })),
      'busy on b',
    )
  })

  test('a short collection that lost its CPU is a wait for a CPU', () => {
    const collections = [period(100, 108)]
    assert.equal(
      atTarget(history([stall(100, 108.2, { waited: 7.5, ran: 0.7 })], { collections })),
      'cpu-wait on b',
    )
  })

  test('a collection that waited far longer than its helpers can explain is a wait for a CPU', () => {
    const b = history([stall(100, 150.1, { waited: 47.5, ran: 2.5 })], {
      collections: [period(100, 150)],
    })
    assert.equal(found(split({ [PEER_WAKE_UP]: 50 }), observed({ a: QUIET, b })), 'cpu-wait on b')
  })

  test('a long collection stays the cause if it also waited for a CPU', () => {
    const collections = [period(90, 108)]
    assert.equal(
      atTarget(history([stall(90, 108.2, { waited: 12, ran: 6 })], { collections })),
      'gc on b',
    )
  })

  test('preempted work is the cause if the ping queued behind it, and not if it may have followed the ping', () => {
    assert.equal(atTarget(history([stall(90, 108, { ran: 12, waited: 6 })])), 'busy on b')
    assert.equal(atTarget(history([stall(100, 118, { ran: 12, waited: 6 })])), 'unknown')
  })

  test('a short collection that was stopped is a pause', () => {
    const collections = [period(100, 108)]
    assert.equal(
      atTarget(history([stall(100, 108.2, { ran: 0.7, wasInterrupted: true })], { collections })),
      'pause on b',
    )
  })

  test('the cause is unknown when the evidence fits two', () => {
    const unknowns = {
      'the collections are not all known': history([stall(95, 108.2, { ran: 13.1 })], {
        hasAllCollections: false,
      }),
      'the wait may precede the ping': history([stall(92, 108.2, { ran: 1, waited: 8.2 })]),
      'the wait may follow from the work': history([stall(100, 108.2, { ran: 3.2, waited: 5 })]),
      'the wait may precede the stall': history([stall(100, 108.2, { waited: 5, error: 2 })]),
      'the wait may precede the stop': history([
        stall(100, 108.2, { waited: 7, wasInterrupted: true }),
      ]),
      'so short a sleep may be the hypervisor': history([stall(100, 108.2, { ran: 0.2 })]),
      'no stall was reported': QUIET,
    }
    for (const [reason, target] of Object.entries(unknowns))
      assert.equal(atTarget(target), 'unknown', reason)
  })

  test('a thread that slept for long without a signal was blocked', () => {
    const b = history([stall(100, 158.8, { ran: 0.4, waited: 0.8 })])
    assert.equal(found(split({ [PEER_WAKE_UP]: 58.7 }), observed({ a: QUIET, b })), 'blocked on b')
  })

  test('a quota is the cause if it held the member back most of the time, and long enough each time', () => {
    const under = (throttled, times, state) => {
      const throttlingOf = () => [
        { ...period(0, 500), throttledNs: throttled * MS, times, cores: 0.2 },
      ]
      const b = history([stall(100, 160.1, state)])
      return found(split({ [PEER_WAKE_UP]: 60 }), observed({ a: QUIET, b }, {}, { throttlingOf }))
    }
    const [waiting, asleep] = [{ waited: 60 }, {}]
    assert.deepEqual(
      [under(400, 5, waiting), under(400, 5, asleep)],
      ['throttled on b', 'throttled on b'],
    )
    assert.deepEqual(
      [under(400, 50, waiting), under(80, 1, waiting)],
      ['cpu-wait on b', 'cpu-wait on b'],
    )
    assert.deepEqual([under(80, 1, asleep), under(20, 1, asleep)], ['unknown', 'blocked on b'])
    assert.equal(under(400, 5, { ran: 60 }), 'busy on b')
  })

  test('a quota that runs out for 5 % of the time on 16 CPUs is not the cause', () => {
    const reading = { ...period(0, 500), throttledNs: 16 * 25 * MS, times: 5, cores: 4 }
    const b = history([stall(100, 160.1, {})])
    const observations = observed({ a: QUIET, b }, {}, { throttlingOf: () => [reading] })
    const cause = causeOf(split({ [PEER_WAKE_UP]: 60 }), observations)
    assert.equal(cause?.kind, 'unknown')
    assert.doesNotMatch(cause.evidence, /%/)
  })

  test('a cause is totalled over both ends, and then names neither', () => {
    const slow = split({ [PEER_WAKE_UP]: 8.9, [WAKE_UP]: 8.2, [REPLY]: 1 })
    const b = history([stall(100, 109, { waited: 8.9 })])
    const atProber = (state, rest = {}) =>
      found(slow, observed({ a: history([stall(110, 118.3, state)]), b }, {}, rest))
    assert.equal(atProber({ waited: 8.2 }), 'cpu-wait')
    assert.equal(atProber({ ran: 8.2 }), 'unknown')
    const reading = { ...period(0, 500), throttledNs: 400 * MS, times: 5, cores: 0.2 }
    assert.equal(atProber({ waited: 8.2 }, { throttlingOf: () => [reading] }), 'throttled')
  })

  test('transit is the network only if the sender is known not to have stalled', () => {
    const slowReply = split({ [REPLY]: 6 })
    assert.equal(found(split({ [SEND]: 6 }), observed({ a: QUIET, b: QUIET })), 'network')
    assert.equal(found(slowReply, observed({ a: QUIET, b: QUIET })), 'network')
    assert.equal(found(slowReply, observed({ a: QUIET })), 'unknown')
    assert.equal(
      found(slowReply, observed({ a: QUIET, b: history([stall(100, 106.1, { waited: 6 })]) })),
      'unknown',
    )
    assert.equal(found(split({ [SEND]: 0.9 }), observed({ a: QUIET, b: QUIET })), 'unknown')
  })

  test('on a slow path, an outlier gets the cause of its excess, and any other probe the network', () => {
    const slowPath = {
      usualRttNs: 40.14 * MS,
      usualSegmentsNs: split({ [SEND]: 20, [REPLY]: 20 }).segmentsNs,
    }
    const causeWith = (wait: number) => {
      const b = history([stall(120.02, 120.1 + wait, { waited: wait })])
      return found(
        split({ [SEND]: 20, [REPLY]: 20, [PEER_WAKE_UP]: wait }),
        observed({ a: QUIET, b }, {}, slowPath),
      )
    }
    assert.deepEqual([causeWith(6), causeWith(1)], ['cpu-wait on b', 'network'])
  })

  test('a delay below half a millisecond has no cause', () => {
    assert.equal(found(split({ [WAKE_UP]: 0.4 }), observed({ a: QUIET, b: QUIET })), undefined)
  })

  test('a missing ack is explained by a stall that covers the timeout, or by an indirect ack', () => {
    const paused = (to: number) => ({
      a: QUIET,
      b: history([stall(100.02, to, { wasInterrupted: true })]),
    })
    const indirect = probe(501, { outcome: 'acked-indirect' })
    assert.equal(found(probe(undefined), observed(paused(3000))), 'pause on b')
    assert.equal(found(probe(undefined), observed(paused(400))), 'unknown')
    assert.equal(found(probe(undefined), observed({ a: QUIET, b: QUIET })), 'unknown')
    assert.equal(found(indirect, observed({ a: QUIET, b: QUIET })), 'network')
    assert.equal(found(indirect, observed({ a: QUIET })), 'unknown')
  })

  test('whatever the order of a stall’s phases, a named cause took more than half of the delay', async () => {
    const phase = fc.tuple(
      fc.constantFrom('busy', 'gc', 'cpu-wait', 'blocked'),
      fc.integer({ min: 1, max: 20 }),
    )
    let named = 0
    const law = (phases: [string, number][], share: number, earlierWait: number) => {
      const length = phases.reduce((sum, [, ms]) => sum + ms, 0)
      const delay = Math.max(1, Math.round(share * length))
      let at = SENT + delay - length
      const placed = phases.map(([kind, ms]) => {
        at += ms
        return { kind, from: at - ms, to: at }
      })
      const timeOf = (kind: string, since = Number.NEGATIVE_INFINITY) =>
        placed.reduce(
          (sum, one) =>
            sum + (one.kind === kind ? Math.max(0, one.to - Math.max(one.from, since)) : 0),
          0,
        )
      const totals = {
        ran: timeOf('busy') + timeOf('gc'),
        waited: timeOf('cpu-wait') + earlierWait,
        error: earlierWait,
      }
      const collections = placed
        .filter(({ kind }) => kind === 'gc')
        .map(({ from, to }) => period(from, to))
      const b = history([stall(at - length, at, totals)], { collections })
      const kind =
        causeOf(split({ [PEER_WAKE_UP]: delay }), observed({ a: QUIET, b }))?.kind ?? 'unknown'
      if (kind === 'unknown') return
      named += 1
      const isMostlyWork = kind === 'busy' && totals.ran > timeOf('cpu-wait')
      assert.ok(
        timeOf(kind, SENT) + (isMostlyWork ? timeOf('cpu-wait', SENT) : 0) > delay / 2,
        kind,
      )
    }
    const share = fc.double({ min: 0, max: 1, noNaN: true })
    await fc.assert(
      fc.property(fc.array(phase, { minLength: 1, maxLength: 4 }), share, fc.nat(2), law),
      {
        seed: 1,
        numRuns: 500,
      },
    )
    assert.ok(named > 50, `${named}`)
  })
})

describe('from packets and /proc', () => {
  function interval({
    ran = 1,
    waited = 0.1,
    ...rest
  }: Partial<ProcessInterval> & { ran?: number; waited?: number }) {
    const signs = { slices: 20, isStopped: false, hasWokenAll: false, wokenSleepers: 0 }
    return [{ ...period(0, 500), ranNs: ran * MS, waitedNs: waited * MS, ...signs, ...rest }]
  }
  const slowTarget = probe(20, { turnaround: period(100.01, 119.99) })
  const atTarget = (b: ProcessInterval[]) => found(slowTarget, observed({}, { b }))

  test('time outside the target is the network', () => {
    const slowPath = probe(20, { turnaround: period(110, 110.1) })
    assert.equal(found(slowPath, observed({}, { b: interval({ waited: 50 }) })), 'network')
  })

  test('a wait for a CPU is named when work and a pause are ruled out, and one wait is long enough', () => {
    assert.equal(atTarget(interval({ waited: 220 })), 'cpu-wait on b')
    assert.equal(atTarget(interval({ waited: 12 })), 'unknown')
    assert.equal(atTarget(interval({ waited: 220, ran: 15 })), 'unknown')
    assert.equal(
      atTarget(interval({ waited: 220, hasWokenAll: true, wokenSleepers: 3 })),
      'unknown',
    )
  })

  test('many short waits never explain one probe, but the member is still known', () => {
    const b = interval({ waited: 400, slices: 200 })
    const { kind, member, delayedBy } = causeOf(slowTarget, observed({}, { b }))
    assert.deepEqual([kind, member, delayedBy], ['unknown', null, 'b'])
  })

  test('a target that hardly ran or waited was blocked, unless it may have been stopped', () => {
    assert.equal(atTarget(interval({})), 'blocked on b')
    assert.equal(atTarget(interval({ hasWokenAll: true })), 'unknown')
  })

  test('a single thread counts as waiting only if its average wait is long', () => {
    assert.equal(atTarget(interval({ waited: 22, hasWokenAll: true })), 'unknown')
    assert.equal(atTarget(interval({ waited: 45, hasWokenAll: true, slices: 3 })), 'cpu-wait on b')
  })

  test('a pause needs the stopped state during the probe, or the waking of every thread', () => {
    const stoppedAt = (at: number) => interval({ isStopped: true, toNs: at * MS })
    assert.equal(atTarget(interval({ hasWokenAll: true, wokenSleepers: 3 })), 'pause on b')
    assert.equal(atTarget(stoppedAt(110)), 'pause on b')
    assert.equal(found(probe(undefined), observed({}, { b: stoppedAt(500) })), 'pause on b')
    assert.equal(atTarget(stoppedAt(500)), 'unknown')
  })

  test('work is never named, because it may be garbage collection', () => {
    assert.equal(atTarget(interval({ ran: 21 })), 'unknown')
  })

  test('without packet times, one member alone must fit, on a path without a network', () => {
    const [waiting, idle] = [interval({ waited: 220 }), interval({})]
    assert.equal(found(probe(20), observed({}, { a: waiting, b: idle })), 'cpu-wait on a')
    assert.equal(found(probe(20), observed({}, { a: waiting, b: waiting })), 'unknown')
    assert.equal(found(probe(20), observed({}, { a: waiting })), 'unknown')
    assert.equal(
      found(probe(20), observed({}, { a: waiting, b: idle }, { isPathDirect: false })),
      'unknown',
    )
  })
})
