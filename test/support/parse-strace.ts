/** Parses strace output into plain objects. The calls must be copied, because the parser reuses one object for all. */

import {
  type StraceOptions,
  StraceParser,
} from '../../analysis/syscalls/readers/strace/strace-parser.ts'
import type { LineCounts, ParseOutcome, Syscall } from '../../analysis/syscalls/readers/syscall.ts'
import { inPieces } from './in-pieces.ts'

export type KeptCall = {
  readonly tid: number
  readonly name: string
  readonly startNs: number
  readonly durationNs: number
  readonly result: number
  readonly errno: string
  readonly fd: number
  readonly descriptor: string
  /** `text` is Latin-1, with one character per byte. */
  readonly messages: readonly {
    readonly peer: string
    readonly text: string | undefined
    readonly sizeBytes: number
  }[]
}

export type ParsedCapture = ParseOutcome & {
  readonly calls: readonly KeptCall[]
  readonly countedByStrace: StraceParser['countedByStrace']
}

export function parseStrace(
  capture: string | Uint8Array,
  options: StraceOptions & { readonly pieceBytes?: number } = {},
): ParsedCapture {
  const bytes = typeof capture === 'string' ? Buffer.from(capture) : capture
  const calls: KeptCall[] = []
  const parser = new StraceParser({ call: (call) => calls.push(kept(call)) }, options)
  for (const piece of inPieces(bytes, options.pieceBytes ?? bytes.length)) parser.push(piece)
  return { ...parser.end(), calls, countedByStrace: parser.countedByStrace }
}

/** Sums the line counts of all categories. The result should equal `counts.lines`. */
export function accounted(counts: LineCounts): number {
  const { calls, signals, exits, notices, continuations, unrecognized } = counts
  return calls + signals + exits + notices + continuations + unrecognized
}

function kept(call: Syscall): KeptCall {
  const { tid, name, startNs, durationNs, result, errno } = call
  return {
    tid,
    name,
    startNs,
    durationNs,
    result,
    errno,
    fd: call.fd(),
    descriptor: call.descriptor(),
    messages: call.messages().map(({ peer, bytes, sizeBytes }) => ({
      peer,
      text: bytes && Buffer.from(bytes).toString('latin1'),
      sizeBytes,
    })),
  }
}
