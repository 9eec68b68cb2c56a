/**
 * The tool-independent form of a system call, and the interfaces of the trace parsers. Times are relative to the
 * capture's origin, which is a whole second, so that nanoseconds fit exactly in a double.
 */

/**
 * A finished system call. The parser reuses this object and its bytes for the next call, so copy anything that must be
 * kept. The methods do the expensive parsing, and only when they are called.
 */
export interface Syscall {
  /** The calling thread, or 0 if unknown. */
  readonly tid: number
  readonly name: string
  /** The time since the capture's origin, or NaN if the capture has no times. */
  readonly startNs: number
  /** NaN if the capture has no duration for the call. */
  readonly durationNs: number
  /** Whether the tracer wrote other lines between the start of the call and its end. */
  readonly isResumed?: boolean
  /** The return value. NaN for `?` and other non-numeric results. */
  readonly result: number
  /** The error name, such as `EAGAIN`. Empty if the call succeeded. */
  readonly errno: string
  /** The first argument if it is a file descriptor, otherwise −1. */
  fd(): number
  /** The description of that descriptor, such as `UDP:[127.0.0.1:9000]`. Empty if the capture does not decode it. */
  descriptor(): string
  /** The messages that the call sent or received: usually one, and several for sendmmsg and recvmmsg. */
  messages(): readonly SyscallMessage[]
  /** The start of the arguments, as the tracer printed them. Absent if it prints none. */
  argumentText?(): string
}

export type SyscallMessage = {
  /** `127.0.0.1:9001` or `[::1]:9001`. Empty if unknown. */
  readonly peer: string
  /** The part of the payload that the capture shows, at most `sizeBytes`. Undefined if it shows none. */
  readonly bytes: Uint8Array | undefined
  readonly sizeBytes: number
}

/** Receives a parser's output as each line is read. */
export interface SyscallSink {
  call(call: Syscall): void
}

/** Line counts by type; `lines` is the total. */
export type LineCounts = {
  readonly lines: number
  /** Lines that end a call: whole ones and resumed ones. */
  readonly calls: number
  readonly signals: number
  readonly exits: number
  /** Messages from the tracing tool itself. */
  readonly notices: number
  /** Unfinished calls that resume later, dumps, stack traces and empty lines. */
  readonly continuations: number
  readonly unrecognized: number
}

/** A parser's summary at the end of a capture. */
export type ParseOutcome = {
  readonly counts: LineCounts
  /** The first few unrecognized lines, truncated but not escaped. */
  readonly unrecognized: readonly { readonly line: number; readonly text: string }[]
  /** Calls that started but did not finish within the capture. */
  readonly unfinished: number
  /** Calls that the tool reports as dropped. */
  readonly lost?: number
  /** The thread that made the calls with `tid` 0, if the capture showed that later. */
  readonly firstTid?: number
  /** Time origin in Unix seconds; 0 for other clocks. */
  readonly originS: number
}

/** A streaming parser. It never throws for any input, and its memory use is bounded by the number of threads. */
export interface CaptureParser {
  push(chunk: Uint8Array): void
  end(): ParseOutcome
}
