/** A language's compiler and package manager. */
import type { Machine } from '../../machine/doctor/doctor-check.ts'

export interface Toolchain {
  readonly name: string
  /** A build runs code of the library, such as `build.rs`, so that of a commit is confined. */
  readonly runsSource?: true
  /** The run-time checks of a checked build, if the toolchain has any. */
  readonly checks?: {
    readonly name: string
    /** Simulators are built without them. */
    readonly isForProcessesOnly?: boolean
    /** Says why they are unavailable, if they are. */
    problem?(machine: Machine): Promise<string | undefined>
  }
  /** Whether members also need the toolchain to run, as with an interpreter. */
  readonly isRuntime?: boolean
  /** Source files in this folder that all members in this language use. They are copied next to a library's `files`. */
  readonly sharedFiles?: readonly string[]
  /** The folders with which a checkout replaces its dependencies. They may be outside it, and are part of the cache key. */
  replacements?(checkout: string): readonly string[]
  /** Matches the names of environment variables that change a build. They are part of the cache key. */
  readonly buildVariables?: RegExp
  /** The paths of the user's settings for it. */
  settingsFiles?(): readonly string[]
  /** Undefined if the toolchain is not installed. */
  findVersion(machine: Machine): Promise<string | undefined>
  /** Returns the name of another tool that builds need, if that tool is not installed. */
  missingTool?(machine: Machine): Promise<string | undefined>
  /** Whether it downloads a newer version of itself when a build needs one. */
  upgradesItself?(machine: Machine): Promise<boolean>
  /** A command that installs version `minimum` or later. */
  install(machine: Machine, minimum: string): string
  /** What to check when its registry does not answer. */
  readonly registryAdvice: string
  /** Patterns for the output of a failed step; the first match wins. Group 1 of `old-toolchain` is the version needed. */
  readonly failures: readonly (readonly [FailureKind, RegExp])[]
}

export type FailureKind =
  | 'missing-toolchain'
  | 'old-toolchain'
  | 'unknown-version'
  | 'unreachable-registry'
  | 'incompatible-api'
  | 'other'
