/**
 * Members crash while others are starved. It is the trial of a failure detector: who declares members dead soon also
 * does so to healthy ones, on the word of those who are slow.
 */
import { crash, crashInTurn } from './crash.ts'
import type { Scenario } from './scenario.ts'
import { starve } from './starve.ts'

const SETTLE_INTERVALS = 5

export const crashAndStarve: Scenario<'crashes' | 'starved' | 'late'> = {
  summary:
    'Kills members while others read packets late; measures detection time and false positives.',
  options: { ...crash.options, ...starve.options } as NonNullable<
    Scenario<'crashes' | 'starved' | 'late'>['options']
  >,
  needs: ['processes', 'network'],
  membersMin: 4,
  ...(crash.crashMs && { crashMs: crash.crashMs }),
  async run(stage, { crashes, starved, late }) {
    const slow = stage.pick(stage.members, starved)
    await stage.disturb({ to: slow, starvedMs: late })
    // Those who are slow may never agree with the others.
    await crashInTurn(stage, crashes, slow, () =>
      stage.wait(SETTLE_INTERVALS * stage.probeIntervalMs),
    )
  },
}
