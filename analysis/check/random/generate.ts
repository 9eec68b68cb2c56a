/**
 * Draws a schedule. Each run uses a random subset of the faults, features and API calls, because one ingredient can
 * mask another (Groce and others, "Swarm Testing", 2012).
 */
import type { FaultAmount } from '../../records/fault-kinds.ts'
import {
  endMsOf,
  faultOf,
  isAmong,
  LOADS,
  MEMBERS,
  type Schedule,
  type Step,
  type StepKind,
} from './schedule.ts'

type Features = Schedule['features']

/** What the subject and its backend allow. */
export type Repertoire = {
  readonly kinds: readonly StepKind[]
  readonly features: Readonly<Record<string, readonly (Features[string] | null)[]>>
  readonly filtersBySize: boolean
  /** There is also a build without run-time checks. It is faster, and no known assertion ends its runs. */
  readonly hasUncheckedBuild?: boolean
  /** Roughly the time in which a silent member is declared dead. Faults last from far less to several times that. */
  readonly paceMs: number
  updateBytesMax(features: Features): number
}

/** The share of runs that have each of these. Runs with one of the first two are judged less, so they are a minority. */
const SHARES = {
  damage: 0.3,
  misconfiguration: 0.05,
  steady: 0.6,
  burst: 0.35,
  departure: 0.2,
  afterDeparture: 0.8,
  unchecked: 0.6,
}
/** Encryption rejects damaged packets before they are parsed, so such runs keep this share of the defaults. */
const DEFAULTS_UNDER_DAMAGE = 0.7
export const PACE_MS_MIN = 1000
const BURST_MAX = { updates: 500, calls: 300 }
const BURST_BYTES_MAX = 1_000_000
const INTENSE_MAX = { calls: 900, steps: 48 }

class Dice {
  readonly random: () => number

  constructor(random: () => number) {
    this.random = random
  }

  chance(share: number): boolean {
    return this.random() < share
  }

  below(limit: number): number {
    return Math.floor(this.random() * limit)
  }

  one<T>(items: readonly T[]): T {
    return items[this.below(items.length)] as T
  }

  /** Uniform in the logarithm, so that every order of magnitude is tried. It has two significant digits. */
  scale(min: number, max: number): number {
    return Math.min(max, Number((min * (max / min) ** this.random()).toPrecision(2)))
  }
}

type Draft = {
  readonly dice: Dice
  readonly repertoire: Repertoire
  readonly all: readonly number[]
  /** Faults begin within this time. */
  readonly spanMs: number
}

export function drawSchedule(repertoire: Repertoire, random: () => number): Schedule {
  const dice = new Dice(random)
  const members = MEMBERS.min + Math.floor((MEMBERS.max - MEMBERS.min + 1) * random() ** 1.4)
  const isDamaged = repertoire.kinds.includes('damage') && dice.chance(SHARES.damage)
  const features = Object.fromEntries(
    Object.entries(repertoire.features).flatMap(([name, values]) => {
      const isDefault = isDamaged && values.includes(null) && dice.chance(DEFAULTS_UNDER_DAMAGE)
      const value = isDefault ? null : dice.one(values)
      return value === null ? [] : [[name, value]]
    }),
  )
  const all = Array.from({ length: members }, (_, index) => index + 1)
  // Many bugs need no member to be declared dead, so a slow subject gets short schedules too.
  const paceMs = dice.scale(PACE_MS_MIN, repertoire.paceMs)
  const draft = {
    dice,
    repertoire: { ...repertoire, paceMs },
    all,
    spanMs: dice.scale(2, 5) * paceMs,
  }
  const faults = [
    ...drawDeparture(draft),
    ...drawFaults(draft),
    ...(isDamaged ? [drawDamage(draft)] : []),
  ]
  const loads = drawLoads(draft, repertoire.updateBytesMax(features))
  const steps = [...faults, ...loads, ...drawCallsAfterDeparture(draft, faults)]
    .map((step) => ({ ...step, atMs: Math.round(step.atMs), forMs: Math.round(step.forMs) }))
    .sort((one, other) => one.atMs - other.atMs)
  const seed = dice.below(2 ** 32)
  const unchecked = repertoire.hasUncheckedBuild && dice.chance(SHARES.unchecked)
  return { schemaVersion: 1, seed, members, features, ...(unchecked && { unchecked }), steps }
}

/** A denser form of a schedule whose failure seldom repeats: more calls on all members, and some faults twice. */
export function intensified(schedule: Schedule, random: () => number): Schedule {
  const dice = new Dice(random)
  const members = Array.from({ length: schedule.members }, (_, index) => index + 1)
  const endMs = endMsOf(schedule)
  const steps = schedule.steps.flatMap((step) => {
    const { kind, amount = 0, atMs, forMs } = step
    if (kind === 'calls') {
      // A list fixes the calls and their members.
      const { list: _, ...drawn } = step
      const more = Math.min(INTENSE_MAX.calls, 3 * amount)
      return { ...drawn, members, forMs: endMs - atMs, amount: more }
    }
    const isRepeated =
      kind !== 'updates' && 2 * schedule.steps.length <= INTENSE_MAX.steps && dice.chance(0.5)
    return isRepeated ? [step, { ...step, atMs: dice.below(endMs - forMs) }] : step
  })
  return { ...schedule, steps: steps.sort((one, other) => one.atMs - other.atMs) }
}

function drawFaults(draft: Draft): Step[] {
  const { dice, repertoire, all, spanMs } = draft
  const share = dice.one([0.15, 0.3, 0.6])
  const isMisconfigured = dice.chance(SHARES.misconfiguration)
  const kinds = repertoire.kinds.filter((kind) => {
    if (kind === 'damage' || isAmong(LOADS, kind)) return false
    if (faultOf(kind)?.setting) return isMisconfigured && dice.chance(0.5)
    // There are many kinds of link fault, and few that stop a member.
    return dice.chance(kind === 'crash' || kind === 'leave' ? 0.6 : share)
  })
  const faults: Step[] = []
  const count = kinds.length === 0 ? 0 : 1 + dice.below(2 * all.length + 2)
  while (faults.length < count) {
    // Half of the faults strike a member that is already in trouble.
    const earlier = faults.length > 0 && dice.chance(0.5) ? dice.one(faults) : undefined
    const atMs = earlier ? earlier.atMs + dice.random() * earlier.forMs : dice.random() * spanMs
    const members = [dice.one(earlier?.members ?? all)]
    const forMs = dice.scale(0.1, 4) * repertoire.paceMs
    faults.push(withDetails({ kind: dice.one(kinds), atMs: atMs % spanMs, forMs, members }, draft))
  }
  return faults
}

/** Scaling down is routine in production, but the other faults seldom leave a member gone and two others running. */
function drawDeparture({ dice, repertoire, all, spanMs }: Draft): Step[] {
  const isPossible = repertoire.kinds.includes('leave') && all.length > MEMBERS.min
  if (!isPossible || !dice.chance(SHARES.departure)) return []
  return [{ kind: 'leave', atMs: (dice.random() * spanMs) / 2, forMs: 0, members: [dice.one(all)] }]
}

function drawDamage({ dice, all, spanMs }: Draft): Step {
  const protocol = dice.one([undefined, undefined, 'udp', 'tcp'] as const)
  // Streams are much rarer than datagrams.
  const amount = dice.scale(protocol === 'tcp' ? 0.5 : 0.15, 0.8)
  const damage = { atMs: 0, forMs: 1.5 * spanMs, members: all, amount }
  return { kind: 'damage', ...damage, ...(protocol && { protocol }) }
}

function withDetails(step: Step, { dice, repertoire, all }: Draft): Step {
  const { kind, members } = step
  const { paceMs, filtersBySize } = repertoire
  if (kind === 'crash' || kind === 'leave') {
    const returns = dice.one([undefined, 'restart', 'restart', 'move', 'replace'] as const)
    return { ...step, ...(returns && { returns }) }
  }
  const fault = faultOf(kind)
  const amount = fault?.amount && drawAmount(fault.amount, dice, paceMs)
  const sized = { ...step, ...(amount !== undefined && { amount }) }
  if (fault?.target !== 'link') return sized
  const group = all.filter((one) => members.includes(one) || dice.chance(0.15))
  const others = all.filter((one) => !group.includes(one))
  return {
    ...sized,
    members: others.length > 0 ? group : members,
    ...(others.length > 1 && dice.chance(0.25) && { peers: [dice.one(others)] }),
    ...(dice.chance(0.35) && { direction: dice.one(['in', 'out'] as const) }),
    ...(dice.chance(0.2) && { protocol: dice.one(['udp', 'udp', 'tcp'] as const) }),
    ...(filtersBySize && dice.chance(0.1) && { largerThanBytes: dice.scale(100, 1400) }),
  }
}

function drawAmount({ unit, drawn }: FaultAmount, dice: Dice, paceMs: number): number {
  const amount = dice.scale(...drawn)
  return unit === 'milliseconds' ? Math.round(amount * paceMs) : amount
}

function drawLoads({ dice, repertoire, all, spanMs }: Draft, bytesMax: number): Step[] {
  const kinds = LOADS.filter((kind) => repertoire.kinds.includes(kind))
  return kinds.flatMap((kind) => {
    const load = (atMs: number, forMs: number, members: readonly number[], count: number): Step => {
      const step = { kind, atMs, forMs, members, amount: Math.ceil(count) }
      if (kind === 'calls') {
        const calls = Array.from({ length: dice.one([1, 2, 4, 8, 32]) }, () => dice.below(256))
        return { ...step, calls, seed: dice.below(2 ** 32) }
      }
      const bytes = Math.max(
        16,
        dice.chance(0.15) ? bytesMax : Math.floor(dice.scale(16, bytesMax)),
      )
      return { ...step, bytes, amount: Math.min(step.amount, Math.ceil(BURST_BYTES_MAX / bytes)) }
    }
    const steadyMs = 1.5 * spanMs
    const steps = dice.chance(SHARES.steady)
      ? [load(0, steadyMs, all, (dice.scale(2, 50) * steadyMs) / 1000)]
      : []
    while (steps.length < 4 && dice.chance(SHARES.burst)) {
      const count = dice.scale(20, BURST_MAX[kind])
      steps.push(load(dice.random() * spanMs, dice.scale(10, 1000), [dice.one(all)], count))
    }
    return steps
  })
}

/**
 * Calls about a member that is gone reach states that no others do, and independent times seldom produce them. So the
 * members that stay often make calls of every kind while members go for good, and until that has become known.
 */
function drawCallsAfterDeparture(draft: Draft, faults: readonly Step[]): Step[] {
  const { dice, repertoire, all } = draft
  const departures = faults.filter(
    ({ kind, returns = 'replace' }) =>
      (kind === 'leave' || kind === 'crash') && returns === 'replace',
  )
  if (departures.length === 0 || !repertoire.kinds.includes('calls')) return []
  if (!dice.chance(SHARES.afterDeparture)) return []
  const members = all.filter((one) => departures.every((step) => !step.members.includes(one)))
  if (members.length === 0) return []
  const times = departures.map(({ atMs }) => atMs)
  const atMs = Math.min(...times) + dice.scale(0.1, 0.5) * repertoire.paceMs
  const amount = Math.ceil(dice.scale(40, BURST_MAX.calls))
  const forMs = Math.max(...times) + dice.scale(1.5, 3) * repertoire.paceMs - atMs
  return [{ kind: 'calls', atMs, forMs, members, amount, seed: dice.below(2 ** 32) }]
}
