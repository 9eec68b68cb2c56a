/** Cases in which the network fails. */
import type { Conditions } from '../../network/conditions/conditions.ts'
import type { Case, CaseDriver } from '../trial.ts'
import { resurrectionWatchS } from './departures.ts'

/** The length of the partition for implementations that never forget a dead member. */
const LONG_PARTITION_S = 30

export const cutLink: Case = {
  summary: 'One cut link gets no member declared dead.',
  injectsNetworkFaults: true,
  run: (trial) => expectTolerated(trial, trial.pickVictim(), [trial.pickVictim()], { cut: true }),
}

export const udpBlocked: Case = {
  summary: 'A member that is reachable only over TCP stays alive.',
  injectsNetworkFaults: true,
  run(trial) {
    const victim = trial.pickVictim()
    return expectTolerated(trial, victim, trial.membersExcept(victim), {
      cut: true,
      protocol: 'udp',
    })
  },
}

export const interfaceDown: Case = {
  summary: 'A member whose sends fail notices that it is alone.',
  injectsNetworkFaults: true,
  mayEndSplit: true,
  async run(trial) {
    const victim = trial.pickVictim()
    await trial.disturb({ to: victim, interfaceDown: true })
    await trial.expect('detected', victim)
    await trial.expect('isolation-noticed', victim)
  },
}

export const shortPartition: Case = {
  summary: 'Views converge after a split that ends at the first death.',
  injectsNetworkFaults: true,
  async run(trial) {
    const minority = [trial.pickVictim(), trial.pickVictim()]
    await trial.separate(minority, trial.membersExcept(...minority), { cut: true })
    await trial.expect('detected-by-any', ...minority)
    await trial.heal()
    await trial.expect('recovered')
  },
}

export const longPartition: Case = {
  summary: 'Views converge after both sides have given each other up.',
  injectsNetworkFaults: true,
  isSlow: true,
  async run(trial) {
    const { retentionS, repairS, settleS } = trial.limits
    await isolateUntilDead(trial, { cut: true })
    await trial.wait((retentionS ?? Math.min(repairS, LONG_PARTITION_S)) + settleS)
    await trial.heal()
    await trial.expect('converged')
  },
}

export const stalePackets: Case = {
  summary: 'Late packets cause no lasting resurrection and no flood.',
  injectsNetworkFaults: true,
  judgesTraffic: true,
  mayEndSplit: true,
  isSlow: true,
  async run(trial) {
    // The victim still receives the suspicions about itself, so its refutations are among the held packets.
    const victim = trial.pickVictim()
    await trial.disturb({ from: victim, hold: true })
    await trial.expect('detected', victim)
    await trial.stage.crash(victim)
    await trial.heal()
    await trial.expect('recovered')
    await trial.expectFor(resurrectionWatchS(trial.limits), 'stays-removed', [victim])
    // On release, each side receives packets from members that it has declared dead. The shared final steps detect a
    // flood.
    await isolateUntilDead(trial, { hold: true })
  },
}

function expectTolerated(
  trial: CaseDriver,
  victim: string,
  peers: readonly string[],
  fault: Conditions,
): Promise<void> {
  trial.affectAll()
  return trial.expectFor(trial.limits.detectionS, 'stable', [], () =>
    trial.separate([victim], peers, fault),
  )
}

async function isolateUntilDead(trial: CaseDriver, fault: Conditions): Promise<void> {
  const victim = trial.pickVictim()
  await trial.separate([victim], trial.membersExcept(victim), fault)
  await trial.expect('detected', victim)
  // A protocol that needs a majority never declares deaths on the minority side.
  await trial.waitFor('isolation-noticed', victim)
}
