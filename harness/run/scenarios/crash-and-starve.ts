/**
 * Members crash while others read their packets late. This tests a failure detector's trade-off: settings that declare
 * crashed members dead quickly also turn the slow members' suspicions of healthy peers into false positives.
 */
import { crash, crashOneAtATime } from './crash.ts'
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
    // The cluster may never converge while members are slow, so the pause between crashes is fixed.
    await crashOneAtATime(stage, crashes, slow, () =>
      stage.wait(SETTLE_INTERVALS * stage.probeIntervalMs),
    )
  },
}
