/** Replays all recordings of the repository, and the larger collection beside the checkout if there is one. */
import assert from 'node:assert/strict'
import { existsSync } from 'node:fs'
import { join } from 'node:path'
import { describe, test } from 'node:test'
import { assertTrueRtt, recordingsIn, replay } from '../../../support/replayed-capture.ts'

/** Encrypted pings queue up and time out, so nothing shows which one an ack answers. */
const OVERLOADED = ['memberlist-encrypted.d300', 'memberlist-encrypted.fast+t8+d20']

for (const path of ['test/fixtures/traffic', '../shared/cases/traffic']) {
  const folder = join(import.meta.dirname, '../../../..', path)
  if (!existsSync(folder)) continue
  describe(path, () => {
    for (const recording of recordingsIn(folder)) {
      if (OVERLOADED.includes(recording.name))
        test(`${recording.name} has no RTT`, () => assert.deepEqual(replay(recording).rttsUs, []))
      else test(`the RTT of ${recording.name} is true`, () => assertTrueRtt(recording))
    }
  })
}
