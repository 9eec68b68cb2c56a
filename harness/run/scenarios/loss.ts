/** A share of all packets gets lost, all the time. */
import type { Scenario } from './scenario.ts'

export const loss: Scenario<'lost'> = {
  summary:
    'Drops packets at random; compares false positives with the rate the SWIM paper predicts.',
  options: {
    lost: { unit: 'share', summary: 'Packet loss rate.', default: 0.05 },
  },
  needs: ['network'],
  async run(stage, { lost }) {
    await stage.disturb({ loss: lost })
  },
}
