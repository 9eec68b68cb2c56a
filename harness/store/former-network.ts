/** Tells where the stored runs of a typed command ran, so that new runs can be compared with them. */
import { statSync } from 'node:fs'
import { join } from 'node:path'
import { glob } from 'tinyglobby'
import { jsonObject } from '../machine/json-object.ts'
import { readText } from '../machine/process-info.ts'
import { commandDigest } from '../subjects/fingerprint.ts'
import type { MemberProgram } from '../subjects/implementation.ts'
import { RUN_FILE } from './recorded-folders.ts'

const RUNS_READ_MAX = 50

/** The few fields that are read, of any version of the record. */
type Stored = {
  readonly world?: string
  readonly outcome?: string
  readonly traffic?: { readonly packetsPerMemberPerSecond?: number }
  readonly implementation?: Readonly<Record<string, unknown>>
}

/**
 * Whether a run of this command, also within a comparison, or its noise floor had a host for each member. Up to 0.14.0 a record
 * has only the name of its program, which members with events may have replaced by their own.
 */
export async function usedHostEach(resultsDir: string, program: MemberProgram): Promise<boolean> {
  const names: unknown[] = [program.name, program.formerName]
  const isOfCommand = ({ name, command, unreported, isBuiltIn }: Record<string, unknown>) =>
    command === undefined
      ? names.includes(name) || (!unreported && !isBuiltIn && name !== 'swimbench')
      : command === commandDigest(program)
  const paths = await glob(`{*,*/*,*/*/*}/${RUN_FILE}`, { cwd: resultsDir, absolute: true })
  const writtenAtMs = (path: string) => statSync(path, { throwIfNoEntry: false })?.mtimeMs ?? 0
  const latest = paths
    .map((path) => ({ path, atMs: writtenAtMs(path) }))
    .sort((a, b) => b.atMs - a.atMs)
    .slice(0, RUNS_READ_MAX)
  for (const { path } of latest) {
    const {
      world,
      outcome,
      traffic,
      implementation = {},
    }: Stored = jsonObject(readText(path)) ?? {}
    const hasWorked = outcome === 'complete' && traffic?.packetsPerMemberPerSecond !== 0
    if (hasWorked && isOfCommand(implementation)) return world === 'virtual-network'
  }
  const { noise } = jsonObject(readText(join(resultsDir, 'noise-floor.json'))) ?? {}
  return (Array.isArray(noise) ? noise : []).some(
    (floor) =>
      names.includes(floor?.circumstances?.implementation) &&
      String(floor.circumstances.world).startsWith('virtual-network'),
  )
}
