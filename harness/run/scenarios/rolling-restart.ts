/** Every member is restarted once, one after the other, as when a new version is rolled out. */
import type { Scenario } from './scenario.ts'

export const rollingRestart: Scenario = {
  summary:
    'Gracefully restarts each member in turn; measures false positives and convergence time.',
  needs: ['processes'],
  membersMin: 3,
  async run(stage) {
    for (const member of stage.members) {
      const start = await stage.leave(member)
      await start()
      await stage.agreed()
    }
  },
}
