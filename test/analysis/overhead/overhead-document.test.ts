import assert from 'node:assert/strict'
import { describe, test } from 'node:test'
import { overheadDocument } from '../../../analysis/overhead/overhead-document.ts'
import { partIds, rowsIn, saidIn, tableIn, warningsIn } from '../../support/in-document.ts'
import { shownOverhead } from '../../support/shown-overhead.ts'

describe('the overhead report', () => {
  const document = overheadDocument(shownOverhead(6))

  test('has a table per metric that compares every arm with its baselines', () => {
    assert.deepEqual(document.about.slice(0, 3), [
      '4 agents',
      'a probe every 100 ms',
      '6 rounds of 10 s',
    ])
    assert.deepEqual(partIds(document), ['rttP50S', 'rttP99S', 'cpuCores'])
    for (const title of ['RTT p50', 'RTT p99', 'CPU per agent']) {
      assert.deepEqual(
        tableIn(document, title).columns.map(({ name }) => name),
        ['', 'typical', '× spans off', '95 % interval', '× spans on', '95 % interval'],
      )
    }
    const rows = rowsIn(document, 'RTT p50')
    assert.match(rows[0]?.join('|') ?? '', /^spans off\|[\d.]+ µs\|\|\|\|$/)
    assert.match(
      rows.at(-1)?.join('|') ?? '',
      /^under strace\|1\.\d\d ms\|1[12]\.\d\|1[12]\.\d … 1[12]\.\d\|1[12]\.\d\|1[12]\.\d … /,
    )
  })

  test('highlights a ratio only if its interval excludes 1', () => {
    const { rows } = tableIn(document, 'RTT p50')
    const ratioOf = (arm: string) => rows.find(([label]) => label === arm)?.[2]
    assert.match(String(ratioOf('spans on')), /^[01]\.\d{3}$/)
    const marked = ratioOf('under strace')
    assert.equal(typeof marked === 'object' && marked.tone, 'attention')
  })

  test('reports skipped arms, and when there are too few rounds', () => {
    const skipped = [
      {
        name: 'strace',
        label: 'under strace',
        reason: 'strace is not installed',
        advice: 'apt-get install strace',
      },
    ]
    const cut = overheadDocument(shownOverhead(2, { skipped, outcome: 'interrupted' }))
    assert.equal(cut.verdict?.tone, 'attention')
    assert.match(cut.verdict?.text ?? '', /^Interrupted/)
    const [first, ...others] = warningsIn(cut)
    assert.equal(first, 'under strace was skipped: strace is not installed')
    assert.match(others.join('\n'), /at least 3/)
    assert.ok(rowsIn(cut, 'RTT p50').flat().includes('too few runs'))
    assert.equal(document.verdict, undefined)
  })

  test('says that CPU excludes the tracing tools, if any were used', () => {
    assert.match(saidIn(document), /agents only/)
    const { arms, ...rest } = shownOverhead(6)
    const ours = arms.filter(({ name }) => name.startsWith('spans'))
    assert.doesNotMatch(saidIn(overheadDocument({ ...rest, arms: ours })), /agents only/)
  })
})
