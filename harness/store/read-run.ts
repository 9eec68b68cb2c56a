/** Reads a run's data files. A missing or damaged file is returned as a problem instead of being thrown. */

import { join } from 'node:path'
import { pipeline } from 'node:stream'
import { createGunzip } from 'node:zlib'
import { plural } from '../../analysis/formatting/format.ts'
import { parseAccuserStates } from '../../analysis/records/accuser-state.ts'
import type { TableProblems } from '../../analysis/records/csv.ts'
import type { ParsedRows } from '../../analysis/records/json-lines.ts'
import { parsePacketEvidence } from '../../analysis/records/packet-evidence.ts'
import { type ParsedProbes, parseProbeTable } from '../../analysis/records/probe-csv.ts'
import type { ProbeTable } from '../../analysis/records/probe-table.ts'
import { decodeText } from '../../analysis/records/text-decoding.ts'
import { parseUnanswered } from '../../analysis/records/unanswered-ping.ts'
import type { ViewChange } from '../../analysis/records/view-change.ts'
import { parseViewChanges } from '../../analysis/records/view-csv.ts'
import { messageOf, systemCode } from '../machine/errors.ts'
import { openRegular, readText } from '../machine/files/read.ts'

export type RunData = {
  /** Undefined when there is no readable `probes.csv.gz`. */
  readonly probes: ProbeTable | undefined
  readonly views: readonly ViewChange[]
  readonly problems: readonly string[]
}

export async function readRunData(folder: string): Promise<RunData> {
  const problems: string[] = []
  const probesPath = join(folder, 'probes.csv.gz')
  const viewsPath = join(folder, 'views.csv')
  let probes: ProbeTable | undefined
  try {
    const read = await readProbes(probesPath)
    probes = read.probes
    if (read.damage !== undefined) problems.push(damaged(probesPath, read.damage))
    else if (read.problemCount > 0) problems.push(unreadableLines(probesPath, read))
  } catch (error) {
    problems.push(unreadable(probesPath, error))
  }
  let views: readonly ViewChange[] = []
  try {
    const read = parseViewChanges(await readText(viewsPath, { keepLineEnds: true }))
    views = read.changes
    if (read.problemCount > 0) problems.push(unreadableLines(viewsPath, read))
  } catch (error) {
    problems.push(unreadable(viewsPath, error))
  }
  return { probes, views, problems }
}

/** `damage` is the gzip error of a truncated or corrupt file. The rows before the damage are still returned. */
async function readProbes(path: string): Promise<ParsedProbes & { readonly damage: unknown }> {
  const file = (await openRegular(path)).createReadStream()
  const chunks: Buffer[] = []
  let damage: unknown
  try {
    // Errors of the pipeline surface in this loop, so its callback can ignore them.
    for await (const chunk of pipeline(file, createGunzip(), () => {})) chunks.push(chunk)
  } catch (error) {
    if (systemCode(error)?.startsWith('Z_') !== true) throw error
    damage = error
  }
  const read = parseProbeTable(decodeText(Buffer.concat(chunks), { keepLineEnds: true }))
  if (damage !== undefined && read.probes.length === 0) throw damage
  return { ...read, damage }
}

function damaged(path: string, error: unknown): string {
  return `${path} is damaged or truncated (${messageOf(error)}): only the part before the damage was read`
}

function unreadableLines(path: string, { problemCount, problems: [first] }: TableProblems): string {
  const where = first === undefined ? '' : `, the first on line ${first.line}: ${first.reason}`
  return `${path} has ${plural(problemCount, 'unreadable line')}${where}`
}

function unreadable(path: string, error: unknown): string {
  return systemCode(error) === 'ENOENT' ? `${path} is missing` : `${path}: ${messageOf(error)}`
}

/** Pings that were not acknowledged in time, with the outcome of each related packet. */
export const UNANSWERED_FILE = 'unanswered.jsonl'
/** The health of each reporter ("accuser") at the time when it raised a suspicion about another member. */
export const ACCUSERS_FILE = 'accusers.jsonl'
/** Signs of misconfiguration that were found in the run's packets. */
export const EVIDENCE_FILE = 'evidence.jsonl'

/** Reads the unanswered pings. Only runs on a virtual network have this file. */
export const readUnanswered = rowReader(UNANSWERED_FILE, parseUnanswered)
export const readAccusers = rowReader(ACCUSERS_FILE, parseAccuserStates)
export const readEvidence = rowReader(EVIDENCE_FILE, parsePacketEvidence)

/**
 * Creates a reader for one of a run's JSON Lines files. Its `rows` is undefined if the file is missing or unreadable.
 */
function rowReader<T>(file: string, parse: (text: string) => ParsedRows<T>) {
  return async (folder: string): Promise<{ rows?: readonly T[]; problems: string[] }> => {
    const path = join(folder, file)
    try {
      const { rows, problemCount } = parse(await readText(path))
      const problem = `${path} has ${plural(problemCount, 'line')} that cannot be read`
      return { rows, problems: problemCount === 0 ? [] : [problem] }
    } catch (error) {
      return { problems: systemCode(error) === 'ENOENT' ? [] : [unreadable(path, error)] }
    }
  }
}
