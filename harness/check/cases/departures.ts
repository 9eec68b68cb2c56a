/** Cases in which members stop, permanently or briefly. */
import type { Limits } from '../../../analysis/check/limits.ts'
import type { Case, CaseDriver } from '../trial.ts'

/** How long to check that a removed member stays removed. It covers one state sync of common implementations. */
const RESURRECTION_WATCH_S_MAX = 30
/** The victim is paused several times, because a single pause may fall between two probes. */
const PAUSES = 4
/**
 * The detection time includes the wait for the next probe. A paused member may be probed at once, so the pause must be
 * much shorter.
 */
const PAUSE_SHARE_OF_DETECTION = 0.4

export const crash: Case = {
  summary: 'A killed member is declared dead by all, and stays dead.',
  async run(trial) {
    const victim = trial.pickVictim()
    await trial.stage.crash(victim)
    await trial.expect('detected', victim)
    await trial.expect('reported-as-dead', victim)
    await trial.expectFor(resurrectionWatchS(trial.limits), 'never-revived', [victim])
  },
}

export const gracefulLeave: Case = {
  summary: 'A member that leaves is reported as left, not dead.',
  async run(trial) {
    const victim = trial.pickVictim()
    await trial.stage.leave(victim)
    await trial.expect('detected', victim)
    await trial.expectFor(resurrectionWatchS(trial.limits), 'never-revived', [victim])
    await trial.expect('reported-as-left', victim)
  },
}

export const shortPause: Case = {
  summary: 'A briefly paused member stays alive and keeps its identity.',
  async run(trial) {
    const { stage, limits } = trial
    const pauseS =
      limits.toleratedOutageS ?? PAUSE_SHARE_OF_DETECTION * (await measureDetection(trial))
    const victim = trial.pickVictim()
    trial.affectAll()
    await trial.expectFor(limits.settleS, 'stable', [], async () => {
      for (let count = 0; count < PAUSES; count++) {
        const resume = await stage.pause(victim)
        await stage.wait(pauseS * 1000)
        await resume()
        await trial.wait(Math.max(limits.settleS, 2 * pauseS))
      }
    })
    await trial.expect('converged')
  },
}

export function resurrectionWatchS({ detectionS, repairS }: Limits): number {
  return Math.min(Math.max(detectionS, repairS), RESURRECTION_WATCH_S_MAX)
}

/** Returns the seconds from a crash until the first member declares the victim dead. */
async function measureDetection(trial: CaseDriver): Promise<number> {
  const victim = trial.pickVictim()
  await trial.stage.crash(victim)
  const firstDetectionS = await trial.expect('detected-by-any', victim)
  await trial.waitFor('detected', victim)
  return firstDetectionS
}
