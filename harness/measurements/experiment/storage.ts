/**
 * Makes an experiment resumable. Its run folders show which trials are finished. `experiment.json` pins the programs,
 * machine and settings that all its runs must share, and has the arguments and options that started it.
 */

import { existsSync } from 'node:fs'
import { basename, join, resolve } from 'node:path'
import { z } from 'zod'
import { implementation } from '../../../agent/runtime/implementation.ts'
import { isObject } from '../../../analysis/readers/logs/fields.ts'
import type { RunRecord } from '../../../analysis/records/run-record.ts'
import { maskCommand } from '../../machine/credentials.ts'
import { readMachine } from '../../machine/environment.ts'
import { refuse } from '../../machine/option.ts'
import { isScenarioFile } from '../../run/scenarios/find-scenario.ts'
import { readPlan, writeStored } from '../../store/json-files.ts'
import { recordedFolders } from '../../store/recorded-folders.ts'
import { resolveRun } from '../../store/store.ts'
import { changedFiles, type Fingerprint, fingerprintOfFiles } from '../../subjects/fingerprint.ts'

export const MANIFEST_FILE = 'experiment.json'

const values = z.record(z.string(), z.unknown())
const fingerprints = z.record(z.string(), z.record(z.string(), z.string()))
const manifest = z.object({
  schemaVersion: z.literal(1),
  machine: values,
  /** The fingerprint of each subject, by its label. */
  programs: fingerprints,
  /** The fingerprint of each scenario file, by its path as given. */
  scenarios: fingerprints.default({}),
  settings: values,
  /** The version of swimbench that started it. Absent up to 0.15.0. */
  release: z.string().optional(),
  /** The command's arguments and options. */
  args: z.array(z.string()).optional(),
  request: values.optional(),
})

export type Values = Readonly<Record<string, unknown>>
export type Conditions = {
  readonly programs: Readonly<Record<string, Fingerprint>>
  readonly settings: Values
  /** The names of built-in scenarios, or the paths of scenario files. */
  readonly scenarios?: readonly string[]
  /** Replaces what an abandoned experiment left in the folder. */
  readonly isRestart?: boolean
}

/** A command's arguments, and its options as they were given. */
export type Invocation = { readonly args: readonly string[]; readonly input: Values }

/** The call that performs a measurement. */
export type MeasurementOwner = {
  readonly invocation: Invocation
  /** Throws if another call is measuring into the folder. The lock lasts until this call ends. */
  lock(folder: string): Promise<void>
}

/** Locks the folder and records the conditions of a new experiment. For a resumed one, refuses any that have changed. */
export async function pinConditions(
  folder: string,
  conditions: Conditions,
  { owner }: { readonly owner?: MeasurementOwner | undefined },
): Promise<void> {
  await owner?.lock(folder)
  const isPinned = !conditions.isRestart && existsSync(join(folder, MANIFEST_FILE))
  const before = isPinned ? await readPlan(join(folder, MANIFEST_FILE), manifest) : undefined
  const release = implementation().version
  if (before && before.release !== release) refuseOtherRelease(basename(folder))
  const { programs, settings } = storable(conditions)
  const machine = readMachine()
  const scenarios = await scenarioFiles(conditions.scenarios ?? [])
  refuseChanges(basename(folder), [
    ...describeEdits('program', before?.programs, programs),
    ...describeEdits('scenario', before?.scenarios, scenarios),
    ...differences(before?.machine ?? machine, machine).map((text) => `machine ${text}`),
    ...differences(storable(before?.settings ?? settings), settings),
  ])
  const pinned = { schemaVersion: 1, release, machine, scenarios, settings, ...before }
  await writeStored(folder, MANIFEST_FILE, {
    ...pinned,
    ...(owner && storable({ args: owner.invocation.args, request: owner.invocation.input })),
    programs: { ...before?.programs, ...programs },
  })
}

async function scenarioFiles(scenarios: readonly string[]): Promise<Conditions['programs']> {
  const files = [...new Set(scenarios)].filter(isScenarioFile)
  const entries = files.map(async (file) => [file, await fingerprintOfFiles([resolve(file)])])
  return Object.fromEntries(await Promise.all(entries))
}

function describeEdits(
  noun: string,
  before: Conditions['programs'] | undefined,
  now: Conditions['programs'],
): string[] {
  return Object.entries(now).flatMap(([label, fingerprint]) => {
    const files = changedFiles(before?.[label] ?? fingerprint, fingerprint)
    return files.length === 0 ? [] : `the ${noun} ${label} has changed (${files.join(', ')})`
  })
}

/** The stored arguments and options, with their credentials masked. Undefined if another release started the experiment. */
export async function storedInvocation(folder: string): Promise<Invocation | undefined> {
  const path = join(folder, MANIFEST_FILE)
  if (!existsSync(path)) return undefined
  const { release, args = [], request = {} } = await readPlan(path, manifest)
  return release === implementation().version ? { args, input: request } : undefined
}

/** Releases measure differently, so their runs never share an experiment. */
export function refuseOtherRelease(id: string): never {
  return refuse(
    `${id} cannot be resumed, because another release of swimbench started it`,
    'Start again without --resume (field: with another --name). swimbench report still shows its finished runs.',
  )
}

export function refuseChanges(id: string, changes: readonly string[]): void {
  if (changes.length === 0) return
  refuse(
    `${id} cannot be resumed: ${[...new Set(changes)].join('; ')}`,
    'Restore the original program, machine and flags, or start again without --resume (field: with another --name).',
  )
}

/** Each difference with both values: `nodes: 4, now 8`. An absent option equals `false` and `{}`. */
export function differences(before: Values, now: Values): string[] {
  return Object.keys({ ...before, ...now }).flatMap((key) => {
    const [one, other] = [before[key] ?? {}, now[key] ?? {}]
    if (isObject(one) && isObject(other)) return differences(one, other)
    if (JSON.stringify(before[key] ?? false) === JSON.stringify(now[key] ?? false)) return []
    return `${key}: ${JSON.stringify(before[key]) ?? 'none'}, now ${JSON.stringify(now[key]) ?? 'none'}`
  })
}

/** The value as it reads back from disk, with credentials masked in keys and strings. */
export function storable<T>(value: T): T {
  return JSON.parse(JSON.stringify(value), (_, inner: unknown) => {
    if (typeof inner === 'string') return maskCommand(inner)
    if (typeof inner !== 'object' || inner === null || Array.isArray(inner)) return inner
    return Object.fromEntries(Object.entries(inner).map(([key, one]) => [maskCommand(key), one]))
  }) as T
}

/** Returns a function that reads the recorded attempts at a trial, oldest first. */
export async function storedAttempts(
  folder: string,
): Promise<(trial: string) => Promise<RunRecord[]>> {
  const names = await recordedFolders(folder, () => true)
  const folderNames = new Set(names)
  const repeats = Map.groupBy(names, (name) => name.replace(/-\d+$/, ''))
  return async (trial) => {
    const attemptNames = new Set([
      ...(folderNames.has(trial) ? [trial] : []),
      ...(repeats.get(trial) ?? []),
    ])
    const records = await Promise.all([...attemptNames].map((name) => readAttempt(folder, name)))
    return records.filter((record) => record !== undefined)
  }
}

/** Returns undefined if the attempt left no readable record. */
export function readAttempt(folder: string, name: string): Promise<RunRecord | undefined> {
  return resolveRun(join(folder, name), folder).then(
    ({ record }) => record,
    () => undefined,
  )
}
