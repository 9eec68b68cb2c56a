/** What one side of a measurement ran, as seen after its build. */
import { z } from 'zod'

const executedFile = z.object({
  /** Relative to the side's checkout, or absolute if it is outside. */
  path: z.string(),
  digest: z.string(),
  /**
   * `source`: committed, and run or read as it is. `prebuilt`: a binary or bundle that the build did not
   * compile. `built`: written by this side's build, anywhere. `outside`: no part of the commit.
   */
  origin: z.enum(['source', 'prebuilt', 'built', 'outside']),
  /** It is code of the commit that runs in the member, and not a launcher or a setting. */
  isCode: z.literal(true).optional(),
  /** For a binary or bundle: the id of the committed file at this path, even if the build replaced it. */
  blob: z.string().optional(),
  /** For an outside file: the digest of the checkout's own version, which was not used. */
  unused: z.string().optional(),
})

export const executed = z.object({
  /** Libraries of the system and of interpreters are not listed. */
  files: z.array(executedFile).readonly(),
  /** A digest of a member's arguments, environment and generated files. Absent without a user's adapter. */
  launch: z.string().optional(),
  /** A digest of the user's adapter file. */
  adapter: z.string().optional(),
  /** A digest of the commit's source code, without tests, documentation and data. Absent if the side is not a commit. */
  code: z.string().optional(),
  /** The same for the code in compiled languages alone. */
  compiled: z.string().optional(),
  /** A digest of its other files that a member may read. This field and those below are absent before version 0.10.0. */
  data: z.string().optional(),
  /** The same for those of them that its code refers to. */
  referenced: z.string().optional(),
  /** For our agent and built-in libraries: the commit's default settings by their flags, as they would be typed. */
  defaults: z.record(z.string(), z.string()).optional(),
  /** The keys of `defaults` that the measurement replaces. */
  overridden: z.array(z.string()).readonly().optional(),
  /** For a built-in library: a digest of each build setting of the commit that the member's build does not use. */
  unbuilt: z.record(z.string(), z.string()).optional(),
  /** A digest of each file that the commit lacks and got from the working tree, such as a member script or a lock file. */
  supplied: z.record(z.string(), z.string()).optional(),
  /** For a candidate: the variables that the last `run` had otherwise, and the derived build if that gave another program than it measured. */
  unlikeRun: z
    .object({
      variables: z.array(z.string()).readonly(),
      /** A changed source file names one of them. */
      isNamedInChange: z.boolean().optional(),
      build: z.string().optional(),
      /** The author's ignored files that the code names, and that a side lacks. */
      lacking: z.array(z.string()).readonly().optional(),
    })
    .optional(),
  /** For a candidate: changed files that the program does not use, and `older` code outside git that both sides have. Absent up to version 0.16.0. */
  unused: z
    .object({
      files: z.array(z.string()).readonly(),
      older: z.string(),
      isWholeChange: z.boolean(),
    })
    .optional(),
  /** For a candidate without `unused`: changed source files that the member neither compiles in nor loads. Absent up to version 0.16.0. */
  unrun: z.array(z.string()).readonly().optional(),
})

export type Executed = z.infer<typeof executed>
export type ExecutedFile = z.infer<typeof executedFile>

/** Files in a programming language. Shell scripts are left out, because they usually only start the program. */
export const CODE_FILE =
  /\.(?:[ch](?:c|h|pp|xx)?|go|rs|zig|java|kt|scala|clj|cs|swift|ml|hs|nim|erl|exs?|py|rb|p[lm]|php|lua|[cm]?[jt]s)$/
/** Those of them that no member reads, because they are compiled. */
export const COMPILED = /\.(?:[ch](?:c|h|pp|xx)?|go|rs|zig|java|kt|scala|cs|swift|ml|hs|nim)$/
