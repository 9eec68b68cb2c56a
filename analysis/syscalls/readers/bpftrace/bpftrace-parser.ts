/**
 * Parses the output of our bpftrace program into system calls. The program records calls in two pairs of maps, `even`
 * and `odd`, and switches between them every second. bpftrace prints a map in arbitrary order, so each second's batch
 * is sorted before it is passed to the sink.
 *
 *     @even[pid, tid, call, enterNs, exitNs, result, first argument]: 1
 *     @even_data[…the same, index, size, three words of address, words of data]: 1
 *     @seen: N                       the last line: the number of calls that were made
 */

import { StreamingTextDecoder } from '../../../records/text-decoding.ts'
import { TextLines } from '../../../records/text-lines.ts'
import { CaptureHeader } from '../capture-header.ts'
import { LineCounter } from '../line-counter.ts'
import type { CaptureParser, ParseOutcome, SyscallSink } from '../syscall.ts'
import { RecordedCall } from './recorded-call.ts'

const MAP_ENTRY = /^@(even|odd)(_data)?\[(-?\d+(?:, -?\d+)*)\]: 1$/
const TOTAL_LINE = /^@seen: (\d+)$/
/** Messages from bpftrace itself. */
const NOTICE =
  /^(?:Attaching \d+ probes?\.\.\.|(?:stdin:\S+ )?(?:WARNING|ERROR): .*|Lost \d+ events)$/
const CALL_FIELDS = 7
const MESSAGE_FIELDS = 14
/** A real batch is never larger. Input with a larger one is processed in parts. */
const BATCH_CALLS_MAX = 262_144

export class BpftraceParser implements CaptureParser {
  readonly #sink: SyscallSink
  readonly #decoder = new StreamingTextDecoder()
  readonly #lines = new TextLines()
  readonly #counter = new LineCounter()
  readonly #header = new CaptureHeader()
  #batch = new Map<string, RecordedCall>()
  /** The two previous batches. When it is stopped, bpftrace may print one of them again after the last batch. */
  #previousBatches: readonly ReadonlyMap<string, RecordedCall>[] = []
  /** One batch is held back, because on exit bpftrace prints its maps by name, so the later batch may come first. */
  #heldBatch: readonly RecordedCall[] = []
  #parity = ''
  #emittedCalls = 0
  #totalCalls = 0

  constructor(sink: SyscallSink) {
    this.#sink = sink
  }

  push(chunk: Uint8Array): void {
    for (const line of this.#lines.push(this.#decoder.push(chunk))) this.#line(line)
  }

  end(): ParseOutcome {
    for (const line of this.#lines.end()) this.#line(line)
    this.#endBatch()
    this.#emit(this.#heldBatch)
    this.#heldBatch = []
    // Calls that did not fit into the maps. This is zero if the capture was cut off before its last line.
    const lost = Math.max(0, this.#totalCalls - this.#emittedCalls)
    return { ...this.#counter.outcome(), unfinished: 0, originS: 0, lost }
  }

  #line(line: string): void {
    const text = line.trimEnd()
    const entry = text.startsWith('@') ? MAP_ENTRY.exec(text) : null
    if (entry !== null) {
      this.#addEntry(text, entry)
      return
    }
    const total = TOTAL_LINE.exec(text)
    if (total !== null) this.#totalCalls = Number(total[1])
    const isNotice = total !== null || NOTICE.test(text) || this.#header.take(text)
    this.#counter.count(text === '' ? 'continuations' : isNotice ? 'notices' : 'unrecognized', text)
  }

  #addEntry(text: string, [, parity = '', data, key = '']: RegExpExecArray): void {
    const fields = key.split(', ')
    const hasAllFields =
      data === undefined ? fields.length === CALL_FIELDS : fields.length >= MESSAGE_FIELDS
    const [index = 0, sizeBytes = 0] = fields.slice(CALL_FIELDS, CALL_FIELDS + 2).map(Number)
    if (!hasAllFields || !hasValidTimes(fields) || index < 0 || sizeBytes < 0) {
      this.#counter.count('unrecognized', text)
      return
    }
    if (parity !== this.#parity || this.#batch.size >= BATCH_CALLS_MAX) this.#endBatch()
    this.#parity = parity
    const identity = `${fields[1]} ${fields[3]} ${fields[4]}`
    if (this.#previousBatches.some((batch) => batch.has(identity))) {
      this.#counter.count('continuations', text)
      return
    }
    const existing = this.#batch.get(identity)
    const call = existing ?? new RecordedCall(fields, this.#header.nameOf(fields[2] ?? ''))
    if (existing === undefined) this.#batch.set(identity, call)
    if (data !== undefined) {
      call.add({ index, sizeBytes, words: fields.slice(CALL_FIELDS + 2) })
    }
    this.#counter.count(existing === undefined ? 'calls' : 'continuations', text)
  }

  #endBatch(): void {
    const batch = this.#batch
    this.#previousBatches = [batch, ...this.#previousBatches.slice(0, 1)]
    this.#batch = new Map()
    if (batch.size === 0) return
    const calls = [...this.#heldBatch, ...batch.values()].sort(
      (one, other) => one.endNs - other.endNs,
    )
    this.#heldBatch = calls.splice(-batch.size)
    this.#emit(calls)
  }

  #emit(calls: readonly RecordedCall[]): void {
    this.#emittedCalls += calls.length
    for (const call of calls) {
      const fd = call.fd()
      if (fd >= 0) call.descriptorText = this.#header.descriptorOf(call.pid, fd)
      this.#sink.call(call)
      if (call.name === 'close' && call.errno === '') this.#header.forget(call.pid, fd)
    }
  }
}

/** Whether the call ends no earlier than it starts, and its times are exactly representable as doubles. */
function hasValidTimes(fields: readonly string[]): boolean {
  const [enterNs, exitNs] = [Number(fields[3]), Number(fields[4])]
  return enterNs >= 0 && exitNs >= enterNs && exitNs < Number.MAX_SAFE_INTEGER
}
