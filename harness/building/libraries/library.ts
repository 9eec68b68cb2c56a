/** A membership library from a package registry, and how to build our member program against it. */
import type { Toolchain } from './toolchain.ts'

export interface Library {
  /** Also the folder under `harness/subjects/` that holds `files`. */
  readonly name: string
  /** The version in the manifest and lock file, spelled as the registry does. */
  readonly pinned: string
  /** The versions that the member program is known to build against, for error messages. */
  readonly supported: string
  /** The member's source, manifest and lock file. Their content is part of the cache key. */
  readonly files: readonly string[]
  readonly toolchain: Toolchain
  /** The oldest toolchain that builds the pinned version. */
  readonly toolchainMin: string
  /** Whether the folder is a checkout of this library. */
  isIn(folder: string): boolean
  /** Turns a partial version, branch or commit into an exact version. If omitted, these are refused. */
  resolve?(name: string, run: RunStep): Promise<string>
  compile(build: Build): Promise<void>
}

/** A release's `version` is exact, and safe to put in a manifest or a command line. */
export type Source =
  | { readonly from: 'release'; readonly version: string; readonly isPinned: boolean }
  | { readonly from: 'checkout'; readonly version: string; readonly folder: string }

export type Build = {
  readonly source: Source
  /** Holds a copy of the library's `files`, is the working directory of `run`, and is removed afterwards. */
  readonly scratch: string
  /** Where the result goes. It is renamed afterwards, so nothing in it may hold this path. */
  readonly output: string
  readonly run: RunStep
  /** Build with the toolchain's run-time checks. */
  readonly checked?: boolean | undefined
}

/** Runs a build tool and returns its stdout. A failure is thrown as a `BuildError`. */
export type RunStep = (
  program: string,
  args: readonly string[],
  environment?: Readonly<Record<string, string>>,
) => Promise<string>
