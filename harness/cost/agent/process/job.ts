/** What the harness asks of the member's process, and what that prints as JSON. */
import type { Profiler } from 'node:inspector'
import type { ProtocolConfig } from '../../../../agent/protocol/config.ts'
import type { CostPhaseName } from '../../../../analysis/records/cost.ts'

export type Setup = {
  /** A tree whose `dist/` has a build of the agent. */
  readonly build: string
  readonly protocol: ProtocolConfig
  /** The number of peers. */
  readonly members: number
  readonly seed: number
}

/** One input of the member. All kinds have every field, so that V8 gives them one shape. */
export type Step<Bytes = Uint8Array> = {
  /** `fast-datagram` arrives as through the Linux transport, which offers an early ack first. */
  readonly kind:
    | 'start'
    | 'wake'
    | 'datagram'
    | 'fast-datagram'
    | 'sync-request'
    | 'sync-answer'
    | 'sync-failure'
    | 'set-metadata'
  readonly atMs: number
  /** The address of the sender or the seed, or the metadata. */
  readonly text: string
  /** The sender's IPv4 address as a number, for `fast-datagram`. */
  readonly host: number
  readonly bytes: Bytes
}

export type RecordedPhase<Bytes = Uint8Array> = {
  readonly name: CostPhaseName
  readonly work: number
  /** The part of the phase that was recorded. It is below 1 if the time ran out. */
  readonly share: number
  readonly sentBytes: number
  readonly steps: readonly Step<Bytes>[]
}

/** The member's inputs, with their bytes in base64. */
export type Recording = readonly RecordedPhase<string>[]

export type CountedPhase = { readonly sentBytes: number; readonly allocatedBytes: number }

export type WeighedPhase = {
  readonly sentBytes: number
  /** After the phase, above the level before the member was created. */
  readonly liveBytes: number
}

export type Sampled = {
  /** V8's `.cpuprofile`. The samples of the phase are those below `PROFILED_FUNCTION`. */
  readonly cpuProfile: string
  /** The CPU time of one whole pass through the phase. */
  readonly passS: number
}

/** The coverage of the agent's files. */
export type Covered = Readonly<Record<'atStartUp' | 'inPhases', readonly Profiler.ScriptCoverage[]>>

/** What to record. With `marks`, the one phase follows `join`, and is recorded as one part for each mark of a soak. */
export type Script = {
  readonly phases: readonly CostPhaseName[]
  readonly marks?: readonly number[]
}

export type Job = Setup &
  (
    | (Script & { readonly kind: 'record'; readonly cpuSMax: number })
    | { readonly kind: 'time'; readonly recordingPath: string }
    | { readonly kind: 'weigh'; readonly recordingPath: string }
    | { readonly kind: 'count'; readonly recordingPath: string }
    | { readonly kind: 'cover'; readonly recordingPath: string }
    | { readonly kind: 'profile'; readonly cpuSMax: number; readonly phase: CostPhaseName }
    | {
        readonly kind: 'profile-memory'
        readonly recordingPath: string
        /** The index of the first recorded phase that is sampled. */
        readonly firstSampled: number
        /** What the member holds in the end, instead of all that it allocates. */
        readonly isLive: boolean
      }
  )

export type Results = {
  readonly record: Recording
  /** The CPU seconds of one pass. */
  readonly time: number
  readonly weigh: readonly WeighedPhase[]
  readonly count: readonly CountedPhase[]
  readonly cover: Covered
  readonly profile: Sampled
  /** V8's `.heapprofile`. */
  readonly 'profile-memory': object
}

export type Outcome<Result> =
  | { readonly kind: 'done'; readonly result: Result }
  | { readonly kind: 'undone'; readonly symptom: string; readonly detail: string }
  | { readonly kind: 'failed'; readonly reason: string }

/** The C function behind `os.getPriority`, which nothing else calls. Callgrind writes a dump at each call. */
export const BOUNDARY_FUNCTION = 'uv_os_getpriority'
/** `count` prints this line after its warm-up, and waits for the end of stdin. */
export const WARM_LINE = 'warm'
export const PROFILED_FUNCTION = 'profiledPass'
