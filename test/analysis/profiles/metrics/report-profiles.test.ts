/** Tests the profile summary that a capture record stores. */
import assert from 'node:assert/strict'
import { test } from 'node:test'
import * as fc from 'fast-check'
import { reportProfiles } from '../../../../analysis/profiles/metrics/report-profiles.ts'
import { parseFolded } from '../../../../analysis/profiles/readers/folded.ts'
import { profileReport } from '../../../../analysis/records/profile-report.ts'

const FOLDED = [
  'protocol-2;#run (agent/transport/linux/native-loop.ts:1);handle (agent/protocol/swim.ts:9) 30',
  'protocol-2;#run (agent/transport/linux/native-loop.ts:1) 10',
  'main-1;write (agent/main.ts:3) 5',
].join('\n')
const OPTIONS = {
  title: 't',
  kind: 'wall',
  counts: 'samples',
  frequencyHz: 1000,
  hasThreads: true,
} as const

test('the busiest thread is listed first, and the protocol thread is shown', () => {
  const [view] = reportProfiles([parseFolded(FOLDED, OPTIONS)], 1000).views
  assert.deepEqual(
    view?.threads.map(({ name, tid, samples }) => [name, tid, samples]),
    [
      ['protocol', 2, 40],
      ['main', 1, 5],
    ],
  )
  assert.equal(view?.shown, 0)
  assert.deepEqual(
    view?.functions.map(({ name, self, total }) => [name, self, total]),
    [
      ['handle', 0.75, 0.75],
      ['#run', 0.25, 1],
    ],
  )
  assert.deepEqual(
    view?.layers.map(({ layer, self }) => [layer, self]),
    [
      ['protocol', 0.75],
      ['transport', 0.25],
    ],
  )
})

test('an empty profile gives a view without threads', () => {
  const [view] = reportProfiles([parseFolded('', OPTIONS)], 997).views
  assert.deepEqual([view?.shown, view?.functions, view?.samples], [null, [], 0])
})

test('the record can be read back for any profile', async () => {
  const line = fc.tuple(fc.array(fc.string(), { minLength: 1 }), fc.nat(1000))
  await fc.assert(
    fc.property(fc.array(line), (lines) => {
      const text = lines.map(([frames, count]) => `${frames.join(';')} ${count}`).join('\n')
      const report = reportProfiles([parseFolded(text, OPTIONS)], 997)
      assert.deepEqual(profileReport.parse(JSON.parse(JSON.stringify(report))), report)
    }),
  )
})
