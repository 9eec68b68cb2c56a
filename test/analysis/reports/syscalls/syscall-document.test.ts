import assert from 'node:assert/strict'
import { describe, test } from 'node:test'
import { SyscallSummary } from '../../../../analysis/metrics/syscalls/summarize.ts'
import { allCharts } from '../../../../analysis/reports/document.ts'
import { syscallDocument } from '../../../../analysis/reports/syscalls/syscall-document.ts'
import { feed } from '../../../support/fake-syscall.ts'
import {
  numberIn,
  outlineOf,
  partIds,
  partIn,
  rowsIn,
  saidIn,
  warningsIn,
} from '../../../support/in-document.ts'
import { sampleCapture } from '../../../support/sample-capture.ts'

const document = syscallDocument(sampleCapture())

describe('the document of captured system calls', () => {
  test('has the headline numbers first, then warnings, then details', () => {
    assert.deepEqual(outlineOf(document), [
      'numbers',
      'calls',
      'warnings',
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
    assert.match(numberIn(document, 'Calls per probe cycle'), /^5\.00 /)
    assert.match(numberIn(document, 'RTT p50 from system calls'), /^100 µs \(95 % CI: /)
    assert.match(numberIn(document, 'RTT while traced'), /^3\.00 × \(100 µs without strace/)
    assert.match(numberIn(document, 'CPU while traced'), /^4\.00 × \(1\.00 % without strace/)
    assert.match(warningsIn(document).join('\n'), /^strace stops the process twice/m)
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
    const told = saidIn(partIn(document, 'protocol'))
    assert.match(told, /^40 pings sent: 40 acked, 0 unanswered\. A cycle takes 3\.00 calls/)
    assert.match(told, /40 cycles .* p50 of 120 µs/)
    assert.deepEqual(rowsIn(document, 'Calls in an average probe cycle')[0], [
      'sendto',
      '1.00',
      '20.0 µs',
      '',
    ])
  })

  test('sorts calls by active time', () => {
    const rows = rowsIn(document, 'System calls')
    assert.deepEqual(rows[0]?.slice(0, 5), ['recvfrom', '80', '2.00', '800 µs', '50.0 %'])
    assert.equal(rows[0]?.at(-1), 'EAGAIN 40')
    assert.deepEqual(rowsIn(document, 'Threads')[0]?.slice(0, 2), ['protocol 1', '200'])
  })

  test('accounts for every line, and shows those that it could not read', () => {
    assert.match(
      saidIn(partIn(document, 'capture')),
      /203 lines = 200 calls \+ 1 signal \+ 0 exits \+ 1 notice \+ 0 continuations \+ 1 unrecognized; 2 calls unfinished/,
    )
    assert.deepEqual(rowsIn(document, 'Unrecognized lines'), [['7', 'what is this?']])
  })

  test('has a chart of the busiest interval', () => {
    assert.deepEqual(
      allCharts(document.blocks).map(({ id }) => id),
      ['syscall-timeline'],
    )
  })

  test('marks inferred values', () => {
    const foreign = syscallDocument(sampleCapture({ isForeign: true }))
    assert.equal(partIn(foreign, 'protocol').title, 'Inferred RTT')
    assert.match(numberIn(foreign, 'RTT p50, inferred'), /^100 µs /)
    assert.ok(rowsIn(foreign, 'Inferred RTT per peer').length > 0)
    assert.ok(!partIds(foreign).includes('average-cycle'))
    assert.match(numberIn(foreign, 'Calls per probe cycle'), /^7\.00 .*40 cycles, inferred/)
  })
})
