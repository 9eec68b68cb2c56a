import assert from 'node:assert/strict'
import { describe, test } from 'node:test'
import { withCycleRtt } from '../../../../analysis/syscalls/metrics/cycle-rtt.ts'
import { diffSummaries } from '../../../../analysis/syscalls/metrics/diff.ts'
import {
  cyclesOf,
  withProbeCycles,
  withUnseenCycles,
} from '../../../../analysis/syscalls/metrics/per-cycle.ts'
import { SyscallSummary } from '../../../../analysis/syscalls/metrics/summarize.ts'
import {
  decodeWords,
  type FakeSyscall,
  feed,
  probing,
  probingAndAnswering,
  receives,
  sends,
} from '../../../support/fake-syscall.ts'

const opaque = (calls: readonly FakeSyscall[]) => feed(new SyscallSummary(), calls).summary()
const decoded = (calls: readonly FakeSyscall[]) =>
  feed(new SyscallSummary({ decode: decodeWords }), calls).summary()

/** As a process that calls recv() instead of recvfrom() shows them. */
function withoutSenders(calls: readonly FakeSyscall[]): FakeSyscall[] {
  return calls.map((call) =>
    call.name === 'recvfrom' && call.messages
      ? { ...call, messages: call.messages.map((message) => ({ ...message, peer: '' })) }
      : call,
  )
}

describe('calls per probe cycle', () => {
  test('count every call, by name', () => {
    const report = decoded(probingAndAnswering(20))
    assert.deepEqual(report.probeCycles, { count: 20, source: 'decoder', reason: null })
    assert.equal(report.callsPerCycle, 7)
    assert.deepEqual(
      Object.fromEntries(report.bySyscall.map((row) => [row.name, row.callsPerCycle])),
      { sendto: 2, recvfrom: 3, epoll_pwait: 2 },
    )
  })

  test('are inferred for an unknown format, also without the addresses of senders', () => {
    for (const calls of [probingAndAnswering(40), withoutSenders(probingAndAnswering(40))]) {
      const { probeCycles, inferred } = opaque(calls)
      assert.deepEqual(probeCycles, { count: 40, source: 'inferred', reason: null })
      assert.ok(Math.abs((inferred?.rtt.p50S ?? 0) / 100e-6 - 1) < 0.01)
      assert.equal(inferred?.peers.length, 2)
    }
  })

  test('are counted and timed with a single peer', () => {
    const calls = Array.from({ length: 60 }, (_, cycle) => {
      const atUs = cycle * 100_000
      const [ping, ack] = ['a long request', 'reply']
      return [
        sends(ping, { atUs }),
        receives(ack, { atUs: atUs + 200 + ((cycle * cycle) % 11) * 20 }),
        receives(ping, { atUs: atUs + 40_000 }),
        sends(ack, { atUs: atUs + 40_200 }),
      ]
    })
    const { probeCycles, inferred } = opaque(calls.flat())
    assert.deepEqual([probeCycles?.count, inferred?.rtt.minS], [60, 210e-6])
  })

  test('are inferred across the batches of a long trace', () => {
    const count = opaque(probingAndAnswering(5500)).probeCycles?.count ?? 0
    assert.ok(Math.abs(count - 5500) <= 2, `${count}`)
  })

  test('are withheld for heartbeats, whatever their phase', () => {
    for (const phaseUs of [150, 3000, 9900]) {
      const calls = Array.from({ length: 100 }, (_, beat) =>
        [1, 2, 3].flatMap((member) => {
          const [atUs, peer] = [beat * 10_000 + member * 20, `127.0.0.1:900${member}`]
          const heard = receives('beat', { atUs: atUs + ((member * phaseUs) % 10_000), peer })
          return [sends('beat', { atUs, peer }), heard]
        }),
      ).flat()
      for (const report of [opaque(calls), opaque(withoutSenders(calls))]) {
        assert.deepEqual([report.inferred, report.callsPerCycle], [null, null], `${phaseUs}`)
        assert.ok(report.probeCycles?.reason)
      }
    }
  })

  test('are withheld if truncated datagrams may hide pings', () => {
    const cut = Array.from({ length: 10 }, () => sends('pin'))
    assert.equal(decoded([...probing(10), ...cut]).callsPerCycle, null)
  })

  test('are available in captures that have no probeCycles field', () => {
    const { probeCycles: _, ...released } = decoded(probing(20))
    assert.equal(cyclesOf(released).count, 20)
  })

  test("are compared by the cluster's count where the trace shows no datagrams", () => {
    const traceOf = (calls: number, count: number) =>
      withProbeCycles(opaque(Array.from({ length: calls }, () => ({ name: 'futex' }))), {
        count,
        source: 'inferred',
        reason: null,
      })
    const diff = diffSummaries(traceOf(200, 100), traceOf(300, 50))
    assert.deepEqual([diff?.per, diff?.calls], ['cycle', { a: 2, b: 6, verdict: 'more' }])
  })
})

test("a trace takes the RTT of the cluster's packets, unless its own calls show the same cycles", () => {
  const cycles = Array.from({ length: 40 }, () => ({ rttS: 0.003 }))
  const shown = [[{ name: 'futex' }], probingAndAnswering(120), probingAndAnswering(40)].map(
    (calls) => {
      const { inferred, cycleRtt } = withCycleRtt(opaque(calls), cycles)
      return [inferred?.rtt.count, cycleRtt?.maxS]
    },
  )
  assert.deepEqual(shown, [
    [undefined, 0.003],
    [undefined, 0.003],
    [40, undefined],
  ])
})

test("the reason for a missing RTT is kept when the cluster's packets give the cycles", () => {
  const alone = opaque(probingAndAnswering(2))
  const { rttWithheld } = withProbeCycles(alone, { count: 2, source: 'inferred', reason: null })
  assert.equal(rttWithheld, alone.probeCycles.reason)
})

test('a member that connects once per period has that many cycles, even if some go to itself', () => {
  const seenNs = [0, 1, 3, 4, 5, 8, 9, 10].map((atS) => atS * 1e9)
  const counts = [11, 2, 30].map((length) => {
    const connects = Array.from({ length }, (_, at) => ({
      name: 'connect',
      atUs: (at * 10e6) / (length - 1),
    }))
    const report = withProbeCycles(opaque(connects), { count: 8, source: 'inferred', reason: null })
    return withUnseenCycles(report, seenNs).probeCycles.count
  })
  assert.deepEqual(counts, [11, 8, 8])
})
