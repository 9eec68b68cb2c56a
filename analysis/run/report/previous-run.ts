/** The line about the previous run. Two runs cannot tell a change from noise, so it has no difference and no verdict. */

import { type Document, textOf } from '../../documents/document.ts'
import { formatDuration } from '../../formatting/format.ts'
import type { RunRecord } from '../../records/run-record.ts'

/** Puts the line below the figures of `record`, which `document` describes. */
export function withPreviousRun(
  document: Document,
  record: RunRecord,
  previous: RunRecord,
): Document {
  const median = previous.rtt?.p50
  const figuresAt = document.blocks.findIndex(({ kind }) => kind === 'numbers')
  if (typeof median !== 'number' || figuresAt < 0) return document
  const line = textOf(`Previous run: RTT p50 ${formatDuration(median)}${codeOf(previous, record)}`)
  return line
    ? { ...document, blocks: document.blocks.toSpliced(figuresAt + 1, 0, line) }
    : document
}

function codeOf({ commit, implementation }: RunRecord, { commit: current }: RunRecord): string {
  if (commit === null)
    return implementation.version ? `, with version ${implementation.version}` : ''
  const name = `, at commit ${commit.sha.slice(0, 8)}`
  if (!commit.dirty) return name
  if (current?.sha !== commit.sha || !current.changes || !commit.changes)
    return `${name} with changes`
  return `${name} with ${current.changes === commit.changes ? 'the same' : 'other'} changes`
}
