/** Pauses that a member should survive, pauses close to the detection time, and pauses that must be detected. */
import type { Scenario } from '../../../harness/run/scenarios/scenario.ts'

export const LONG_PAUSE_MS = 12_000
const LENGTHS_MS = [LONG_PAUSE_MS, 3000, 6000]
const RECOVERY_MS = 3000

export default {
  summary: 'Pauses each member in turn, for 12, 3 or 6 seconds.',
  needs: ['processes'],
  async run(stage) {
    const members = stage.pick(stage.members, stage.members.length)
    for (let count = 0; stage.leftMs() > 0; count++) {
      await stage.wait(stage.random() * stage.probeIntervalMs)
      const resume = await stage.pause(members[count % members.length] ?? '')
      await stage.wait(LENGTHS_MS[count % LENGTHS_MS.length] ?? 0)
      await resume()
      await stage.wait(RECOVERY_MS)
    }
  },
} satisfies Scenario
