import assert from 'node:assert/strict'
import { describe, test } from 'node:test'
import { allCharts } from '../../../../analysis/documents/document.ts'
import { SyscallSummary } from '../../../../analysis/syscalls/metrics/summarize.ts'
import { syscallDocument } from '../../../../analysis/syscalls/report/syscall-document.ts'
import { feed } from '../../../support/fake-syscall.ts'
import {
  factsIn,
  numberIn,
  outlineOf,
  partIds,
  partIn,
  rowsIn,
  warningsIn,
} from '../../../support/in-document.ts'
import { sampleCapture } from '../../../support/sample-capture.ts'

const document = syscallDocument(sampleCapture())

describe('the document of captured system calls', () => {
  test('has the answer first, then the headline numbers, warnings, then details', () => {
    assert.deepEqual(outlineOf(document), [
      'text',
      'numbers',
      'calls',
      'warnings',
      'durations',
      'calls-besides',
      'protocol',
      'busiest',
      'waits',
      'threads',
      'peers',
      'descriptors',
      'capture',
      'made-with',
    ])
    assert.match(warningsIn(document).join('\n'), /^strace stops the process twice/m)
  })

  test('does not claim that a tracer saves CPU time', () => {
    const capture = sampleCapture()
    const cost = { ...capture.cost, cpuCores: { control: 0.07, watched: 0.04 } }
    const document = syscallDocument({ ...capture, cost })
    const facts = factsIn(partIn(document, 'capture'))
    assert.equal(facts['CPU use under strace'], 'from 7.00 % to 4.00 % (unclear)')
  })

  test('says how short the baseline of its overhead was', () => {
    const capture = sampleCapture()
    const durationS = { control: 2, watched: 10 }
    const cost = { ...capture.cost, durationS, rttSamples: { control: 38, watched: 200 } }
    const facts = factsIn(partIn(syscallDocument({ ...capture, cost }), 'capture'))
    assert.equal(facts.Baseline, '2.00 s, 38 RTT samples')
  })

  test('shows no times, rather than zeros, for a capture without durations', () => {
    const calls = [{ tookUs: Number.NaN, name: 'read', atUs: 1 }]
    const report = feed(new SyscallSummary(), calls).summary()
    const untimed = syscallDocument({ ...sampleCapture(), report, cost: null })
    assert.ok(!partIds(untimed).includes('waits'))
    const cells = [...rowsIn(untimed, 'System calls'), ...rowsIn(untimed, 'Threads')].flat()
    assert.ok(cells.length > 0 && cells.every((cell) => !/^0 s$/.test(cell)), cells.join('|'))
  })

  test("reports the outcomes of probe cycles, and the agent's own RTT for them", () => {
    const facts = factsIn(partIn(document, 'protocol'))
    assert.deepEqual([facts['Pings sent'], facts.Acked, facts.Unanswered], ['40', '40', '0'])
    assert.match(facts['Active time from ping to ack'], /^p50 35\.\d µs/)
    assert.match(facts['Agent’s RTT'], /^p50 120 µs in 40 cycles/)
    assert.deepEqual(rowsIn(document, 'Calls in an average round trip')[0], [
      'sendto',
      '1.00',
      '20.0 µs',
      '',
    ])
  })

  test('sorts calls by their time', () => {
    const rows = rowsIn(document, 'System calls')
    assert.deepEqual(rows[0]?.slice(0, 5), ['recvfrom', '80', '2.00', '800 µs', '50.0 %'])
    assert.equal(rows[0]?.at(-1), 'EAGAIN 40')
    assert.deepEqual(rowsIn(document, 'Threads')[0]?.slice(0, 2), ['protocol 1', '200'])
  })

  test('accounts for every line, and shows those that it could not read', () => {
    assert.partialDeepStrictEqual(factsIn(partIn(document, 'capture')), {
      'Lines of output': '203',
      Calls: '200',
      Signals: '1',
      Notices: '1',
      Unrecognized: '1',
      'Unfinished calls': '2',
    })
    assert.deepEqual(rowsIn(document, 'Unrecognized lines'), [['7', 'what is this?']])
  })

  test('has a histogram for each call, and a chart of the busiest interval', () => {
    assert.deepEqual(
      allCharts(document.blocks).map(({ title }) => title),
      ['recvfrom', 'sendto', 'epoll_pwait', 'System calls in the busiest interval'],
    )
  })

  test('marks inferred values', () => {
    const foreign = syscallDocument(sampleCapture({ isForeign: true }))
    assert.equal(partIn(foreign, 'protocol').title, 'Inferred RTT')
    assert.match(numberIn(foreign, 'RTT p50, inferred'), /^100 µs /)
    assert.ok(rowsIn(foreign, 'Inferred RTT per peer').length > 0)
    assert.ok(!partIds(foreign).includes('average-cycle'))
    assert.match(numberIn(foreign, 'Calls per timed request'), /^7\.00 .*40 cycles, inferred/)
  })
})
