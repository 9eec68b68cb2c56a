/** Detects the format of a saved profile from its first lines, and how many of them fit it. */

import { hasPerfFrame, perfHead } from '../../readers/perf-line.ts'
import { linesOf } from '../../records/text-lines.ts'
import { foldedLine } from './folded-lines.ts'
import { isGoroutineText } from './goroutine-text.ts'
import { isJfrText } from './jfr-text.ts'
import { parsePerfScript, UNRECOGNIZED } from './perf-script.ts'

type ProfileFormat = 'perf-data' | 'perf-script' | 'json' | 'goroutines' | 'jfr-text' | 'folded'

export function detectProfileFormat(head: string, fileName: string): ProfileFormat | undefined {
  if (head.startsWith('PERFILE2')) return 'perf-data'
  if (/^\s*(?:\[\s*)?\{\s*"/.test(head)) return 'json'
  if (isGoroutineText(head)) return 'goroutines'
  if (isJfrText(head)) return 'jfr-text'
  const lines = linesOf(head)
    .map((line) => line.trim())
    .filter((line) => line !== '' && !line.startsWith('# '))
  if (lines.some((line) => perfHead(line) !== undefined)) return 'perf-script'
  if (linesOf(head).some(hasPerfFrame)) return 'perf-script'
  if (/\.(?:folded|collapsed)(?:\.gz)?$/.test(fileName)) return 'folded'
  // Lines of a log can end in a number too, so most lines must, and one must look like a stack.
  const counted = lines.filter((line) => foldedLine(line) !== undefined)
  const hasStack = counted.some((line) => /;\S|^[^\s\d]\S*(?:\s[\d.]+){1,2}$/.test(line))
  return hasStack && counted.length >= lines.length / 2 ? 'folded' : undefined
}

/** The lines of a profile's beginning that its reader would skip. JSON and lists of goroutines count as a whole. */
export function countUnrecognized(head: string): number {
  const format = detectProfileFormat(head, '')
  const lines = linesOf(head).filter((line) => line.trim() !== '')
  if (format === undefined) return lines.length
  if (format === 'folded') return lines.filter((line) => foldedLine(line) === undefined).length
  if (format !== 'perf-script') return 0
  const problems = parsePerfScript(head, { title: '' }).flatMap((profile) => profile.problems)
  return problems.find(({ what }) => what === UNRECOGNIZED)?.count ?? 0
}
