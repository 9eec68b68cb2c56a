/** Streams perf's samples into profiles. */
import {
  type PerfScriptOptions,
  PerfScriptParser,
} from '../../../analysis/profiles/readers/perf-script.ts'
import { decodeChunks } from '../../../analysis/records/text-decoding.ts'
import type { Profile } from '../../../analysis/stacks/profile.ts'
import { UserError } from '../../machine/errors.ts'
import { temporaryFolder } from '../../machine/files/temporary-folder.ts'
import { refuseFullDisk } from '../../machine/files/writable.ts'
import { startPerfScript } from '../../machine/tools/perf.ts'
import { type FindBinary, symbolizedProfiles } from '../symbols/binaries.ts'
import { linkFiles, runningFiles } from './replaced-files.ts'

/** In lengths of a period. */
const LOOK_BACK = 10

export async function parsePerfChunks(
  chunks: AsyncIterable<string>,
  options: PerfScriptOptions,
): Promise<PerfScriptParser> {
  const parser = new PerfScriptParser(options)
  for await (const chunk of chunks) parser.push(chunk)
  return parser
}

/**
 * Reads the files of one recording.
 *
 * `fields` are arguments for `perf script`; they are left out for our own recordings. With an empty list, perf prints
 * the fields that the recording has.
 */
export async function readPerfData(
  paths: readonly string[],
  options: PerfScriptOptions & {
    readonly findBinary: FindBinary
    /** The recorded processes, which may run files that have since been replaced. */
    readonly pids?: readonly number[]
    readonly discard?: AbortSignal | undefined
  },
  fields?: readonly string[],
): Promise<Profile[]> {
  const parser = new PerfScriptParser(options)
  if (options.periods?.length === 0) return []
  const running = runningFiles(options.pids ?? [])
  await using folder = running.size > 0 ? await temporaryFolder() : undefined
  if (folder !== undefined) await linkFiles(running, folder.path)
  for (const path of paths) await readInto(parser, path, fields, options, folder?.path)
  return await symbolizedProfiles(
    parser,
    (object) => running.get(object) ?? options.findBinary(object),
  )
}

async function readInto(
  parser: PerfScriptParser,
  path: string,
  fields: readonly string[] | undefined,
  { discard, periods }: PerfScriptOptions & { readonly discard?: AbortSignal | undefined },
  symbolFolder: string | undefined,
): Promise<void> {
  // A wait has its stack at its start, which may lie before the period that it delays.
  const times = periods?.map(({ fromS, toS }) => ({
    fromS: fromS - LOOK_BACK * (toS - fromS),
    toS,
  }))
  await using script = await startPerfScript(path, fields, times, symbolFolder)
  for await (const chunk of decodeChunks(script.stdout)) {
    discard?.throwIfAborted()
    parser.push(chunk)
  }
  const { code } = await script.exited
  if (code === 0) return
  const isOwnRecording = fields === undefined
  if (isOwnRecording) await refuseFullDisk(path)
  const reason = script.stderrTail.trim().split('\n').at(-1) ?? ''
  throw new UserError(`perf script could not read ${path}: ${reason}`, {
    suggestion: isOwnRecording
      ? 'The recording is incomplete. Record it again.'
      : 'The file may be truncated. If it comes from another machine, run perf script there and pass its output.',
  })
}
