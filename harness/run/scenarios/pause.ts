/**
 * Pauses one member at a time. Its timers stop too, as in a long garbage collection or the migration of a virtual
 * machine.
 */
import type { Scenario } from './scenario.ts'

const LENGTHS_MS = [100, 300, 1000, 3000, 10_000]

export const pause: Scenario<'pauseFor'> = {
  summary: 'Pauses members for 0.1 to 10 s; measures which pauses cause a suspicion.',
  options: {
    pauseFor: {
      unit: 'duration',
      summary: 'Length of each pause; 0 cycles through 0.1, 0.3, 1, 3 and 10 s.',
      default: 0,
    },
  },
  needs: ['processes'],
  membersMin: 3,
  async run(stage, { pauseFor }) {
    for (let count = 0; stage.leftMs() > 0; count++) {
      await stage.wait(stage.random() * stage.probeIntervalMs)
      const [member = ''] = stage.pick(stage.members, 1)
      const resume = await stage.pause(member)
      await stage.wait(pauseFor || (LENGTHS_MS[count % LENGTHS_MS.length] ?? 0))
      await resume()
      await stage.agreed()
    }
  },
}
