import assert from 'node:assert/strict'
import { test } from 'node:test'
import { withSections } from '../../../../analysis/compare/sections/judge-sections.ts'
import { FLAWLESS } from '../../../support/flawed-runs.ts'
import { judged } from '../../../support/judged-stages.ts'

for (const [name, candidate, found, mark, base] of [
  [
    'a crash after a restart',
    { flaw: 'exit-on-stop', stage: 'crash' },
    ['errors regression'],
    'bad',
  ],
  ['a new error', { logs: ['bad checksum'] }, ['errors regression'], 'bad'],
  [
    'a new error under load',
    { logs: ['queue full'], stage: 'updates' },
    ['errors regression'],
    'bad',
  ],
  [
    'a rare error that is now constant',
    { logs: ['timeout'] },
    ['errors regression'],
    'bad',
    { logs: ['timeout'], often: 0.1 },
  ],
  [
    'an error in place of a warning',
    { logs: ['bad checksum'] },
    ['errors regression'],
    'bad',
    { logs: ['warning: old option'] },
  ],
  ['a new banner', { logs: ['banner'] }, [], 'good'],
  ['an old error', { logs: ['timeout'] }, [], 'good', { logs: ['timeout'] }],
  ['a reworded error', { logs: ['ack timeout'] }, [], 'good', { logs: ['timeout'] }],
  [
    'a new error in place of an unrelated one',
    { logs: ['member table is corrupt, dropping every entry'] },
    ['errors regression'],
    'bad',
    { logs: ['no configuration file, using defaults'] },
  ],
  [
    'two errors that resemble one reworded error',
    { logs: ['ack timeout', 'lock timeout'] },
    ['errors regression'],
    'bad',
    { logs: ['timeout'] },
  ],
  [
    'an error that only crashes used to cause',
    { logs: ['timeout'] },
    ['errors regression'],
    'bad',
    { logs: ['timeout'], stage: 'crash' },
  ],
  ['a violation', { flaw: 'violation' }, ['errors regression'], 'bad'],
  ['a race', { flaw: 'race', stage: 'updates' }, ['errors regression'], 'bad'],
  ['a crashed thread', { flaw: 'thread-crash', stage: 'crash' }, ['errors regression'], 'bad'],
  [
    'a race in runs that have an old violation',
    { flaw: 'race' },
    ['errors regression'],
    'bad',
    { flaw: 'violation' },
  ],
  [
    'a reworded and a new error',
    { logs: ['ack timeout', 'bad checksum'] },
    ['errors regression'],
    'bad',
    { logs: ['timeout'] },
  ],
] as const) {
  test(`the sections for ${name} are [${found}]`, () => {
    const result = judged(candidate as never, base as never)
    assert.deepEqual([result.found, result.mark], [found, mark])
    assert.equal(result.exitCodes.regression, mark === 'bad' ? 99 : 0)
  })
}

test('errors are unmeasured if a log was cut, because the new one may be among the rest', () => {
  const runs = Array(9).fill({ ...FLAWLESS, errors: [] })
  const none = { runs: 9, failed: 0, exited: 0 }
  const errorsWith = (candidate) => {
    const steady = { base: runs, candidate, failures: { base: none, candidate: none }, flags: [] }
    return withSections({ metrics: [], options: {} }, { steady }, 0.05).sections.at(-1).verdict
  }
  const cut = runs.with(4, { ...runs[4], errorsCut: 1 })
  assert.deepEqual([errorsWith(runs), errorsWith(cut)], ['equivalent', 'unmeasured'])
})

test('a new error is a change, and the one that replaces another is not', () => {
  const { changes, sections } = judged(
    { logs: ['bad checksum', 'ack timeout'], stage: 'crash' },
    { logs: ['timeout'], stage: 'crash' },
  )
  assert.deepEqual(
    changes?.map(({ kind, name }) => [kind, name]),
    [['error', 'bad checksum']],
  )
  assert.deepEqual(sections?.at(-1)?.regressions?.[0]?.bisect, ['crash', '--error', 'bad checksum'])
})
