/**
 * Gives the profile of a mostly idle cluster enough samples and round trips. Each step is taken only if those before it
 * are not enough: profile all members, add members, replay pings. `sampling-plan.ts` has the arithmetic.
 */

import { plural } from '../../analysis/formatting/format.ts'
import type { Finding } from '../../analysis/records/findings/finding.ts'
import type { ProfileReport } from '../../analysis/records/profile-report.ts'
import { type CaptureObserver, withProgress } from '../capture/capture-progress.ts'
import type { Capturing } from '../capture/record-capture.ts'
import { choosePings } from '../capture/target/replay/choose-pings.ts'
import type { PingReplay } from '../capture/target/replay/ping-replay.ts'
import type { Member, Target } from '../capture/target/target.ts'
import type { TargetOrClusterOptions } from '../capture/target/target-or-cluster.ts'
import type { TimeWindow } from '../cluster/packets/probe-log.ts'
import { messageOf, UserError } from '../machine/errors.ts'
import { nowNs } from '../machine/now-ns.ts'
import { roomFor } from '../subjects/cluster-size.ts'
import type { Backend } from './backend.ts'
import { runtimeOf } from './process-runtime.ts'
import {
  CPU_READING_MS,
  CpuMeter,
  chooseNodes,
  chooseNodesForRoundTrips,
  chooseReplayRate,
  DEFAULT_HZ,
  isEnough,
  type MemberWork,
  membersThatFit,
  plannedWallHz,
  type Yield,
  yieldOf,
} from './sampling-plan.ts'

export type LoadOptions = Pick<TargetOrClusterOptions, 'probeIntervalMs' | 'faults'> & {
  readonly durationMs: number
  /** If undefined, the frequency is chosen by the process's CPU use. */
  readonly frequencyHz: number | undefined
  /** If set, members are added up to this number when `nodes` give too few samples or round trips. */
  readonly nodesMax?: number
  /** Set after replayed pings have ended a member. */
  readonly avoidsReplay?: boolean
}

/** A member exited after pings were replayed, so they may be the cause. */
export class ReplayHarmError extends UserError {}

/** No further member is started after this time. A higher frequency and a longer capture make up for the rest. */
const ADDING_MS = 10_000
/** Added members get no full warm-up: with it, the waits of a default capture would add up to 29 s. */
const JOINING_MS = 1000
/** The number of JVMs is limited, because starting each takes about a second of CPU time. */
const JVMS_MAX = 8
/** The rate at which it is tried whether replayed pings are answered, and what they cost. */
const TRIAL_PINGS_PER_S = 100

/** A user who chose the size, the workload, the probe interval or faults has chosen the load. */
export function mayReplay({
  nodesMax,
  probeIntervalMs,
  faults,
  avoidsReplay,
}: LoadOptions): boolean {
  const hasFaults = faults !== undefined && (faults.scenario !== 'steady' || !!faults.weather)
  return nodesMax !== undefined && probeIntervalMs === undefined && !hasFaults && !avoidsReplay
}

type AddedLoad = { readonly nodes: number; readonly added: number; readonly hasReplay: boolean }

export function blameAddedLoad(
  findings: readonly Finding[],
  { nodes, added, hasReplay }: AddedLoad,
): Finding[] {
  if (added === 0 && !hasReplay) return [...findings]
  const load = added > 0 ? `grown the cluster to ${nodes + added} members` : 'begun to replay pings'
  const own: Finding = {
    code: 'added-load',
    message: `after swimbench had ${load}, a running member was suspected or declared dead, so the profile includes the handling of that`,
    advice: `To profile without the added load, pass --nodes ${nodes}.`,
  }
  // Scripts look for the code `members-dropped`, so it stays. Both have one message, which a summary shows once.
  return findings.flatMap((one) => (isDropped(one) ? [own, { ...own, code: one.code }] : [one]))
}

function isDropped({ code }: Finding): boolean {
  return code === 'members-dropped'
}

export class ProfileLoad implements AsyncDisposable {
  /** Set while pings are replayed, and afterwards. Its round trips are not among the target's `probes`. */
  replay: PingReplay | undefined
  readonly #capture: Capturing
  readonly #target: Target
  readonly #backend: Backend
  readonly #options: LoadOptions
  readonly #observer: CaptureObserver
  readonly #firstMembers: readonly Member[]
  #profiledMax: number
  #addedCount = 0
  /** Whether a running member was given up before any load was added. */
  #hadDropped = false
  #atRest: ProfileReport['atRest']

  constructor(
    capture: Capturing,
    target: Target,
    backend: Backend,
    options: LoadOptions,
    observer: CaptureObserver,
  ) {
    this.#capture = capture
    this.#target = target
    this.#backend = backend
    this.#options = options
    this.#observer = observer
    this.#firstMembers = target.members?.() ?? []
    // A wall-clock sampler costs as much in an idle member as in a busy one.
    this.#profiledMax = backend.samplesWallClock ? 1 : Number.POSITIVE_INFINITY
  }

  /** The members to profile, the inspected one first. The prober of a replay is left out, because it gets stray acks. */
  get members(): readonly Member[] {
    return (this.#target.members?.() ?? [])
      .filter(({ address }) => address !== this.replay?.prober)
      .slice(0, this.#profiledMax)
  }

  /** The target as the profiler should see it, with only `members`. */
  get profiledTarget(): Target {
    if (this.#target.members === undefined) return this.#target
    return {
      ...this.#target,
      members: () => this.members,
      memberPids: () => this.members.map(({ pids }) => pids),
    }
  }

  /** The processes that the profiler samples, with one list for each member. */
  get pids(): readonly (readonly number[])[] {
    return this.#backend.members?.(this.profiledTarget) ?? [[this.#target.pid]]
  }

  async raise(): Promise<void> {
    const { frequencyHz, nodesMax } = this.#options
    const { samplesWallClock, membersMax = Number.POSITIVE_INFINITY } = this.#backend
    const hasOthers = (this.#backend.members?.(this.#target).length ?? 1) > 1
    if (frequencyHz !== undefined || !hasOthers) return
    if (nodesMax === undefined && !samplesWallClock) return
    const work = await this.#measureWork()
    if (work === undefined) return
    if (samplesWallClock && isEnough(this.#yieldOf(work))) return
    this.#profiledMax = membersMax
    this.#hadDropped = this.#target.warnings().some(isDropped)
    if (nodesMax !== undefined) await this.#addMembers(work, Math.min(nodesMax, membersMax))
    if (mayReplay(this.#options) && !isEnough(this.#yieldOf(work))) await this.#startReplay(work)
  }

  /** Ends the load for good: the replay, the updates and the members' own probes. */
  end(): void {
    this.replay?.pause()
    this.#target.suspend?.()
  }

  /** A member that was given up only under the added load says nothing about the cluster that the user asked for. */
  withOwnBlame(findings: readonly Finding[]): Finding[] {
    const { length: nodes } = this.#firstMembers
    const load = { nodes, added: this.#addedCount, hasReplay: this.replay !== undefined }
    return this.#hadDropped ? [...findings] : blameAddedLoad(findings, load)
  }

  /** Throws if a member has exited since the replay began. */
  requireHarmless(): void {
    if (this.replay !== undefined && this.#target.conduct().exits?.length)
      throw new ReplayHarmError('a member exited when pings were replayed')
  }

  /** The fields of the record that say what load was used. */
  recorded(window: TimeWindow): Pick<ProfileReport, 'addedMembers' | 'replay' | 'atRest'> {
    const { replay } = this
    return {
      ...(this.#addedCount > 0 && { addedMembers: this.#addedCount }),
      ...(replay && {
        replay: { pings: replay.countAnswered(window), members: replay.targetCount },
      }),
      ...(this.#atRest && { atRest: this.#atRest }),
    }
  }

  async [Symbol.asyncDispose](): Promise<void> {
    await this.replay?.stop()
  }

  /** Undefined on a kernel without scheduler statistics, and if the capture is over. */
  async #measureWork(): Promise<MemberWork | undefined> {
    const target = this.#target
    const pids = this.#backend.members?.(target) ?? []
    const meter = new CpuMeter(pids.flat())
    await this.#capture.waitPhase('measuring CPU use', CPU_READING_MS, target)
    const { cores, slicesPerS } = meter
    if (cores === undefined || !target.isAlive()) return undefined
    const { messages = 0, exchanges = 0 } = target.traffic?.ratesPerMember ?? {}
    // An adapter's polls wake a member too, but are not among its messages.
    if (messages > 0 && target.program?.adapted?.adapter.poll === undefined)
      this.#atRest = { wakeUpsPerS: slicesPerS / pids.length, messagesPerS: messages }
    const roundTripsPerS = exchanges > 0 ? exchanges : undefined
    return { cores: cores / pids.length, roundTripsPerS }
  }

  #yieldOf(work: MemberWork): Yield {
    const { frequencyHzMax = DEFAULT_HZ, samplesWallClock } = this.#backend
    const durationS = this.#options.durationMs / 1000
    const { length: members } = this.pids
    const frequencyHz = samplesWallClock ? plannedWallHz(members, durationS) : frequencyHzMax
    return yieldOf(work, { members, durationS, frequencyHz })
  }

  async #addMembers(work: MemberWork, nodesMax: number): Promise<void> {
    const target = this.#target
    const nodes = target.memberPids().length
    const limits = [nodesMax, nodes + membersThatFit(target.pids())]
    if (target.program) limits.push(Math.max(nodes, roomFor(target.program)))
    if (runtimeOf(target.pid) === 'jvm') limits.push(JVMS_MAX)
    const expected = this.#yieldOf(work)
    const demand = {
      cores: work.cores * nodes,
      durationS: this.#options.durationMs / 1000,
      frequencyHzMax: expected.frequencyHz,
    }
    const forSamples = chooseNodes(demand, nodes, Math.min(...limits))
    const forRoundTrips = Math.min(chooseNodesForRoundTrips(work, expected, nodes), ...limits)
    const count = Math.max(forSamples, forRoundTrips) - nodes
    if (count === 0 || target.addMembers === undefined) return
    this.#observer.note(
      `Starting up to ${plural(count, 'more member')} for ${ADDING_MS / 1000} s, because ${nodes} give too few ${forSamples >= forRoundTrips ? 'samples' : 'round trips'}.`,
    )
    const untilMs = performance.now() + ADDING_MS
    const adding = target.addMembers(count, () => performance.now() >= untilMs)
    await withProgress('starting more members', this.#observer, () => adding).catch(
      (error: unknown) => {
        if (!(error instanceof UserError)) throw error
        this.#observer.note(`Continuing with the members that started: ${error.message}.`)
      },
    )
    this.#addedCount = Math.max(0, target.memberPids().length - nodes)
    await this.#capture.waitPhase('warming up', JOINING_MS, target)
  }

  async #startReplay(work: MemberWork): Promise<void> {
    if (this.#target.conduct().exits?.length) return
    const replay = await this.#openReplay()
    if (replay === undefined) return
    this.replay = replay
    const meter = new CpuMeter(this.pids.flat())
    replay.setRate(TRIAL_PINGS_PER_S)
    await this.#capture.waitPhase('replaying pings', CPU_READING_MS, this.#target)
    this.requireHarmless()
    replay.dropUnanswered()
    if (replay.targetCount === 0) {
      await replay.stop()
      this.replay = undefined
      this.#observer.note(
        'The members do not answer replayed pings, so the profile has only their own.',
      )
      return
    }
    const restS = (work.cores * this.pids.length * CPU_READING_MS) / 1000
    replay.setRate(chooseReplayRate(this.#yieldOf(work), (meter.usedS - restS) / replay.sentCount))
  }

  /** Undefined if no ping was captured that can be sent again. */
  async #openReplay(): Promise<PingReplay | undefined> {
    const { traffic, probes, address } = this.#target
    if (traffic === undefined) return undefined
    await probes?.flush()
    const { members } = this
    const isIn = (list: readonly Member[], one: string) =>
      list.some((member) => member.address === one)
    // The requests of an added member may be those of its join.
    const isAdded = (one: string) => isIn(members, one) && !isIn(this.#firstMembers, one)
    const candidates = traffic.log.recent.filter(
      ({ request: { sender, recipient } }) =>
        sender !== address && !isAdded(sender) && isIn(members, recipient),
    )
    const pings = choosePings(candidates, probes?.between(0, nowNs()) ?? [])
    try {
      return await traffic.replay(pings, members)
    } catch (error) {
      this.#observer.note(`Pings cannot be replayed for more load: ${messageOf(error)}.`)
      return undefined
    }
  }
}
