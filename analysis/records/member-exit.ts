/** An exit of a member's process that was a crash, or that neither the scenario nor the harness requested. */
import { z } from 'zod'
import { crashReport } from './member-crash.ts'

const memoryStop = z.object({
  /** Whether this process's growth caused the shortage. If not, the exit does not count against the subject. */
  isCulprit: z.boolean(),
  /** The anonymous, shared and swapped memory of its process tree. */
  bytes: z.number(),
  growthBytesPerS: z.number(),
  /** The same for the members of all clusters that the command was running on that machine. */
  allMembersBytes: z.number(),
  /** What was short of memory, in words. */
  limit: z.string(),
  limitBytes: z.number(),
  availableBytes: z.number(),
})

export type MemoryStop = z.infer<typeof memoryStop>

export const memberExit = z.object({
  /** The addresses of the members that the process hosted. */
  members: z.array(z.string()),
  code: z.number().int().nullable(),
  signal: z.string().nullable(),
  /** Time since the process started; null in records that did not store it. */
  afterS: z.number().nullable(),
  /** The start of its crash report, or else the end of its output. Secrets are masked. */
  lastLines: z.array(z.string()),
  /** The report with which it ended. Absent if there was none, and in records before version 0.7.0. */
  report: crashReport.exactOptional(),
  /** Only in files of 0.7.0 to 0.15.0: its signatures in earlier releases. */
  formerSignatures: z.array(z.string()).exactOptional(),
  /** Set if the process crashed after being told to leave or stop. The run's timings remain valid. */
  isOnStop: z.literal(true).exactOptional(),
  /** Set if the process was killed for lack of memory. */
  memory: memoryStop.exactOptional(),
})

export type MemberExit = z.infer<typeof memberExit>
