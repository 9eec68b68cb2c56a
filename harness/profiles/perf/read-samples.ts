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
import type { View } from '../../machine/views/view.ts'
import { type FindBinary, symbolizedProfiles } from '../symbols/binaries.ts'
import type { FindMap } from '../symbols/perf-map.ts'
import { linkFiles, runningFiles } from './replaced-files.ts'

/** A recording, and the view in which its processes ran. */
export type PerfFile = { readonly path: string; readonly view?: View | undefined }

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
  files: readonly PerfFile[],
  options: PerfScriptOptions & {
    readonly findBinary: FindBinary
    readonly findMap?: FindMap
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
  for (const file of files) await readInto(parser, file, fields, options, folder?.path)
  return await symbolizedProfiles(
    parser,
    (object) => running.get(object) ?? options.findBinary(object),
    options.findMap,
  )
}

/** Gives the files of a view the names that tell them from those of the other side, and of the author. */
async function* withLayerPaths(
  chunks: AsyncIterable<string>,
  { folder, layer }: View,
): AsyncGenerator<string, void> {
  // The folder's path may also be the end of another path.
  const inFolder = new RegExp(`(?<![\\w.-])${folder.replace(/[^\w/]/g, '\\$&')}/`, 'g')
  let partialLine = ''
  for await (const chunk of chunks) {
    const text = partialLine + chunk
    const end = text.lastIndexOf('\n') + 1
    partialLine = text.slice(end)
    yield text.slice(0, end).replace(inFolder, () => `${layer}/`)
  }
  yield partialLine
}

async function readInto(
  parser: PerfScriptParser,
  { path, view }: PerfFile,
  fields: readonly string[] | undefined,
  { discard, periods }: PerfScriptOptions & { readonly discard?: AbortSignal | undefined },
  symbolFolder: string | undefined,
): Promise<void> {
  // A wait has its stack at its start, which may lie before the period that it delays.
  const times = periods?.map(({ fromS, toS }) => ({
    fromS: fromS - LOOK_BACK * (toS - fromS),
    toS,
  }))
  await using script = await startPerfScript(path, fields, times, symbolFolder, view?.layer)
  const chunks = decodeChunks(script.stdout)
  for await (const chunk of view ? withLayerPaths(chunks, view) : chunks) {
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
