/** Reads logs and captures from files, folders and archives into observations. */

import type { CaptureOptions } from '../../analysis/explain/captures/observe-captures.ts'
import { labelFiles } from '../../analysis/explain/logs/file-labels.ts'
import { LogReader } from '../../analysis/explain/logs/log-reader.ts'
import { mayBeGossip } from '../../analysis/explain/logs/match-message.ts'
import type { SourceCoverage } from '../../analysis/explain/model/coverage.ts'
import { COMPLETENESS, findTimestamp } from '../../analysis/readers/logs/timestamps.ts'
import { decodeText } from '../../analysis/records/text-decoding.ts'
import { maskDistinct } from '../machine/credentials.ts'
import { interrupted } from '../machine/errors.ts'
import { refuse } from '../machine/option.ts'
import type { Chunks } from './inputs/byte-stream.ts'
import { findSources, type Source } from './inputs/find-sources.ts'
import { type Input, type Unreadable, unpack, untilDamage } from './inputs/unpack.ts'

export type InputOptions = Pick<CaptureOptions, 'observe' | 'onUnanswered'> & {
  /** Gossip keys, for encrypted captures. */
  readonly keys: readonly Uint8Array[]
  /** Names to show in place of paths, such as `stdin` for its temporary copy. */
  readonly names?: ReadonlyMap<string, string> | undefined
  readonly signal?: AbortSignal | undefined
  /** Called for every chunk, with the decompressed bytes read from all inputs so far. */
  readonly onProgress?: ((progress: { source: string; bytes: number }) => void) | undefined
}

/** If no log states a full date, the reference date is half a year ago, so logs are dated to the last twelve months. */
const HALF_YEAR_S = 180 * 86_400

/** An input, identified by its source file and its position in that file, so that it can be opened again. */
type ListedInput = Pick<Input, 'kind' | 'name'> & {
  readonly source: Source
  readonly index: number
}

/** A damaged or unsupported file becomes a warning, unless nothing else can be read. */
export async function readInputs(
  paths: readonly string[],
  options: InputOptions,
): Promise<SourceCoverage[]> {
  const inputReader = new InputReader(options)
  const listed = await inputReader.list(await findSources(paths, options.names))
  const logs = listed.filter(({ kind }) => kind === 'text')
  const captures = listed.filter(({ kind }) => kind === 'capture')
  if (logs.length + captures.length === 0) {
    const [first] = inputReader.unreadable.values()
    refuse(
      first
        ? `cannot read ${first.name}: ${first.problem}`
        : `no text logs or packet captures in ${paths.map((path) => options.names?.get(path) ?? path).join(', ')}`,
      first?.advice ??
        'Pass log files, pcap or pcapng files, or a folder or archive that contains them.',
    )
  }
  const logReader = await inputReader.readLogs(logs)
  // Without logs there is nothing to match a capture's many observations against, so they bypass the log reader.
  const captureCoverage = await inputReader.readCaptures(
    captures,
    logs.length > 0 ? logReader.observe : options.observe,
  )
  logReader.finish(captureCoverage)
  return [
    ...withEmptyLogs(logReader.coverage(), paths),
    ...captureCoverage,
    ...Array.from(inputReader.unreadable.values(), ({ name, problem, advice }) =>
      blindSpot(name, `${name} could not be read completely: ${problem}`, advice),
    ),
    ...listed
      .filter(({ kind, name }) => kind === 'binary' && paths.includes(name))
      .map(({ name }) =>
        blindSpot(
          name,
          `${name} is neither a text log nor a packet capture`,
          'If it is UTF-16 without a byte order mark, save it as UTF-8.',
        ),
      ),
  ]
}

/** Warns of empty files that the user named, unless a rotated part of the same log has lines. */
function withEmptyLogs(
  logs: readonly SourceCoverage[],
  paths: readonly string[],
): SourceCoverage[] {
  const labels = labelFiles(logs.map(({ source }) => source))
  const withLines = new Set(
    logs.flatMap(({ source, read }) => (read > 0 ? [labels.get(source)] : [])),
  )
  return logs.map((log) => {
    const { source } = log
    if (withLines.size === 0 || withLines.has(labels.get(source)) || !paths.includes(source))
      return log
    return blindSpot(source, `${source} is empty`, 'Collect that log again, or leave the file out.')
  })
}

class InputReader {
  readonly unreadable = new Map<string, Unreadable>()
  readonly #options: InputOptions
  #bytes = 0
  /** The latest date found at the start of any gossip log. It is used to date logs whose timestamps have no year. */
  #latestDateS: number | undefined

  constructor(options: InputOptions) {
    this.#options = options
  }

  /** Lists the inputs in a first pass, because the label of a file depends on the names of all the others. */
  async list(sources: readonly Source[]): Promise<ListedInput[]> {
    const listed: ListedInput[] = []
    for (const source of sources) {
      let index = 0
      for await (const input of this.#unpack(source)) {
        if (input.kind === 'unreadable') this.unreadable.set(input.name, input)
        else if (input.kind === 'text') this.#noteDate(decodeText(input.head))
        listed.push({ kind: input.kind, name: input.name, source, index: index++ })
      }
    }
    return listed
  }

  async readLogs(logs: readonly ListedInput[]): Promise<LogReader> {
    const logReader = new LogReader(
      this.#options.observe,
      this.#latestDateS ?? Date.now() / 1000 - HALF_YEAR_S,
      maskDistinct,
    )
    const labels = labelFiles(logs.map(({ name }) => name))

    for (const source of new Set(logs.map((log) => log.source))) {
      for await (const input of this.#unpack(source)) {
        if (input.kind !== 'text') continue
        const file = logReader.open(input.name, labels.get(input.name) ?? input.name)
        for await (const chunk of this.#content(input.name, input.chunks)) file.push(chunk)
        file.end()
      }
    }
    return logReader
  }

  async readCaptures(
    captures: readonly ListedInput[],
    observe: InputOptions['observe'],
  ): Promise<SourceCoverage[]> {
    if (captures.length === 0) return []
    const { readCaptures } = await import('./read-captures.ts')
    return readCaptures(
      captures.map((capture) => ({ name: capture.name, open: () => this.#reopen(capture) })),
      { ...this.#options, observe },
    )
  }

  #noteDate(head: string): void {
    const time = mayBeGossip(head) ? findTimestamp(head) : undefined
    if (time && time.completeness > COMPLETENESS.noYear)
      this.#latestDateS = Math.max(this.#latestDateS ?? 0, time.atS)
  }

  async *#reopen({ source, index }: ListedInput): Chunks {
    let at = 0
    for await (const input of this.#unpack(source)) {
      if (at++ < index) continue
      if (input.kind === 'unreadable') this.unreadable.set(input.name, input)
      else yield* this.#content(input.name, input.chunks)
      return
    }
  }

  async *#content(name: string, chunks: Chunks): Chunks {
    for await (const chunk of untilDamage(name, chunks, (damage) =>
      this.unreadable.set(name, damage),
    )) {
      this.#bytes += chunk.length
      this.#options.onProgress?.({ source: name, bytes: this.#bytes })
      yield chunk
    }
  }

  #unpack(source: Source): AsyncGenerator<Input> {
    return unpack(source, () => {
      if (this.#options.signal?.aborted)
        throw interrupted(`interrupted while reading ${source.name}`)
    })
  }
}

/** The coverage of an input that tells nothing. */
function blindSpot(source: string, message: string, advice: string | null = null): SourceCoverage {
  return {
    source,
    unit: 'lines',
    read: 0,
    understood: 0,
    skipped: {},
    products: [],
    unrecognized: [],
    warnings: [{ message, advice, isBlindSpot: true }],
  }
}
