/**
 * The public `run`, `simulate`, `compare` and `check`. Each calls the same function as its command, with a callback in
 * place of the terminal, and resolves to what the command prints with --json.
 */

import type { CheckResult } from '../../analysis/check/result.ts'
import { plainText, type Text } from '../../analysis/documents/document.ts'
import type { Comparison } from '../../analysis/records/comparison.ts'
import type { RunRecord } from '../../analysis/records/run-record.ts'
import { checkOptions } from '../check/options.ts'
import { performCheck } from '../check/perform-check.ts'
import { compareOptions, performCompare } from '../compare/perform-compare.ts'
import { maskSecrets, rememberSecrets } from '../machine/credentials.ts'
import { UserError } from '../machine/errors.ts'
import {
  findOption,
  flagName,
  type Given,
  type Input,
  invalidOption,
  type OptionTable,
  requireObject,
  textOf,
} from '../machine/option.ts'
import { newerModule } from '../machine/own-build/current-build.ts'
import type { ExperimentObserver } from '../measurements/experiment/progress.ts'
import type { Session } from '../measurements/session.ts'
import { refuseInputsAsOutputs } from '../pages/refuse-outputs.ts'
import { withScenario } from '../run/options/scenario.ts'
import { performRun, runOptions } from '../run/perform-run.ts'
import type { RunProgress } from '../run/run-options.ts'
import { registerScenario } from '../run/scenarios/find-scenario.ts'
import type { Scenario } from '../run/scenarios/scenario.ts'
import type { Adapter } from '../subjects/adapter.ts'
import { registerAdapter } from '../subjects/user/find-adapter.ts'
import { isOwnSetting } from '../sweep/options.ts'
import { performSimulate, simulateOptions } from '../sweep/perform-simulate.ts'
import type { SurveySummary } from '../sweep/write-sweep.ts'
import { argumentsIn, hostCall } from './host-call.ts'

/** A number (milliseconds, bytes, a fraction or a count), or text with a unit: `'30s'`, `'5%'`. */
type Amount = number | `${number}${string}`

type Accepted<Value> = Value extends boolean | string | undefined
  ? Value
  : Value extends readonly string[]
    ? string | readonly string[]
    : Amount

type OptionsOf<Table> = {
  readonly [Name in Exclude<keyof Table, 'scenario' | 'sweep'>]?:
    | Accepted<Given<Table>[Name]>
    | undefined
}

export type Progress =
  | ({ readonly kind: 'run' } & RunProgress)
  /** A run of a sweep, a block of a comparison or a case of a check has finished. */
  | { readonly kind: 'step'; readonly finished: number; readonly planned: number }
  /** An event that the command would print, such as a crash, a build or a failed run. */
  | { readonly kind: 'note'; readonly text: string }

type Controls = {
  /** Stops the work as Ctrl-C would. */
  readonly signal?: AbortSignal | undefined
  readonly onProgress?: ((progress: Progress) => void) | undefined
}

type WithScenario = Controls & {
  /** A built-in scenario's name, the path of a scenario file, or a scenario object. */
  readonly scenario?: string | Scenario | undefined
  /** The scenario's own options, such as `{ crashes: 3 }`. */
  readonly scenarioOptions?: Readonly<Record<string, Amount>> | undefined
}

type WithSweep = WithScenario & {
  /** Values to try for other options, in all combinations: `{ loss: [0, '5%'] }`. */
  readonly sweep?: Readonly<Record<string, readonly (string | number | boolean)[]>> | undefined
}

type WithSubject = {
  /** A name such as `serf`, a folder, an adapter or its file, or a command. Default: `swimbench.adapter.ts`, the program of the last `swimbench run` in this folder, or else the built-in agent. */
  readonly implementation?: string | Adapter | undefined
}

export type RunOptions = OptionsOf<typeof runOptions> & WithScenario & WithSubject
export type SimulateOptions = OptionsOf<typeof simulateOptions> &
  WithSweep & {
    /** A library whose own code is simulated, such as `memberlist@v0.7.0` or `foca`. Default: the built-in agent. */
    readonly implementation?: string | undefined
  }
export type CheckOptions = OptionsOf<typeof checkOptions> & Controls & WithSubject
export type CompareOptions = OptionsOf<typeof compareOptions> &
  WithSweep & {
    /** A git ref, an implementation, stored runs, or `label=file` with samples. */
    readonly base?: string | Adapter | undefined
    /** Default: the working tree. Several candidates give a sweep instead of a verdict. */
    readonly candidate?: string | Adapter | readonly (string | Adapter)[] | undefined
  }

type NoSweep = { readonly sweep?: undefined; readonly resume?: undefined }

/** Measures a cluster of real processes. */
export function run(options: RunOptions = {}): Promise<RunRecord> {
  return call('run', runOptions, options, ['implementation'], ([subject], ...rest) =>
    performRun(subject, ...rest),
  )
}

/** Runs the conformance suite. A failed case is part of the result, not an error. */
export function check(options: CheckOptions = {}): Promise<CheckResult> {
  return call('check', checkOptions, options, ['implementation'], ([subject], ...rest) =>
    performCheck(subject, ...rest),
  )
}

/** Simulates one run on virtual time. */
export function simulate(
  options: SimulateOptions & NoSweep & { readonly runs: 1; readonly advise?: undefined },
): Promise<RunRecord>
/** Simulates the default number of runs for each setting, and summarizes them. */
export function simulate(
  options?: SimulateOptions & { readonly runs?: undefined },
): Promise<SurveySummary>
/** Resolves to a record if that makes a single run, and otherwise to a summary, which has `points`. */
export function simulate(options: SimulateOptions): Promise<RunRecord | SurveySummary>
export function simulate(options: SimulateOptions = {}): Promise<RunRecord | SurveySummary> {
  return call<RunRecord | SurveySummary>(
    'simulate',
    simulateOptions,
    options,
    ['implementation'],
    ([subject], ...rest) => performSimulate(...rest, subject),
  )
}

/** Compares two sides and gives a verdict. */
export function compare(
  options: CompareOptions & NoSweep & { readonly candidate?: string | Adapter | undefined },
): Promise<Comparison>
/** With `sweep` or several candidates, resolves to a summary, which has `points`. */
export function compare(options: CompareOptions): Promise<Comparison | SurveySummary>
export async function compare(options: CompareOptions): Promise<Comparison | SurveySummary> {
  if (options?.base === undefined && options?.candidate !== undefined)
    invalidOption('base', 'a string', undefined)
  return await call<Comparison | SurveySummary>(
    'compare',
    compareOptions,
    options,
    ['base', 'candidate'],
    performCompare,
  )
}

/** Options are stored as data, so adapter and scenario objects get a name for the duration of the call. */
async function call<Result>(
  exportName: string,
  table: OptionTable,
  options: WithSweep,
  subjectOptions: readonly string[],
  libraryFunction: (
    subjects: string[],
    input: Input,
    session: Session,
  ) => Promise<{ result: Result }>,
): Promise<Result> {
  requireObject('options', options)
  const { signal, onProgress, scenario, scenarioOptions = {}, sweep, ...rest } = options
  const newer = await hostCall({ signal, onProgress }, async (_, report) => ({
    url: await newerModule('harness/index.js', (text) => report({ kind: 'note', text })),
  }))
  if (newer.url !== undefined) return await callNewerBuild(newer.url, exportName, options)
  const input: Record<string, unknown> = { ...rest }
  using scope = new DisposableStack()
  const nameOf = (value: unknown): unknown =>
    typeof value === 'object' && value !== null ? scope.use(registerAdapter(value)).key : value
  const subjects = subjectOptions.flatMap((name) => {
    const { [name]: value = [] } = input
    delete input[name]
    if (name === 'implementation' && [value].flat().length > 1)
      invalidOption(name, 'one name, command or adapter', value)
    return argumentsIn({ [name]: [value].flat().map(nameOf) })
  })
  return await hostCall({ signal, onProgress }, async (stop, report) => {
    requireObject('scenarioOptions', scenarioOptions)
    const key = typeof scenario === 'object' ? scope.use(registerScenario(scenario)).key : scenario
    if (sweep !== undefined) input['sweep'] = await sweepsOf(table, key, sweep)
    for (const subject of subjects) rememberSecrets(subject)
    const fullInput = { scenario: key, ...scenarioOptions, ...input }
    await refuseInputsAsOutputs(subjects, fullInput)
    return (await libraryFunction(subjects, fullInput, callbackSession(stop, report))).result
  })
}

/** In a checkout whose source has changed, the modules that this process has loaded are those of the old code. */
async function callNewerBuild<Result>(url: string, name: string, options: object): Promise<Result> {
  const library = await import(url)
  try {
    return await library[name](options)
  } catch (error) {
    if (!(error instanceof library.UserError)) throw error
    // The caller knows only the class that it imported.
    const { message, suggestion, exitCode, cause } = error as UserError
    throw new UserError(message, { suggestion, exitCode, cause })
  }
}

async function sweepsOf(ours: OptionTable, scenario: unknown, sweep: unknown): Promise<string[]> {
  requireObject('sweep', sweep)
  const table = await withScenario(ours, scenario)
  return Object.entries(sweep).map(([name, values]) => {
    const option = 'set' in table && isOwnSetting(name) ? undefined : findOption(table, name)
    if (!Array.isArray(values)) invalidOption(`sweep.${name}`, 'an array', values)
    if (option === undefined) return `${name}=${values.join()}`
    return `${flagName(name)}=${values.map((value) => textOf(name, option, value)).join()}`
  })
}

function callbackSession(signal: AbortSignal, report: (progress: Progress) => void): Session {
  const note = (text: Text) =>
    report({ kind: 'note', text: maskSecrets([text].flat().map(plainText).join('')) })
  const observer: ExperimentObserver = {
    note,
    progress: (progress) => report({ kind: 'run', ...progress }),
    step({ finished, planned, line }) {
      if (line !== undefined && typeof line !== 'function') note(line)
      report({ kind: 'step', finished, planned })
    },
  }
  return {
    signal,
    note,
    isLive: false,
    runObserver: async () => observer,
    experimentContext: async () => ({ signal, observer }),
  }
}
