import assert from 'node:assert/strict'
import { describe, test } from 'node:test'
import { diffSummaries } from '../../../../analysis/syscalls/metrics/diff.ts'
import { syscallDiffDocument } from '../../../../analysis/syscalls/report/syscall-diff.ts'
import { factsIn, rowsIn, saidIn } from '../../../support/in-document.ts'
import { sampleCapture } from '../../../support/sample-capture.ts'

const { report } = sampleCapture()
const without = { ...report, bySyscall: report.bySyscall.filter(({ name }) => name !== 'sendto') }
const diff = diffSummaries(report, without)
assert.ok(diff !== undefined)
const documentOf = (b: string) =>
  syscallDiffDocument(diff, { a: 'before', b: 'after' }, { a: 'strace', b })
const document = documentOf('strace')
const rowOf = (call: string) =>
  rowsIn(document, 'System calls in A and B').find(([name]) => name === call)

describe('two captures side by side', () => {
  test('are both named', () => {
    assert.equal(document.title, 'before → after')
    assert.deepEqual(factsIn(document), { A: 'before', B: 'after' })
  })

  test('show calls that vanished, without a value for them', () => {
    assert.deepEqual(rowOf('sendto'), [
      'sendto',
      '1.00',
      '–',
      '',
      'vanished',
      '20.0 µs → –',
      '20.0 µs → –',
    ])
  })

  test('show unchanged calls as unchanged', () => {
    assert.deepEqual(rowOf('recvfrom')?.slice(1, 5), ['2.00', '2.00', '0 %', ''])
    assert.match(saidIn(document), /100 µs in A, 100 µs in B, no significant difference/)
  })

  test('warn that times from different tools are not comparable', () => {
    const told = /written by strace and B by bpftrace: counts can be compared, times cannot/
    assert.match(saidIn(documentOf('bpftrace')), told)
    assert.doesNotMatch(saidIn(document), /cannot/)
  })

  test('carry a caveat about having only one capture per side', () => {
    assert.match(saidIn(document), /one capture per side/)
  })
})
