/**
 * The type, version and validation of `results/<capture id>/capture.json`: a tool's findings about one process.
 * Each kind of capture adds its own payload.
 */

import { z } from 'zod'
import { commit, environment } from './environment.ts'
import { fault } from './fault.ts'
import { finding } from './findings/finding.ts'
import { memberCrash } from './member-crash.ts'
import { memberExit } from './member-exit.ts'
import { memberViolation } from './member-violation.ts'
import { type Parsed, parseStored } from './parse-stored.ts'
import { peers } from './peers.ts'
import { perfStatReport } from './perf-stat-report.ts'
import { profileReport } from './profile-report.ts'
import { rttAssumption } from './round-trip.ts'
import { count } from './schemas.ts'
import { syscallReport } from './syscall-report.ts'
import { LOOPBACKS } from './traffic.ts'

const CAPTURE_SCHEMA_VERSION = 1

/** A value measured without and with the tool; null if unavailable. */
const pair = z.object({ control: z.number().nullable(), watched: z.number().nullable() })

/** Tool overhead, relative to a control period just before the capture, which may be shorter. */
const cost = z.object({
  durationS: pair,
  /** CPU use of the process, where 1 is one busy core. */
  cpuCores: pair,
  rttP50S: pair,
  rttSamples: pair,
  /** The source of the RTTs; null without RTTs. */
  rttSource: z.string().nullable(),
  /** What the RTTs assume, if they were inferred from the cluster's packets. */
  rttAssumptions: z.array(rttAssumption).optional(),
})

const common = z.object({
  schemaVersion: z.literal(CAPTURE_SCHEMA_VERSION),
  id: z.string().regex(/^[A-Za-z0-9][A-Za-z0-9._-]*$/),
  startedAt: z.iso.datetime(),
  /** Duration of the capture. */
  durationS: z.number().nonnegative(),
  outcome: z.enum(['complete', 'interrupted', 'target-ended']),
  tool: z.object({ name: z.string(), version: z.string(), options: z.array(z.string()) }),
  target: z.object({
    pid: count,
    address: z.string().nullable(),
    command: z.string(),
    startedByUs: z.boolean(),
    /** The cluster that was started for the capture, including the target. */
    cluster: z
      .object({
        nodes: count,
        /** The scripted peers, which `nodes` does not include. */
        peers: count.optional(),
        /** A number. Omitted if the subject has no such setting. */
        probeIntervalMs: z.number().positive().optional(),
        /** The implementation's name. Captures without it are of the built-in agent. */
        subject: z.string().optional(),
        version: z.string().optional(),
        /** The protocol settings that differ from the subject's defaults. */
        settings: z.record(z.string(), z.union([z.number(), z.boolean()])).optional(),
        /** The members' network, as in a run's record. Absent in older captures. */
        world: z.enum(['local', 'virtual-network']).exactOptional(),
        /** Present if `world` is `local`. */
        loopback: z.enum(LOOPBACKS).exactOptional(),
      })
      .optional(),
  }),
  commit,
  environment,
  cost: cost.nullable(),
  /** With --updates: the requested rate and size, and the number published in the cluster during `durationS`. */
  updates: z.object({ rate: z.number(), bytes: count, published: count }).exactOptional(),
  /** With --scenario, --loss or --delay. Options without a limit are omitted. */
  scenario: z
    .object({ name: z.string(), options: z.record(z.string(), z.number()), seed: count })
    .exactOptional(),
  /** The injected faults, timed from the start of the capture. Present with `scenario`. */
  faults: z.array(fault).exactOptional(),
  /** With --peers. Their faults are counted in its `changes`, and are not in `faults`. */
  peers: peers.exactOptional(),
  /** The started members that exited unexpectedly, earliest first. Absent if there were none. */
  exits: z.array(memberExit).exactOptional(),
  /** As in a run's record, with times since the cluster started. Absent if there were none. */
  crashes: z.array(memberCrash).exactOptional(),
  violations: z.array(memberViolation).exactOptional(),
  /** Names of raw data in `traces/<capture id>/`. */
  files: z.array(z.string()),
  warnings: z.array(finding),
})

const captureRecord = z.discriminatedUnion('kind', [
  common.extend({ kind: z.literal('syscalls'), syscalls: syscallReport }),
  common.extend({ kind: z.literal('perf-stat'), perfStat: perfStatReport }),
  common.extend({ kind: z.literal('flamegraph'), profile: profileReport }),
  common.extend({
    kind: z.literal('clinic'),
    /** The result of clinic doctor. `page` names its report, which is also listed in `files`. */
    clinic: z.object({
      view: z.string(),
      page: z.string(),
      /** The issue category that clinic doctor chose, and the metrics that it flagged. */
      conclusion: z.object({ category: z.string(), flagged: z.array(z.string()) }).optional(),
    }),
  }),
])

export type CaptureRecord = z.infer<typeof captureRecord>
export type CaptureKind = CaptureRecord['kind']
export type CaptureOf<Kind extends CaptureKind> = Extract<CaptureRecord, { kind: Kind }>
export type ClinicConclusion = NonNullable<CaptureOf<'clinic'>['clinic']['conclusion']>
export type CaptureCost = z.infer<typeof cost>

/** Parses `capture.json`. Invalid input and unsupported versions are reported in the result, not thrown. */
export function parseCaptureRecord(text: string): Parsed<{ record: CaptureRecord }> {
  const stored = parseStored(text, captureRecord, CAPTURE_SCHEMA_VERSION)
  return stored.ok ? { ok: true, record: stored.value } : stored
}
