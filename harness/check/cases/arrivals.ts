/** Cases in which members start in a running cluster. */
import { CASE_MEMBERS } from '../../../analysis/conformance/guarantees.ts'
import type { Case } from '../trial.ts'

/** This many joins and leaves quadruple the member list of an implementation that never forgets departed members. */
const CHURN_MEMBERS = 12

export const restart: Case = {
  summary: 'A member restarted at the same address rejoins.',
  async run(trial) {
    const victim = trial.pickVictim()
    const restartLate = await trial.stage.crash(victim)
    await trial.expect('detected', victim)
    await restartLate()
    await trial.expect('converged')
    const restartAtOnce = await trial.stage.crash(victim)
    await restartAtOnce()
    await trial.expect('recovered')
  },
}

export const restartNewAddress: Case = {
  summary: 'A member restarted at a new address rejoins.',
  isSlow: true,
  async run(trial) {
    const victim = trial.pickVictim()
    await trial.stage.crash(victim)
    await trial.expect('detected', victim)
    trial.pickVictim([await trial.stage.move(victim)])
    await trial.expect('recovered')
  },
}

export const addressReuse: Case = {
  summary: "A new member at a killed member's address replaces it.",
  async run(trial) {
    const victim = trial.pickVictim()
    await trial.stage.crash(victim)
    await trial.stage.replace(victim)
    await trial.expect('recovered')
  },
}

export const seedLost: Case = {
  summary: 'After the seed dies, a new member joins through another.',
  async run(trial) {
    const { stage } = trial
    const seed = trial.pickVictim(stage.members.slice(0, 1))
    await stage.crash(seed)
    await trial.expect('detected', seed)
    trial.pickVictim([await stage.join({ seeds: stage.members.slice(-1) })])
    await trial.expect('recovered')
  },
}

export const churn: Case = {
  summary: 'After joins and leaves, views and traffic return to normal.',
  members: CASE_MEMBERS - 1,
  judgesTraffic: true,
  isSlow: true,
  async run(trial) {
    // The second window is the baseline: members often delay their first state sync by up to one interval.
    await trial.wait(2 * trial.limits.trafficWindowS - trial.limits.settleS)
    for (let count = 0; count < CHURN_MEMBERS; count++) {
      const temporaryMember = trial.pickVictim([await trial.stage.join()])
      await trial.expect('joined', temporaryMember)
      await trial.stage.leave(temporaryMember)
    }
    await trial.expect('recovered')
    await trial.expect('forgotten')
  },
}
