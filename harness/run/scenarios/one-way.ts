/** Packets pass in one direction only: in turns a member is not heard, and does not hear. Half-broken links do that, and firewalls. */
import type { Scenario } from './scenario.ts'

export const oneWay: Scenario<'cutFor'> = {
  summary: 'Alternately drops all outbound or all inbound packets of a random member.',
  options: {
    cutFor: { unit: 'duration', summary: 'Length of each outage.', default: 10_000, min: 1 },
  },
  needs: ['network'],
  membersMin: 3,
  async run(stage, { cutFor }) {
    for (let isHeard = false; stage.leftMs() > 0; isHeard = !isHeard) {
      const member = stage.pick(stage.members, 1)
      const heal = await stage.disturb({ [isHeard ? 'to' : 'from']: member, cut: true })
      await stage.wait(cutFor)
      await heal()
      await stage.agreed()
    }
  },
}
