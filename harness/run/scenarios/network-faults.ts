/** Scenarios that drop packets: at random, in one direction, or between two parts of the cluster. */
import type { Scenario } from './scenario.ts'

/** Drops a fixed share of all packets for the whole run. */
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

/** Cuts a member off in one direction at a time, as a half-broken link or a firewall does. */
export const oneWay: Scenario<'cutFor'> = {
  summary: 'Alternately drops all outbound or all inbound packets of a random member.',
  options: {
    cutFor: { unit: 'duration', summary: 'Length of each outage.', default: 10_000, min: 1 },
  },
  needs: ['network'],
  membersMin: 3,
  async run(stage, { cutFor }) {
    for (let isInbound = false; stage.leftMs() > 0; isInbound = !isInbound) {
      const member = stage.pick(stage.members, 1)
      const heal = await stage.disturb({ [isInbound ? 'to' : 'from']: member, cut: true })
      await stage.wait(cutFor)
      await heal()
      await stage.agreed()
    }
  },
}

/** Splits the cluster into two parts that cannot reach each other, and heals the split. */
export const partition: Scenario<'cutFor' | 'minority'> = {
  summary: 'Splits the cluster in two and heals it; measures convergence time.',
  options: {
    cutFor: {
      unit: 'duration',
      summary: 'Length of each partition.',
      default: 15_000,
      min: 1,
    },
    minority: { unit: 'share', summary: 'Fraction of members on the smaller side.', default: 0.5 },
  },
  needs: ['network'],
  async run(stage, { cutFor, minority }) {
    while (stage.leftMs() > 0) {
      const { members } = stage
      const smallerSide = stage.pick(members, Math.max(1, Math.floor(members.length * minority)))
      const largerSide = members.filter((member) => !smallerSide.includes(member))
      const heal = await stage.disturb({ from: smallerSide, to: largerSide, cut: true })
      const healBack = await stage.disturb({ from: largerSide, to: smallerSide, cut: true })
      await stage.wait(cutFor)
      await heal()
      await healBack()
      await stage.agreed()
    }
  },
}

/** Some members receive no packets for half of the time, as in the Rapid paper, so they keep failing and returning. */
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
