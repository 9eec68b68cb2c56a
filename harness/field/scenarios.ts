/** The kinds of run in a field comparison. docs/evidence/comparing-implementations.md describes the method. */

import type { Phase } from '../../analysis/field/run-values.ts'
import { isListed, type Pair } from '../../analysis/metrics/detection/member-lists.ts'
import type { Design, RunKind } from '../../analysis/records/field.ts'
import { UserError } from '../machine/errors.ts'
import type { Conditions } from '../network/conditions/conditions.ts'
import type { RunOptions } from '../run/run-options.ts'
import type { End, Member, Scenario, Stage } from '../run/scenarios/scenario.ts'

/** Stored designs of version 1 lack some fields; a new measurement has all. */
export type FullDesign = { readonly [Key in keyof Design]-?: number }

export const SIZES = [8, 16] as const
/** Longest first, so that the runs of a round end close together. */
export const USUAL_KINDS: readonly RunKind[] = ['failures', 'accuracy', 'join', 'cost']

export const DESIGN: FullDesign = {
  nodes: SIZES[0],
  targetS: 6,
  timeoutS: 120,
  settleS: 5,
  crashes: 1,
  // Outlasts memberlist's detection time plus its 30 s of gossip to dead members, so that it tests reconnection. The
  // partition leaves a majority, which Valkey needs.
  partitionS: 60,
  healSpreadS: 30,
  phaseS: 60,
  slowMembers: 2,
  // Longer than the target, so that a refutation reaches slow members too late unless they allow for their own
  // slowness. The delay comes and goes, because a heartbeat detector notices a constant delay only once.
  lateS: 8,
  // Indirect probes and refutations hide moderate loss, and rates near zero cannot be ranked in minutes.
  loss: 0.4,
  // Low enough that member lists are still nearly complete.
  detectionLoss: 0.2,
  pauseS: 7,
  cpuWindowS: 8,
  joins: 3,
}

/** Cost runs are serial and need no calibrated failure detector, so they cut a long warm-up short. */
const COST_WARMUP_S_MAX = 20
/** The number of episodes of an intermittent fault in a phase. */
const EPISODES = 4
/** The share of each episode for which members are slow or cut off. They catch up in the rest. */
const FAULT_SHARE = 0.8
/** Loss starts this long before a failure, so that local health scores have risen. */
const LOSS_LEAD_MS = 10_000
/** How long a cluster may take to repair itself before its missing members are restarted. */
const REPAIR_MS = 30_000
/** The fractional parts of this number's multiples are spread evenly over [0, 1), however many are taken. */
const GOLDEN_RATIO = (1 + Math.sqrt(5)) / 2

type Run = {
  readonly stage: Stage
  readonly design: FullDesign
  readonly warmupS: number
  readonly round: number
}

type FaultPhase = Extract<Phase, 'crash' | 'silent' | 'hung' | 'silent-under-loss'>

const SCRIPTS: Readonly<Record<RunKind, (run: Run) => Promise<void>>> = {
  async cost(run) {
    await run.stage.wait(1000 * run.design.cpuWindowS)
    await requireConverged(run, 'start-up')
  },

  async join(run) {
    const { stage, design, warmupS } = run
    await requireConverged(run, 'start-up')
    for (let count = 0; count < design.joins; count++) {
      await stage.wait((0.5 + stage.random()) * stage.probeIntervalMs)
      const member = await stage.join({ seeds: stage.members.slice(0, 1) })
      if (!(await phase(stage, 'join', [member], () => converged(run)))) return
    }
    // Periodic state sync starts only after its first interval. Wait, so that the measured traffic includes it.
    await stage.wait(1000 * Math.max(warmupS, design.phaseS))
    await phase(stage, 'traffic', [], () => stage.wait(1000 * design.phaseS))
  },

  async failures(run) {
    const { design, warmupS } = run
    await requireConverged(run, 'start-up')
    const failures = (['crash', 'silent', 'hung', 'silent-under-loss'] as const).flatMap(
      (failure) => Array.from({ length: design.crashes }, () => failure),
    )
    for (const [index, failure] of failures.entries()) {
      // A restarted member needs its warm-up too, or it would be the last to detect the next failure.
      if (index > 0) await settle(run, warmupS, 'a restart')
      await timeDetection(run, failure)
    }
    if (design.partitionS === 0) return
    await settle(run, design.settleS, 'a restart')
    await timeRecovery(run)
  },

  async accuracy(run) {
    const { stage, design } = run
    await requireConverged(run, 'start-up')
    await intermittentFault(run, 'slow', { starvedMs: 1000 * design.lateS })
    await settle(run, design.phaseS / 2, 'the slow-member phase')
    await stage.disturb({ loss: design.loss })
    await phase(stage, 'loss', [], () => stage.wait(1000 * design.phaseS))
  },

  async outages(run) {
    const { stage, design } = run
    await requireConverged(run, 'start-up')
    for (const member of stage.pick(stage.members, EPISODES)) {
      await stage.wait(stage.random() * stage.probeIntervalMs)
      await phase(stage, 'pause', [member], async () => {
        const resume = await stage.pause(member)
        await stage.wait(1000 * design.pauseS)
        await resume()
        await stage.wait(1000 * (design.phaseS / EPISODES - design.pauseS))
      })
      await settle(run, 0, 'a pause')
    }
    await stage.wait(1000 * design.settleS)
    await intermittentFault(run, 'one-way', { cut: true })
  },
}

export function fieldScenario(
  kind: RunKind,
  design: FullDesign,
  warmupS: number,
  round: number,
): Scenario {
  return {
    summary: `The ${kind} run of a field comparison.`,
    needs: ['network', 'processes', 'timeline'],
    run: (stage) => SCRIPTS[kind]({ stage, design, warmupS, round }),
  }
}

/** The cluster that the scenario starts from. */
export function initialCluster(
  kind: RunKind,
  design: Design,
  warmupS: number,
): Pick<RunOptions, 'nodes' | 'warmupMs' | 'isCold' | 'isBursty' | 'startsGradually'> {
  const { nodes } = design
  if (kind === 'cost') return { nodes, warmupMs: 1000 * Math.min(warmupS, COST_WARMUP_S_MAX) }
  if (kind === 'join') return { nodes: nodes - design.joins, warmupMs: 1000, startsGradually: true }
  const isBursty = kind !== 'failures'
  return { nodes, warmupMs: 1000 * warmupS, startsGradually: true, isCold: true, isBursty }
}

/** Fails a member, waits until no survivor lists it, and restarts it. */
async function timeDetection({ stage, design }: Run, failure: FaultPhase): Promise<void> {
  await stage.wait(stage.random() * 1000 * design.settleS)
  const ends: End[] = []
  if (failure === 'silent-under-loss') {
    ends.push(await stage.disturb({ loss: design.detectionLoss }))
    await stage.wait(LOSS_LEAD_MS)
  }
  // Skip members that a peer has already removed because of packet loss: their detection time would be too short. Also
  // skip the first member, which is the seed.
  const missing = new Set(missingPairs(stage).map(({ member }) => member))
  const candidates = stage.members.slice(1).filter((member) => !missing.has(member))
  const [victim] = stage.pick(candidates, 1)
  if (victim === undefined) return await endAll(ends)
  const survivors = stage.members.filter((member) => member !== victim)
  const detected = (): Promise<boolean> =>
    stage.until(
      () => !survivors.some((observer) => listOf(stage, observer).has(victim)),
      1000 * design.timeoutS,
    )
  if (failure === 'hung') {
    const resume = await stage.pause(victim)
    await phase(stage, failure, [victim], detected)
    // A resumed victim would act on every message that it missed, so it is restarted. `resume` then only ends the fault.
    return await endAll([await stage.crash(victim), resume])
  }
  if (failure !== 'crash') ends.push(await cut(stage, [victim], survivors))
  await phase(stage, failure, [victim], async () => {
    const restart = await stage.crash(victim)
    await detected()
    ends.push(restart)
  })
  await endAll(ends)
}

async function timeRecovery(run: Run): Promise<void> {
  const { stage, design, round } = run
  const minority = stage.pick(stage.members, Math.floor((design.nodes - 1) / 2))
  const majority = stage.members.filter((member) => !minority.includes(member))
  const heal = await cut(stage, minority, majority)
  await stage.wait(1000 * design.partitionS)
  // The members' periodic timers count from the cluster's start. Heal at a different offset on that clock in each
  // round, so that the rounds sample different timer phases.
  const cycleMs = 1000 * design.healSpreadS
  await stage.wait(cycleMs * (1 - ((stage.nowMs() / cycleMs + round * GOLDEN_RATIO) % 1)))
  await heal()
  await phase(stage, 'recovery', [], () => converged(run))
}

async function cut(stage: Stage, one: readonly Member[], other: readonly Member[]): Promise<End> {
  const ends = await Promise.all([
    stage.disturb({ from: one, to: other, cut: true }),
    stage.disturb({ from: other, to: one, cut: true }),
  ])
  return async () => void (await Promise.all(ends.map((end) => end())))
}

async function endAll(ends: readonly End[]): Promise<void> {
  for (const end of ends) await end()
}

/** A phase in which the conditions apply intermittently to the packets sent to a few members. */
async function intermittentFault(
  { stage, design }: Run,
  name: Phase,
  conditions: Conditions,
): Promise<void> {
  const affected = stage.pick(stage.members, design.slowMembers)
  const episodeMs = (1000 * design.phaseS) / EPISODES
  await phase(stage, name, affected, async () => {
    for (let episode = 0; episode < EPISODES; episode++) {
      const end = await stage.disturb({ ...conditions, to: affected })
      await stage.wait(FAULT_SHARE * episodeMs)
      await end()
      await stage.wait((1 - FAULT_SHARE) * episodeMs)
    }
  })
}

async function phase<T>(
  stage: Stage,
  name: Phase,
  members: readonly Member[],
  action: () => Promise<T>,
): Promise<T> {
  stage.mark(name, members)
  const result = await action()
  stage.mark('end')
  return result
}

/**
 * Waits for the cluster to converge, and restarts members that stay missing. Ending the run instead would drop the
 * later values of implementations that repair badly.
 */
async function settle(run: Run, quietS: number, after: string): Promise<void> {
  const { stage, warmupS } = run
  await stage.wait(1000 * quietS)
  if (await converged(run, Math.max(0, REPAIR_MS - 1000 * quietS))) return
  for (let pairs = missingPairs(stage); pairs.length > 0;) {
    const involved = pairs.flatMap(({ agent, member }) => [member, agent])
    const [[mostAffected] = []] = [...Map.groupBy(involved, (member) => member).values()].sort(
      (a, b) => b.length - a.length,
    )
    if (mostAffected === undefined) break
    await (await stage.crash(mostAffected))()
    pairs = pairs.filter(({ agent, member }) => agent !== mostAffected && member !== mostAffected)
  }
  await stage.wait(1000 * warmupS)
  await requireConverged(run, after)
}

/** Ends the run unless the cluster converges, so that one fault's effects are never attributed to the next fault. */
async function requireConverged(run: Run, after: string): Promise<void> {
  if (await converged(run)) return
  throw new UserError(`the cluster did not converge within ${run.design.timeoutS} s after ${after}`)
}

function converged({ stage, design }: Run, timeoutMs = 1000 * design.timeoutS): Promise<boolean> {
  const isConverged = (): boolean =>
    stage.members.every((agent) => missingFrom(stage, agent).length === 0)
  return stage.until(isConverged, timeoutMs)
}

function missingPairs(stage: Stage): Pair[] {
  return stage.members.flatMap((agent) =>
    missingFrom(stage, agent).map((member) => ({ agent, member })),
  )
}

function missingFrom(stage: Stage, observer: Member): Member[] {
  const listed = listOf(stage, observer)
  return stage.members.filter((member) => member !== observer && !listed.has(member))
}

function listOf(stage: Stage, observer: Member): Set<Member> {
  return new Set(
    stage.view(observer).flatMap(({ member, status }) => (isListed(status) ? member : [])),
  )
}
