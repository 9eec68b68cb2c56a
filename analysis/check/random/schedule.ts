/** The format of a schedule: the set-up and the steps of one run of the random case. `--schedule` reads it. */

import { z } from 'zod'
import { FAULT_KINDS, FAULTS, type FaultKindWith } from '../../records/fault-kinds.ts'
import { parseStored, type Stored } from '../../records/parse-stored.ts'

export const MEMBERS = { min: 2, max: 7 }

export const LOADS = ['updates', 'calls'] as const
/** The number of updates or calls in one step. */
const LOAD_AMOUNTS = [1, 100_000] as const

/** The faults that can be steps. */
export type StepFault = FaultKindWith<{ wording: unknown }>
export type StepKind = StepFault | (typeof LOADS)[number]
export const STEP_KINDS: readonly StepKind[] = [
  ...FAULT_KINDS.filter((kind): kind is StepFault => FAULTS[kind].wording !== undefined),
  ...LOADS,
]

const time = z.number().min(0).max(3_600_000)
const seed = z.int().min(0).max(0xffff_ffff)
/** Members are numbered from 1. A number follows its member through restarts. */
const numbers = z.array(z.int().min(1)).min(1).max(MEMBERS.max).readonly()

const step = z
  .strictObject({
    kind: z.enum(STEP_KINDS),
    atMs: time,
    forMs: time,
    /** A process fault affects the first. A new member joins through them. */
    members: numbers,
    /** A link fault applies to all peers, both directions, both protocols and all sizes, unless these narrow it. */
    peers: numbers.exactOptional(),
    direction: z.enum(['in', 'out']).exactOptional(),
    protocol: z.enum(['udp', 'tcp']).exactOptional(),
    largerThanBytes: z.int().min(0).max(65_535).exactOptional(),
    /** A share of packets, milliseconds of delay, bytes per second, or a number of updates or calls. */
    amount: z.number().exactOptional(),
    /** How a member that has crashed or left comes back. By default it does not. */
    returns: z.enum(['restart', 'move', 'replace']).exactOptional(),
    /** The size of each update. */
    bytes: z.int().min(16).max(65_536).exactOptional(),
    /** The low bytes of the calls' seeds, which choose the call; and the seed of the other bytes. */
    calls: z.array(z.int().min(0).max(255)).min(1).max(256).readonly().exactOptional(),
    seed: seed.exactOptional(),
    /** Of `calls`: exactly these calls are made, in this order, instead of those that `calls` and `seed` draw. */
    list: z
      .array(z.strictObject({ member: z.int().min(1), seed }))
      .min(1)
      .max(LOAD_AMOUNTS[1])
      .readonly()
      .exactOptional(),
    /** Of `calls`: the names of the calls, for the reader. They have no effect on a run. */
    names: z.array(z.string()).max(256).readonly().exactOptional(),
    /** Of `damage`: only these mutations are applied, which came just before a crash. By default each packet draws a new one. */
    mutations: z
      .array(z.strictObject({ protocol: z.enum(['udp', 'tcp']), seed }))
      .min(1)
      .max(64)
      .readonly()
      .exactOptional(),
  })
  .refine(
    ({ kind, returns }) => !returns || kind === 'crash' || kind === 'leave',
    'returns applies only to crash and leave',
  )
  .refine(
    ({ members, peers }) => !peers || new Set([...members, ...peers]).size > 1,
    'a member has no link to itself',
  )
  .refine(
    ({ kind, mutations }) => !mutations || kind === 'damage',
    'mutations apply only to damage',
  )
  .refine(({ kind, list }) => !list || kind === 'calls', 'list applies only to calls')
  .refine(
    ({ list, amount }) => !list || list.length === amount,
    'amount must be the length of list',
  )
  .refine(
    ({ list = [], members }) => list.every(({ member }) => members.includes(member)),
    "each call in list must name one of the step's members",
  )
  .superRefine(({ kind, amount = Number.NaN }, context) => {
    const [min, max] = isAmong(LOADS, kind) ? LOAD_AMOUNTS : (FAULTS[kind].amount?.range ?? [])
    if (min === undefined || max === undefined || (min <= amount && amount <= max)) return
    const message = `${kind} needs an amount from ${min} to ${max}`
    context.addIssue({ code: 'custom', path: ['amount'], message })
  })

export const schedule = z
  .strictObject({
    schemaVersion: z.literal(1, 'this swimbench reads version 1'),
    /** The failure or error that it has caused, and in how many runs. */
    signature: z.string().exactOptional(),
    repeats: z
      .object({ runs: z.int().min(0), failed: z.int().min(0) })
      .refine(({ runs, failed }) => failed <= runs, 'failed cannot exceed runs')
      .exactOptional(),
    /** The seed of the first run. */
    seed,
    members: z.int().min(MEMBERS.min).max(MEMBERS.max),
    features: z.record(z.string(), z.union([z.number(), z.boolean(), z.string()])),
    /** The members are built without the language's run-time checks. */
    unchecked: z.boolean().exactOptional(),
    steps: z.array(step).max(200).readonly(),
  })
  .superRefine(({ members, steps }, context) => {
    const index = steps.findIndex((one) => Math.max(...one.members, ...(one.peers ?? [])) > members)
    const message = `it names a member above ${members}`
    if (index >= 0) context.addIssue({ code: 'custom', path: ['steps', index], message })
  })

export type Step = Readonly<z.infer<typeof step>>
export type Schedule = Readonly<z.infer<typeof schedule>>

export function parseSchedule(text: string): Stored<Schedule> {
  return parseStored(text, schedule)
}

/** The schedule for another run. The seed keeps its low byte, which chooses the kind of damage to packets. */
export function reseeded(original: Schedule, offset: number): Schedule {
  return { ...original, seed: (original.seed + 256 * offset) % 2 ** 32 }
}

export function endMsOf({ steps }: Schedule): number {
  return Math.max(0, ...steps.map(({ atMs, forMs }) => atMs + forMs))
}

export function isAmong<Kind extends string>(kinds: readonly Kind[], kind: string): kind is Kind {
  return (kinds as readonly string[]).includes(kind)
}

/** The row of a step's kind in the table of faults. Undefined for a load. */
export function faultOf(kind: StepKind): (typeof FAULTS)[StepFault] | undefined {
  return isAmong(LOADS, kind) ? undefined : FAULTS[kind]
}

/** Whether members may be told falsehoods. Their views, errors and API contracts then prove nothing. */
export function misleads({ steps }: Schedule): boolean {
  return steps.some(({ kind }) => faultOf(kind)?.misleads)
}
