/** Reads what some runs have beside their tables, as JSON lines. */

import { join } from 'node:path'
import { plural } from '../../analysis/figures/format.ts'
import { type AccuserState, parseAccuserStates } from '../../analysis/records/accuser-state.ts'
import type { ParsedRows } from '../../analysis/records/json-lines.ts'
import { type PacketEvidence, parsePacketEvidence } from '../../analysis/records/packet-evidence.ts'
import { parseUnanswered, type UnansweredPing } from '../../analysis/records/unanswered-ping.ts'
import { messageOf, systemCode } from '../machine/errors.ts'
import { readText } from '../machine/files/read.ts'

export const UNANSWERED_FILE = 'unanswered.jsonl'
export const ACCUSERS_FILE = 'accusers.jsonl'
export const EVIDENCE_FILE = 'evidence.jsonl'

type ReadRows<T> = {
  /** Undefined where the run has none. */
  readonly rows: readonly T[] | undefined
  readonly problems: readonly string[]
}

/** What became of unanswered pings: only of runs whose packets somebody saw. */
export function readUnanswered(folder: string): Promise<ReadRows<UnansweredPing>> {
  return readRows(join(folder, UNANSWERED_FILE), parseUnanswered)
}

/** How members were doing when they accused others. */
export function readAccusers(folder: string): Promise<ReadRows<AccuserState>> {
  return readRows(join(folder, ACCUSERS_FILE), parseAccuserStates)
}

export function readEvidence(folder: string): Promise<ReadRows<PacketEvidence>> {
  return readRows(join(folder, EVIDENCE_FILE), parsePacketEvidence)
}

async function readRows<T>(
  path: string,
  parse: (text: string) => ParsedRows<T>,
): Promise<ReadRows<T>> {
  try {
    const { rows, problemCount } = parse(await readText(path))
    const isWhole = problemCount === 0
    return {
      rows,
      problems: isWhole ? [] : [`${path} has ${plural(problemCount, 'line')} that cannot be read`],
    }
  } catch (error) {
    const isThere = systemCode(error) !== 'ENOENT'
    return { rows: undefined, problems: isThere ? [`${path}: ${messageOf(error)}`] : [] }
  }
}
