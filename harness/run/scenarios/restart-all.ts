/** All members are killed at once and started again, as when the power comes back. */
import type { Scenario } from './scenario.ts'

export const restartAll: Scenario = {
  summary: 'Kills all members at once and restarts them; measures convergence time.',
  needs: ['processes'],
  async run(stage) {
    const starts = await Promise.all(stage.members.map((member) => stage.crash(member)))
    await Promise.all(starts.map((start) => start()))
    await stage.agreed()
  },
}
