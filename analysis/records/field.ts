/** `field.json`: the design of a field comparison and the values of each run. Reports need nothing else. */
import { z } from 'zod'
import { invalidRuns } from './cpu-delay.ts'
import { environment } from './environment.ts'
import { parseStored, type Stored } from './parse-stored.ts'

/** Version 1 had one cluster size and one kind of crash. Its files are read as they are, but cannot be resumed. */
export const FIELD_VERSION = 2

const amount = z.number().nonnegative()
const count = amount.int()

const design = z.object({
  /** The first cluster size, at which settings are tuned and costs are measured. */
  nodes: count,
  /** The full detection time that tuning aims at. */
  targetS: amount,
  /** The longest wait for a detection, a recovery or a join. */
  timeoutS: amount,
  /** The quiet time before a phase. */
  settleS: amount,
  /** Per run and kind of failure. */
  crashes: count,
  /** The shortest partition; 0 for none. */
  partitionS: amount,
  /** How much longer a partition may last. In version 1, `partitionS`. */
  healSpreadS: amount.optional(),
  /** The length of the traffic, slow-member and loss phases. */
  phaseS: amount,
  slowMembers: count,
  lateS: amount,
  loss: amount,
  /** The packet loss under which detection is timed. */
  detectionLoss: amount.optional(),
  pauseS: amount.optional(),
  cpuWindowS: amount,
  joins: count,
})

const configuration = z.object({
  settings: z.record(z.string(), z.union([z.number(), z.boolean()])),
  predictedS: z.tuple([amount, amount]).nullable(),
})

const entry = z.object({
  /** Unique within the comparison. */
  name: z.string(),
  version: z.string().nullable(),
  /** A hash of the command or adapter file, where the name and version do not identify the program. */
  fingerprint: z.string().nullable(),
  isOurs: z.boolean(),
  warmupS: amount,
  notes: z.array(z.string()),
  /** Reasons, by conformance case. */
  notGuaranteed: z.record(z.string(), z.string()),
  /** The `Causes` in a built-in implementation's adapter. They are looked up again when the file is read. */
  causes: z.record(z.string(), z.string()).optional(),
  defaults: configuration,
  /**
   * `on-target`: the defaults already meet the target. `untunable`: no setting is known to reach it. `preset`: a preset
   * was asked for by name, and is left as it is.
   */
  tuned: z.union([configuration, z.enum(['on-target', 'untunable', 'preset'])]),
})

/** Null means that the wait timed out. */
const samples = z.array(amount.nullable())
const rate = z.object({ events: count.max(1_000_000), hours: amount })

const values = z
  .object({
    detectionS: samples,
    silentDetectionS: samples,
    hungDetectionS: samples,
    lossDetectionS: samples,
    recoveryS: samples,
    joinS: samples,
    bytesPerS: samples,
    packetsPerS: samples,
    cpuCores: samples,
    rssBytes: samples,
    lossDeadShare: samples,
    lossDeaths: rate,
    slowDeaths: rate,
    oneWayDeaths: rate,
    pauseDeaths: rate,
    /** For each pause, how many peers removed the paused member. */
    pauseRemovals: samples,
  })
  .partial()

const run = z.object({
  name: z.string(),
  variant: z.enum(['defaults', 'tuned']),
  kind: z.enum(['cost', 'join', 'failures', 'accuracy', 'outages']),
  /** The cluster size. In version 1, that of the design. */
  nodes: count.optional(),
  /** Counts from 1. */
  round: count,
  values,
  /** Why some or all values are missing. */
  problem: z.string().optional(),
})

const field = z.object({
  schemaVersion: z.literal([1, FIELD_VERSION]),
  startedAt: z.iso.datetime(),
  machine: environment.pick({
    cpuModel: true,
    cores: true,
    kernel: true,
    node: true,
    swimbench: true,
  }),
  design,
  plannedRuns: count,
  /** Set while the comparison is incomplete: the last round in which all runs have finished, not counting cost runs. */
  wholeRounds: count.optional(),
  invalidRuns: invalidRuns.optional(),
  entries: z.array(entry),
  unavailable: z.array(z.object({ name: z.string(), reason: z.string() })),
  runs: z.array(run),
})

export type Field = z.infer<typeof field>
export type Design = z.infer<typeof design>
export type Entry = z.infer<typeof entry>
export type FieldRun = z.infer<typeof run>
export type Values = z.infer<typeof values>
export type Variant = FieldRun['variant']
export type RunKind = FieldRun['kind']

export function parseField(text: string): Stored<Field> {
  const stored = parseStored(text, field, FIELD_VERSION, { 1: field })
  if (!stored.ok) return stored
  const names = new Set(stored.value.entries.map(({ name }) => name))
  const orphan = stored.value.runs.find(({ name }) => !names.has(name))
  if (orphan === undefined) return stored
  return { ok: false, problem: `runs: no entry is named ${JSON.stringify(orphan.name)}` }
}

/** JSON with one line per implementation and run. */
export function fieldJson(data: Field): string {
  const lines = Object.entries(data).map(([key, value]) => {
    if (!Array.isArray(value) || value.length === 0) return `"${key}": ${JSON.stringify(value)}`
    return `"${key}": [\n${value.map((item) => JSON.stringify(item)).join(',\n')}\n]`
  })
  return `{\n${lines.join(',\n')}\n}\n`
}
