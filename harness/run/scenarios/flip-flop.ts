/** Some members hear nothing for half of the time, as in the Rapid paper: they are gone, and back, and gone. */
import type { Scenario } from './scenario.ts'

export const flipFlop: Scenario<'deaf' | 'deafFor'> = {
  summary: 'Drops inbound packets at some members for 20 s in every 40; measures flapping.',
  options: {
    deaf: {
      unit: 'count',
      summary: 'Number of affected members.',
      default: 1,
      min: 1,
      isOfMembers: true,
    },
    deafFor: {
      unit: 'duration',
      summary: 'Length of each outage and of the gap after it.',
      default: 20_000,
    },
  },
  needs: ['network'],
  membersMin: 3,
  async run(stage, { deaf, deafFor }) {
    const members = stage.pick(stage.members, deaf)
    while (stage.leftMs() > 0) {
      const heal = await stage.disturb({ to: members, cut: true })
      await stage.wait(deafFor)
      await heal()
      await stage.wait(deafFor)
    }
  },
}
