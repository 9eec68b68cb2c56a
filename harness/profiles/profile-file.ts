/** Reads a profile that any tool saved. The format is detected from the content. */
import { existsSync, readFileSync, statSync } from 'node:fs'
import { Readable } from 'node:stream'
import { gunzipSync, inflateRawSync, type Zlib } from 'node:zlib'
import { formatBytes } from '../../analysis/formatting/format.ts'
import { shellWord } from '../../analysis/formatting/shell-word.ts'
import { foldedLength, parseFoldedSides } from '../../analysis/profiles/readers/folded.ts'
import { parseGoroutineText } from '../../analysis/profiles/readers/goroutine-text.ts'
import { parseJfrText } from '../../analysis/profiles/readers/jfr-text.ts'
import { parseJsonProfile } from '../../analysis/profiles/readers/json-profile.ts'
import { otherFormatOf } from '../../analysis/profiles/readers/other-formats.ts'
import { isPprof, parsePprof } from '../../analysis/profiles/readers/pprof-reader.ts'
import {
  countUnrecognized,
  detectProfileFormat,
} from '../../analysis/profiles/readers/profile-format.ts'
import { mergeProfiles } from '../../analysis/stacks/merge-profiles.ts'
import { hasSamples, type Profile } from '../../analysis/stacks/profile.ts'
import { TOO_LARGE } from '../../analysis/stacks/profile-builder.ts'
import { DamagedArchive, isGzip, readUpTo } from '../capture/capture-bytes.ts'
import { collectText, inputBytes, inputName, textChunks } from '../capture/input-file.ts'
import { UserError } from '../machine/errors.ts'
import { refuse } from '../machine/option.ts'
import { parsePerfChunks, readPerfData } from './perf/read-samples.ts'
import { sourceLocator } from './source-maps.ts'
import { demangled } from './symbols/binutils.ts'

const HEAD_BYTES = 256 * 1024
const GZIP_TRAILER_BYTES = 8
/** The maximum uncompressed size of a pprof file. Decoding takes about fifty times as much memory. */
const PPROF_BYTES_MAX = 32 * 1024 ** 2
/** For formats that are parsed in memory; perf output is streamed. */
const SIZE_MAX = 256 * 1024 ** 2
/** The maximum count of each character. Each one starts a value, which takes up to 100 times its size in memory. */
const JSON_LIMITS = { '{': 4_000_000, '[': 4_000_000, ',': 30_000_000 }
const FOLDED_LIMITS = { '\n': 8_000_000 }

export type ProfileFile = {
  readonly profiles: Profile[]
  /** Only differential folded stacks have one. `profiles` then has the weights after the change. */
  readonly baseline?: Profile | undefined
}

export async function readProfileFile(path: string): Promise<Profile[]> {
  const { profiles, baseline } = await readProfileOrDiff(path)
  if (baseline === undefined) return profiles
  refuse(
    `${inputName(path)} has two counts per stack, so it is a comparison already`,
    `Draw it with swimbench flamegraph ${shellWord(path)}`,
  )
}

export async function readProfileOrDiff(path: string): Promise<ProfileFile> {
  const piped: Buffer[] = []
  const bytes = inputBytes(
    path,
    path === '-' ? Readable.from(keptIn(piped, process.stdin)) : undefined,
  )
  const { profiles, baseline }: ProfileFile = await parseFile(path, bytes)
    .finally(() => bytes.return())
    .catch((error: unknown) => {
      const isDamaged = error instanceof UserError && error.cause instanceof DamagedArchive
      const inner = isDamaged
        ? firstGzipMember(path === '-' ? Buffer.concat(piped) : smallFile(path))
        : undefined
      if (inner === undefined || !isPprof(inner)) throw error
      return { profiles: readPprof(inputName(path), inner) }
    })
  if (profiles.some(isTooLarge)) throw tooLarge(inputName(path))
  if (hasSamples(profiles)) {
    return {
      profiles: await Promise.all(profiles.map(demangled)),
      baseline: baseline && (await demangled(baseline)),
    }
  }
  throw new UserError(`${inputName(path)} contains no readable stack samples`, {
    suggestion:
      'Pass pprof, a complete perf.data, perf script output with stacks, folded stacks, speedscope JSON, a .cpuprofile, a .heapprofile or a DevTools trace with samples.',
  })
}

function isTooLarge(profile: Profile): boolean {
  return profile.problems.some(({ what }) => what === TOO_LARGE) || foldedLength(profile) > SIZE_MAX
}

function tooLarge(title: string): UserError {
  return new UserError(`${title} has too many or too deep stacks to be read`, {
    suggestion: 'Record for a shorter time, or with a lower limit on the depth of stacks.',
    exitCode: 2,
  })
}

async function parseFile(
  path: string,
  remainingChunks: AsyncGenerator<Buffer, void>,
): Promise<ProfileFile> {
  const title = inputName(path)
  const headBytes = await readUpTo(remainingChunks, HEAD_BYTES)
  // pprof files are gzipped when written, and users sometimes gzip them a second time.
  if (isPprof(headBytes) || isGzip(headBytes)) {
    const bytes = Buffer.concat([headBytes, await readUpTo(remainingChunks, PPROF_BYTES_MAX)])
    return { profiles: readPprof(title, isGzip(bytes) ? gunzipped(title, bytes) : bytes) }
  }
  // A binary format cannot be decoded as text.
  refuseOtherFormat(headBytes.toString('latin1', 0, 24), path)
  const head = await collectText(
    path,
    textChunks(prepend(headBytes, []), { countUnrecognized }),
    SIZE_MAX,
  )
  refuseOtherFormat(head, path)
  const chunks = textChunks(prepend(headBytes, remainingChunks), { countUnrecognized })
  const file = path === '-' ? undefined : statSync(path)
  const locate = sourceLocator(file?.mtimeMs)
  switch (detectProfileFormat(head, title)) {
    case 'perf-data':
      if (file?.isFile() && !path.endsWith('.gz')) {
        // A binary that was rebuilt since the recording has other functions at these addresses.
        const findBinary = (object: string) =>
          existsSync(object) && statSync(object).mtimeMs <= file.mtimeMs ? object : undefined
        return { profiles: await readPerfData([{ path }], { title, locate, findBinary }, []) }
      }
      return refuse(
        'perf.data must be an uncompressed regular file',
        'Decompress it and pass its path, or pipe in the output of perf script.',
      )
    case 'perf-script':
      return { profiles: (await parsePerfChunks(chunks, { title, locate })).end() }
    case 'json': {
      const thread = title.replace(/\.(?:cpu|heap)profile(?:\.gz)?$/, '')
      const json = await wholeText(path, chunks, JSON_LIMITS)
      const threads = parseJsonProfile(json, { thread, title, locate })
      if (threads !== undefined) return { profiles: mergeProfiles(title, threads) }
      return refuse(
        `${title} is not valid JSON`,
        'It may be truncated or edited. Copy the whole file again.',
      )
    }
    case 'goroutines':
      return { profiles: [parseGoroutineText(await wholeText(path, chunks, FOLDED_LIMITS), title)] }
    case 'jfr-text':
      return { profiles: [parseJfrText(await wholeText(path, chunks, FOLDED_LIMITS), title)] }
    case 'folded':
      return foldedFile(await wholeText(path, chunks, FOLDED_LIMITS), title)
    case undefined:
      return { profiles: [] }
  }
}

function refuseOtherFormat(head: string, path: string): void {
  const { name, converter, advice } = otherFormatOf(head) ?? {}
  if (name === undefined) return
  const command = converter?.replace('FILE', () => (path === '-' ? 'FILE' : shellWord(path)))
  throw new UserError(`${inputName(path)} is ${name}, and cannot be drawn as it is`, {
    suggestion: advice ?? `Convert it: ${command} | swimbench flamegraph -`,
  })
}

async function wholeText(
  path: string,
  chunks: Parameters<typeof collectText>[1],
  limits: Readonly<Record<string, number>>,
): Promise<string> {
  const text = await collectText(path, chunks, SIZE_MAX)
  for (const [character, limit] of Object.entries(limits)) {
    let count = 0
    for (let at = text.indexOf(character); at >= 0; at = text.indexOf(character, at + 1))
      if (++count > limit) throw tooLarge(inputName(path))
  }
  return text
}

/** A thread with V8's idle frame, which only a wall-clock profile has. */
const IDLE_THREAD = /^[^;\r\n]+-\d+;\(idle\) \d+\s*$/m

export const FOLDED_UNITS = {
  wall: 'unstated',
  'on-cpu': 'unstated',
  'off-cpu': 'microseconds',
  heap: 'bytes',
  allocations: 'bytes',
  goroutines: 'goroutines',
} as const

/**
 * Reads folded stacks. swimbench names its own folded files after the profile kind, and starts each stack with the
 * thread. A renamed wall-clock file is recognized by its content; otherwise its idle time would count as CPU time.
 */
function foldedFile(text: string, title: string): ProfileFile {
  const kind =
    (['wall', 'off-cpu', 'on-cpu'] as const).find((one) =>
      new RegExp(`^${one}(?![a-z])`).test(title),
    ) ??
    (['heap', 'allocations', 'goroutines'] as const).find(
      (one) => title === `${one}.folded` && text.startsWith(';'),
    ) ??
    (IDLE_THREAD.test(text) ? 'wall' : undefined)
  const counts = FOLDED_UNITS[kind ?? 'on-cpu']
  const hasThreads = kind !== undefined
  const options = { title, kind: kind ?? 'on-cpu', counts, hasThreads } as const
  const { before, after } = parseFoldedSides(text, options)
  return { profiles: [after], baseline: before }
}

/**
 * The content of a gzip stream that is followed by other bytes, such as a newline from a shell or a message from
 * `kubectl exec`. zlib rejects such a file as a whole. Undefined if the stream is damaged, or another one follows.
 */
function firstGzipMember(bytes: Buffer): Buffer | undefined {
  const limit = { maxOutputLength: PPROF_BYTES_MAX }
  try {
    // RFC 1952: ten bytes, then an extra field, a name, a comment and a checksum, each if its flag is set.
    const flags = bytes.readUInt8(3)
    let start = 10 + (flags & 4 ? 2 + bytes.readUInt16LE(10) : 0)
    for (const flag of [8, 16]) if (flags & flag) start = bytes.indexOf(0, start) + 1
    if (flags & 2) start += 2
    const inflated: unknown = inflateRawSync(bytes.subarray(start), { ...limit, info: true })
    const end = start + (inflated as { engine: Zlib }).engine.bytesWritten + GZIP_TRAILER_BYTES
    return isGzip(bytes.subarray(end)) ? undefined : gunzipSync(bytes.subarray(0, end), limit)
  } catch {
    return undefined
  }
}

/** Empty for a pipe, and for a file that is too large for pprof. */
function smallFile(path: string): Buffer {
  const file = statSync(path)
  return file.isFile() && file.size <= PPROF_BYTES_MAX ? readFileSync(path) : Buffer.alloc(0)
}

/** Keeps the beginning of a pipe, which cannot be read again. */
async function* keptIn(
  kept: Buffer[],
  chunks: AsyncIterable<Buffer>,
): AsyncGenerator<Buffer, void> {
  let size = 0
  for await (const chunk of chunks) {
    size += chunk.length
    if (size <= PPROF_BYTES_MAX) kept.push(chunk)
    yield chunk
  }
}

function gunzipped(title: string, bytes: Buffer): Buffer {
  try {
    return firstGzipMember(bytes) ?? gunzipSync(bytes, { maxOutputLength: PPROF_BYTES_MAX })
  } catch (cause) {
    throw new UserError(`${title} is gzipped twice, and is damaged or too large`, {
      suggestion: 'Decompress it once with gunzip.',
      cause,
    })
  }
}

function readPprof(title: string, bytes: Buffer): Profile[] {
  if (bytes.length > PPROF_BYTES_MAX) {
    refuse(
      `${title} exceeds the limit of ${formatBytes(PPROF_BYTES_MAX)} for pprof`,
      'Record for a shorter time.',
    )
  }
  const parsed = parsePprof(bytes, title)
  if (parsed.ok && parsed.profiles.length > 0) return [...parsed.profiles]
  if (!parsed.ok && parsed.isOversized) throw tooLarge(title)
  if (!parsed.ok) {
    throw new UserError(`${title} ${parsed.problem}`, {
      suggestion: 'Pass a CPU, heap, goroutine, block or mutex profile.',
    })
  }
  const [name, suggestion] = EMPTY_PPROF[parsed.kinds[0] ?? 'on-cpu'] ?? ['pprof file']
  throw new UserError(`${title} is a ${name} without samples`, { suggestion })
}

const NO_ALLOCATIONS = [
  'heap profile',
  'Fetch it without ?seconds=, which keeps only the changes in that time, and check that runtime.MemProfileRate is not 0.',
] as const
const EMPTY_PPROF: Partial<Record<Profile['kind'], readonly [name: string, advice: string]>> = {
  'on-cpu': [
    'CPU profile',
    "An idle Go member needs minutes: curl -o cpu.pprof 'http://HOST/debug/pprof/profile?seconds=300'",
  ],
  'off-cpu': [
    'mutex or block profile',
    'Go records these only after runtime.SetMutexProfileFraction or runtime.SetBlockProfileRate.',
  ],
  heap: NO_ALLOCATIONS,
  allocations: NO_ALLOCATIONS,
}

async function* prepend(
  head: Buffer,
  remainingChunks: AsyncIterable<Buffer> | Iterable<Buffer>,
): AsyncGenerator<Buffer, void> {
  yield head
  yield* remainingChunks
}
