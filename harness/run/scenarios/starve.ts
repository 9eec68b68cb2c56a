/**
 * Some members act as if they were short of CPU: they read packets late, while their timers fire on time. Lifeguard was
 * designed for this case, because such a member suspects healthy peers whose acks it has not read yet.
 */
import type { Scenario } from './scenario.ts'

export const starve: Scenario<'starved' | 'late'> = {
  summary: 'Some members read their packets late; measures how many healthy members they suspect.',
  options: {
    starved: {
      unit: 'count',
      summary: 'Number of slow receivers.',
      default: 1,
      min: 1,
      isOfMembers: true,
    },
    late: { unit: 'duration', summary: 'Delay before they read each packet.', default: 1500 },
  },
  needs: ['network'],
  membersMin: 3,
  async run(stage, { starved, late }) {
    await stage.disturb({ to: stage.pick(stage.members, starved), starvedMs: late })
  },
}
