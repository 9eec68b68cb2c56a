/**
 * The phases of a cost run among real copies of the program. The copies run by the clock, so each phase is a window of
 * time. The measured member gives instructions and system calls, and the mean of the copies everything else.
 */
import { mean } from 'simple-statistics'
import { COST_MEASURES, type CostPhaseName, type CostValues } from '../../analysis/records/cost.ts'
import { waitFor } from '../machine/wait.ts'
import { aboveRest, type MeasuredPhase, WorkUndone } from './measured-phase.ts'
import type { Meter, Reading } from './meter.ts'
import type { MeteredCluster } from './metered-cluster.ts'
import type { Repeatable } from './soak.ts'

/** The seed, and the measured member. */
export const INITIAL_COPIES = 2

const IDLE = { settleMs: 1000, ms: 10_000, msMax: 20_000 }
/** Members start or leave within `spreadMs`, and the window lasts at least `ms`. */
const CHANGES = { spreadMs: 2500, ms: 4000, agreementMsMax: 45_000 }
/** The gossip about a join has died out if this time leaves more than `share` of the pairs that had not met. */
const STALL = { ms: 8000, intervals: 8, share: 1 / 3 }
const UPDATES = { count: 320, spreadMs: 3200, settleMs: 800 }
/** The pace of a soak. */
export const COPY_WORK_PER_S = { updates: 100, turnover: 2 / 3 }
const RESTING_SHARE_MAX = 0.8
/** A member with fewer packets than this share of its copies' has fallen behind them. */
const PACKET_SHARE_MIN = 0.6

/** What the measured member and an average copy spent in one window. */
type Window = Pick<MeasuredPhase, 'profile'> & {
  readonly own: Reading
  readonly copy: Pick<Reading, 'totals' | 'durationMs'> & { readonly probes: number }
  /** Undefined on loopback without a capture. */
  readonly packetsPerS: { readonly own: number; readonly copy: number } | undefined
}

export class CopyPhases implements Repeatable {
  readonly #metered: MeteredCluster
  readonly #stallMs: number
  /** When the idle work of a soak so far is over. */
  #idleUntilMs: number | undefined

  constructor(metered: MeteredCluster, endsWhenStalled = false) {
    this.#stallMs = endsWhenStalled
      ? Math.max(STALL.ms, STALL.intervals * metered.protocol.probeIntervalMs)
      : Infinity
    this.#metered = metered
  }

  /** Undefined if the phase does not apply. The copies decide when to sync their state, so that is part of `idle`. */
  async perform(phase: CostPhaseName): Promise<MeasuredPhase | undefined> {
    const phases: Partial<Record<CostPhaseName, () => Promise<MeasuredPhase | undefined>>> = {
      join: () => this.#join(),
      idle: () => this.#idle(),
      updates: () => this.#updates(),
      turnover: () => this.#turnover(),
      retained: () => this.#retained(),
    }
    return await phases[phase]?.()
  }

  /** The seed and the measured member stay, and the others are replaced in turn. */
  async repeat(phase: CostPhaseName, work: number): Promise<number> {
    const { cluster, members, protocol, publish, signal } = this.#metered
    const seeds = cluster.addresses.slice(0, 1)
    if (cluster.addresses.length < members) await this.#join()
    if (phase === 'updates') {
      const { running } = cluster
      const publications = Array.from(
        { length: work },
        (_, index) => async () => publish(running[index % running.length] ?? ''),
      )
      await this.#spread(publications, (1000 * work) / COPY_WORK_PER_S.updates)
      await waitFor(UPDATES.settleMs, signal)
    } else if (phase === 'turnover') {
      for (let count = 0; count < work && !signal.aborted; count++) {
        const gone = cluster.running[INITIAL_COPIES] ?? ''
        await Promise.all([
          cluster.leave(gone),
          cluster.join({ seeds }),
          waitFor(1000 / COPY_WORK_PER_S.turnover, signal),
        ])
      }
    } else {
      // The members also probe while a reading is taken, so that time belongs to the next part.
      this.#idleUntilMs = (this.#idleUntilMs ?? performance.now()) + work * protocol.probeIntervalMs
      await waitFor(this.#idleUntilMs - performance.now(), signal)
    }
    return work
  }

  /** Joins and turnover keep the cost of resting, because that changes with the size of the cluster while they last. */
  withoutRest(phase: MeasuredPhase, idle: MeasuredPhase): MeasuredPhase {
    return phase.name === 'updates' ? aboveRest(phase, idle, RESTING_SHARE_MAX) : phase
  }

  /** Among copies, a phase takes too long to be repeated at once. A soak does that. */
  async confirmLeaks(phase: MeasuredPhase): Promise<MeasuredPhase> {
    return phase
  }

  async #join(): Promise<MeasuredPhase> {
    const { cluster, members } = this.#metered
    const seeds = cluster.addresses.slice(0, 1)
    const joins = Array.from({ length: members - INITIAL_COPIES }, () => async () => {
      await cluster.join({ seeds })
    })
    return await this.#changing('join', joins, [])
  }

  /**
   * Chance decides how often a member is probed in one window, and Valgrind may slow its own timers. Its counts are
   * therefore scaled to the packets of an average copy. The copies are the same build, so more gossip still counts.
   */
  async #idle(): Promise<MeasuredPhase> {
    const { protocol, members, probeGapMs, signal } = this.#metered
    // In a whole round, members that probe in turn have each probed every other once.
    const roundMs = (members - 1) * protocol.probeIntervalMs
    const windowMs = Math.min(IDLE.msMax, roundMs * Math.max(1, Math.round(IDLE.ms / roundMs)))
    await waitFor(IDLE.settleMs, signal)
    const window = await this.#measure('idle', [], () => waitFor(windowMs, signal))
    const { own, packetsPerS: rates } = window
    if (rates?.copy === 0) throw new WorkUndone('stopped probing', 'its members sent nothing')
    const ownShare = rates ? rates.own / rates.copy : 1
    if (ownShare < PACKET_SHARE_MIN)
      throw new WorkUndone('fell behind its copies', 'it sent far fewer packets than they did')
    const equivalentMs = own.durationMs * ownShare
    const phase = phaseOf('idle', window, equivalentMs, equivalentMs / protocol.probeIntervalMs)
    const gapsMs = this.#copies([]).flatMap((member) => probeGapMs(member) ?? [])
    return gapsMs.length === 0 ? phase : { ...phase, done: protocol.probeIntervalMs / mean(gapsMs) }
  }

  /** The members publish in turn. */
  async #updates(): Promise<MeasuredPhase | undefined> {
    const { cluster, canPublish, publish, receipts, signal } = this.#metered
    if (!canPublish) return undefined
    const members = cluster.running
    const publications = Array.from({ length: UPDATES.count }, (_, index) => async () => {
      publish(members[index % members.length] ?? '')
    })
    const window = await this.#measure('updates', [], async () => {
      await this.#spread(publications, UPDATES.spreadMs)
      await waitFor(UPDATES.settleMs, signal)
    })
    const done = mean(members.map(receipts)) / (UPDATES.count * (1 - 1 / members.length))
    return { ...phaseOf('updates', window, window.own.durationMs, UPDATES.count), done }
  }

  /** Detecting a crash would take longer than all other phases, so the members leave. */
  async #turnover(): Promise<MeasuredPhase> {
    const { cluster, members } = this.#metered
    const seeds = cluster.addresses.slice(0, 1)
    const gone = cluster.running.slice(-Math.floor(members / 2))
    const replacements = gone.map((member) => async () => {
      await Promise.all([cluster.leave(member), cluster.join({ seeds })])
    })
    return await this.#changing('turnover', replacements, gone)
  }

  /** Measures the memory of the members that have seen the turnover. */
  async #retained(): Promise<MeasuredPhase> {
    const { cluster, members, meterOf } = this.#metered
    const oldest = this.#copies(cluster.addresses.slice(members))
    const levels = await Promise.all(oldest.map((member) => meterOf(member).levels()))
    const stopProfiler = await this.#metered.profile('retained')
    return { name: 'retained', work: 1, totals: meanOf(levels), profile: await stopProfiler() }
  }

  /** A window that took longer is scaled back, because most of what it holds is the cost of resting. */
  async #changing(
    name: CostPhaseName,
    changes: readonly (() => Promise<void>)[],
    gone: readonly string[],
  ): Promise<MeasuredPhase> {
    const { signal } = this.#metered
    const window = await this.#measure(name, gone, async () => {
      await Promise.all([this.#spread(changes, CHANGES.spreadMs), waitFor(CHANGES.ms, signal)])
      await this.#requireAgreement()
    })
    const { durationMs } = window.own
    return phaseOf(name, window, durationMs, (changes.length * durationMs) / CHANGES.ms)
  }

  /** In some libraries there is always one member that doubts another, so they need not agree at the same instant. */
  async #requireAgreement(): Promise<void> {
    const { cluster, signal } = this.#metered
    let unseen = cluster.running.flatMap((one) =>
      cluster.running.filter((other) => other !== one).map((other) => [one, other] as const),
    )
    const hasAgreed = (): boolean => {
      unseen = unseen.filter(([one, other]) => cluster.views.of(one, other)?.state !== 'alive')
      return unseen.length === 0
    }
    let waitedMs = 0
    while (waitedMs < CHANGES.agreementMsMax) {
      const before = unseen.length
      const limitMs = Math.min(this.#stallMs, CHANGES.agreementMsMax - waitedMs)
      if (await cluster.until(hasAgreed, limitMs, signal)) return
      signal.throwIfAborted()
      waitedMs += limitMs
      if (unseen.length > STALL.share * before) break
    }
    const detail = `its members did not all see each other after ${Math.round(waitedMs / 1000)} s`
    throw new WorkUndone('did not learn every peer', detail)
  }

  async #measure(
    name: CostPhaseName,
    leaving: readonly string[],
    perform: () => Promise<void>,
  ): Promise<Window> {
    const { measured, meterOf, probes, loopbackPackets, signal } = this.#metered
    const others = this.#copies(leaving)
    const meters = [measured, ...others].map(meterOf)
    const packetsBefore = await loopbackPackets?.()
    const stopProfiler = await this.#metered.profile(name)
    await Promise.all(meters.map((meter) => meter.begin()))
    const probesBefore = mean(others.map(probes))
    await perform()
    signal.throwIfAborted()
    const end = (meter: Meter): Promise<Reading> => meter.end()
    const [own, ...copies] = (await Promise.all(meters.map(end))) as [Reading, ...Reading[]]
    const copy = {
      totals: meanOf(copies.map(({ totals }) => totals)),
      durationMs: mean(copies.map(({ durationMs }) => durationMs)),
      probes: mean(others.map(probes)) - probesBefore,
    }
    const profile = await stopProfiler()
    if (loopbackPackets === undefined) {
      const rateOf = ({ packets, durationMs }: Reading): number => perSecond(packets, durationMs)
      return {
        own,
        copy,
        profile,
        packetsPerS: { own: rateOf(own), copy: mean(copies.map(rateOf)) },
      }
    }
    const packetsAfter = await loopbackPackets()
    if (!packetsBefore || !packetsAfter) return { own, copy, profile, packetsPerS: undefined }
    const rateOf = (member: string): number =>
      perSecond((packetsAfter.get(member) ?? 0) - (packetsBefore.get(member) ?? 0), copy.durationMs)
    return {
      own,
      copy,
      profile,
      packetsPerS: { own: rateOf(measured), copy: mean(others.map(rateOf)) },
    }
  }

  /** Starts the actions at even distances, and waits for all of them. */
  async #spread(actions: readonly (() => Promise<void>)[], durationMs: number): Promise<void> {
    const { signal } = this.#metered
    const outcomes = await Promise.allSettled(
      actions.map(async (action, index) => {
        await waitFor((index * durationMs) / actions.length, signal)
        if (!signal.aborted) await action()
      }),
    )
    signal.throwIfAborted()
    const failed = outcomes.find((outcome) => outcome.status === 'rejected')
    if (failed !== undefined) throw failed.reason
  }

  #copies(excluded: readonly string[]): string[] {
    const { cluster, measured } = this.#metered
    return cluster.running.filter((member) => member !== measured && !excluded.includes(member))
  }
}

/** The copies' totals are converted to a window of `durationMs`, so that one amount of work divides all of them. */
function phaseOf(
  name: CostPhaseName,
  { own, copy, packetsPerS, profile }: Window,
  durationMs: number,
  work: number,
): MeasuredPhase {
  const { instructions, syscalls } = own.totals
  const totals = {
    ...scaled(copy.totals, durationMs / copy.durationMs),
    ...(instructions !== undefined && { instructions }),
    ...(syscalls !== undefined && { syscalls }),
  }
  const activity = {
    ...(packetsPerS && { packets: packetsPerS.copy }),
    probes: perSecond(copy.probes, copy.durationMs),
  }
  return { name, work, totals, durationMs, activity, functions: own.functions, profile }
}

function perSecond(count: number, durationMs: number): number {
  return (1000 * count) / durationMs
}

function scaled(values: CostValues, factor: number): CostValues {
  return Object.fromEntries(Object.entries(values).map(([name, one]) => [name, one * factor]))
}

/** A measure that a member lacks is left out. */
function meanOf(all: readonly CostValues[]): CostValues {
  const entries = COST_MEASURES.flatMap((measure) => {
    const values = all.flatMap((one) => one[measure] ?? [])
    return values.length > 0 && values.length === all.length ? [[measure, mean(values)]] : []
  })
  return Object.fromEntries(entries)
}
