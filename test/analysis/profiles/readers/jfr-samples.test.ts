import assert from 'node:assert/strict'
import { test } from 'node:test'
import { profilesOfJfr, readJfrSamples } from '../../../../analysis/profiles/readers/jfr-samples.ts'
import { periodWeights } from '../../../support/period-weights.ts'
import { jfrRecording } from '../../../support/timed-recordings.ts'

const INTERVALS = { cpuS: 0.01, wallS: 0.1 }

test('work counts once, and a long wait as far as it lies in each period', () => {
  const samples = readJfrSamples(jfrRecording(), INTERVALS)
  assert.ok(samples)
  const periods = [0, 3, 6].map((fromS) => ({ tids: [700], fromS, toS: fromS + 3 }))
  const profiles = profilesOfJfr([samples], periods)
  assert.deepEqual(profiles.map(periodWeights), [
    { '1 app.Member.answer': 0.01 },
    { '1 app.Member.answer;park': 1.1, '2 app.Member.answer;park': 2 },
  ])
  assert.deepEqual(profiles[0]?.frames[0]?.tiers, { interpreted: 1 })
})

test('a file that was cut off is refused', () => {
  const whole = jfrRecording()
  for (let length = 0; length < whole.length; length++)
    assert.equal(readJfrSamples(whole.subarray(0, length), INTERVALS), undefined)
})
