/** The library's options. They are derived from the commands' flags, so the two cannot drift apart. */
import type { Interfaces } from '@oclif/core'
import type { compareFlags } from '../cli/flags/compare-flags.ts'
import type { runFlags } from '../cli/flags/run-flags.ts'
import type { simulateFlags } from '../cli/flags/simulate-flags.ts'
import type { Adapter } from '../cluster/implementations/adapter.ts'
import type { RunProgress } from '../run/run-options.ts'
import type { Scenario } from '../run/scenarios/scenario.ts'

/** Flags about the terminal, the browser and the exit code have no option. */
export const CLI_ONLY = ['open', 'ui', 'ui-at', 'quiet', 'fail-on', 'list'] as const

/** A number (milliseconds, bytes, a fraction or a count), or text with a unit: `'30s'`, `'5%'`. */
export type Amount = number | `${number}${string}`

type CamelCase<Name> = Name extends `${infer Head}-${infer Tail}`
  ? `${Head}${Capitalize<CamelCase<Tail>>}`
  : Name & string

type Input<Parsed> = Parsed extends boolean | string | undefined
  ? Parsed
  : Parsed extends readonly string[]
    ? string | readonly string[]
    : Amount

type NotDerived = (typeof CLI_ONLY)[number] | 'json' | 'scenario' | 'sweep'

export type OptionsOf<Flags, Parsed = Interfaces.InferredFlags<Flags>> = {
  readonly [Name in Exclude<keyof Parsed, NotDerived> as CamelCase<Name>]?:
    | Input<Parsed[Name]>
    | undefined
}

export type Progress =
  | ({ readonly kind: 'run' } & RunProgress)
  /** A run of a sweep, or a block of a comparison, has finished. */
  | { readonly kind: 'step'; readonly finished: number; readonly planned: number }
  /** An event that the command would print, such as a crash, a build or a failed run. */
  | { readonly kind: 'note'; readonly text: string }

export type JobOptions = {
  /** A built-in scenario's name, the path of a scenario file, or a scenario object. */
  readonly scenario?: string | Scenario | undefined
  /** The scenario's own options, such as `{ crashes: 3 }`. */
  readonly scenarioOptions?: Readonly<Record<string, Amount>> | undefined
  /** Stops the job as Ctrl-C would. */
  readonly signal?: AbortSignal | undefined
  readonly onProgress?: ((progress: Progress) => void) | undefined
}

export type SweepOption = {
  /** Values to try for other options, in all combinations: `{ loss: [0, '5%'] }`. */
  readonly sweep?: Readonly<Record<string, readonly (string | number | boolean)[]>> | undefined
}

export type RunOptions = OptionsOf<typeof runFlags> &
  JobOptions & {
    /** The argument of `swimbench run`: a name such as `serf`, an adapter or its file, or a command. Default: the built-in agent. */
    readonly implementation?: string | Adapter | undefined
  }

export type SimulateOptions = OptionsOf<typeof simulateFlags> & JobOptions & SweepOption

export type CompareOptions = OptionsOf<typeof compareFlags> &
  JobOptions &
  SweepOption & {
    /** A git ref, an implementation, stored runs, or `label=file` with samples. */
    readonly base?: string | Adapter | undefined
    /** Default: the working tree. Several candidates give a sweep instead of a verdict. */
    readonly candidate?: string | Adapter | readonly (string | Adapter)[] | undefined
  }
