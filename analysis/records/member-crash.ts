/** What a member's runtime printed about a crash: a panic, an uncaught exception, an abort or a sanitizer's finding. */
import { z } from 'zod'

export const stackFrame = z.object({
  /** Without type arguments and closure suffixes. Absent if the function is anonymous or has no symbol. */
  function: z.string().exactOptional(),
  /** The path as the runtime printed it. */
  file: z.string().exactOptional(),
  line: z.number().int().nonnegative().exactOptional(),
  /** Set if the frame is in a package that the subject depends on. */
  isDependency: z.literal(true).exactOptional(),
})

export type StackFrame = z.infer<typeof stackFrame>

export const crashReport = z.object({
  /** `c` includes C++ and the sanitizers. */
  runtime: z.enum(['go', 'rust', 'c', 'jvm', 'python', 'node']),
  /** False for an exception that the program caught and logged before it exited. */
  isFatal: z.boolean(),
  /** Its first line. Secrets are masked. */
  message: z.string(),
  /** The message of the first exception in a chain. `frames` are then that exception's. */
  cause: z.string().exactOptional(),
  /** The innermost frames, without those of the runtime and its standard library. */
  frames: z.array(stackFrame),
  /** The frames of the other access in a data race. */
  otherFrames: z.array(stackFrame).exactOptional(),
})

export type CrashReport = z.infer<typeof crashReport>

/** A fatal report that did not end its process. It may have ended a thread, or a sanitizer let the program continue. */
export const memberCrash = z.object({
  /** The same in every run and commit. */
  signature: z.string(),
  /** `members`, `atS`, `report` and `lines` are those of the first occurrence. */
  members: z.array(z.string()),
  atS: z.number(),
  count: z.number().int().nonnegative(),
  report: crashReport,
  /** The report's message and innermost frames, as they were printed. */
  lines: z.array(z.string()),
  /** Set if every occurrence came after its process had been told to leave or stop. */
  isOnStop: z.literal(true).exactOptional(),
  /** Only in files of 0.7.0 to 0.15.0: its signatures in earlier releases. */
  formerSignatures: z.array(z.string()).exactOptional(),
})

export type MemberCrash = z.infer<typeof memberCrash>
