/**
 * Kills one member after the other, each at a random phase of the protocol period, and restarts it when all
 * survivors have declared it dead. One at a time, so that every detection is measured on a whole cluster.
 */
import type { Member, Scenario, Stage } from './scenario.ts'

/** What a new process takes until it is a member again. */
const RESTART_MS = 1000

export const crash: Scenario<'crashes'> = {
  summary: 'Kills members one at a time; measures detection time.',
  options: {
    crashes: {
      unit: 'count',
      summary: 'Stop after this many crashes, ignoring --duration.',
      default: Number.POSITIVE_INFINITY,
      min: 1,
      endsRun: true,
    },
  },
  needs: ['processes'],
  // With two there is one survivor, and nobody for it to agree with.
  membersMin: 3,
  crashMs: ({ probeIntervalMs, suspicionMs }) => 3 * probeIntervalMs + suspicionMs + RESTART_MS,
  run: (stage, { crashes }) => crashInTurn(stage, crashes, [], () => stage.agreed()),
}

/** Kills none of those who are `spared`. `settled` is what there is to wait for between a restart and the next crash. */
export async function crashInTurn(
  stage: Stage,
  crashes: number,
  spared: readonly Member[],
  settled: () => Promise<unknown>,
): Promise<void> {
  for (let count = 0; count < crashes && stage.leftMs() > 0; count++) {
    await stage.wait(stage.random() * stage.probeIntervalMs)
    const candidates = stage.members.filter((member) => !spared.includes(member))
    const [member = ''] = stage.pick(candidates, 1)
    const restart = await stage.crash(member)
    await stage.declaredDead(member)
    await restart()
    await settled()
  }
}
