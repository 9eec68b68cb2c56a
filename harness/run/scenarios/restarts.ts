/** Scenarios in which members stop and start again. */
import type { Scenario } from './scenario.ts'

/** Members keep leaving, gracefully or by crashing, and rejoining, as cloud machines do. */
export const churn: Scenario<'every' | 'awayFor'> = {
  summary: 'Members keep leaving or crashing and rejoining; measures whether membership keeps up.',
  options: {
    every: { unit: 'duration', summary: 'Mean time between departures.', default: 3000, min: 1 },
    awayFor: { unit: 'duration', summary: 'Time until a member rejoins.', default: 5000 },
  },
  needs: ['processes'],
  membersMin: 3,
  async run(stage, { every, awayFor }) {
    const pendingRestarts: Promise<void>[] = []
    while (stage.leftMs() > 0) {
      await stage.wait(-Math.log(1 - stage.random()) * every)
      // Some members must keep running, or there would be no cluster to rejoin.
      if (stage.members.length <= 2) continue
      const [member = ''] = stage.pick(stage.members, 1)
      const restart = stage.random() < 0.5 ? await stage.leave(member) : await stage.crash(member)
      pendingRestarts.push(stage.wait(awayFor).then(restart))
    }
    await Promise.all(pendingRestarts)
    await stage.agreed()
  },
}

/** Restarts every member once, one at a time, as in the rollout of a new version. */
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

/** Kills all members at once and starts them again, as after a power failure. */
export const restartAll: Scenario = {
  summary: 'Kills all members at once and restarts them; measures convergence time.',
  needs: ['processes'],
  async run(stage) {
    const starts = await Promise.all(stage.members.map((member) => stage.crash(member)))
    await Promise.all(starts.map((start) => start()))
    await stage.agreed()
  },
}
