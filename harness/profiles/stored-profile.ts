/**
 * Reads profiles from disk: a capture by its id, or a profile file from any tool. For a capture it reads the folded
 * stacks, which have everything except the order of the samples.
 */
import type { Stats } from 'node:fs'
import { stat } from 'node:fs/promises'
import { basename, join } from 'node:path'
import { withoutSizes } from '../../analysis/profiles/metrics/memory-profiles.ts'
import { parseFolded } from '../../analysis/profiles/readers/folded.ts'
import { shownSamples } from '../../analysis/profiles/report/profile-headline.ts'
import type { CaptureRecord } from '../../analysis/records/capture-record.ts'
import { hasSamples, type Profile } from '../../analysis/stacks/profile.ts'
import { messageOf, UserError } from '../machine/errors.ts'
import { readText } from '../machine/files/read.ts'
import { resolveCapture } from '../store/store.ts'
import { FOLDED_UNITS, readProfileFile } from './profile-file.ts'
import { foldedName } from './write-profile.ts'

export type StoredProfiles = {
  /** The name of the profile in a comparison. */
  readonly name: string
  readonly profiles: readonly Profile[]
  /** Undefined for a profile file. */
  readonly record?: CaptureRecord
  /** How many members were profiled together, if known. */
  readonly members?: number
  /** Whether it is a capture of `flamegraph --memory`. */
  readonly isMemoryCapture?: boolean
}

export async function readProfiles(
  argument: string,
  folders: { readonly resultsDir: string; readonly tracesDir: string },
): Promise<StoredProfiles> {
  // A folder or a capture.json names a capture, which the result store resolves.
  if (basename(argument) !== 'capture.json' && (await statOf(argument))?.isFile())
    return { name: basename(argument), profiles: await readProfileFile(argument) }
  const stored = await readCapture(argument, folders)
  if (hasSamples(stored.profiles)) return stored
  throw new UserError(`${argument} contains no stack samples`, { suggestion: INPUT_ADVICE })
}

const INPUT_ADVICE = 'Pass a swimbench flamegraph capture or a profile file.'

async function readCapture(
  argument: string,
  { resultsDir, tracesDir }: { readonly resultsDir: string; readonly tracesDir: string },
): Promise<StoredProfiles> {
  const { id, folder, record } = await resolveCapture(argument, resultsDir)
  if (record.kind !== 'flamegraph') {
    throw new UserError(`${id} is a ${record.kind} capture and has no stacks`, {
      suggestion: INPUT_ADVICE,
    })
  }
  // If the capture was copied elsewhere, its traces folder is next to its results folder in the new location.
  const siblingTraces = join(folder, '..', '..', 'traces', id)
  const traces = (await statOf(siblingTraces))?.isDirectory() ? siblingTraces : join(tracesDir, id)
  const { periodS, members, views, intervalBytes } = record.profile
  const frequencyHz = periodS === undefined ? record.profile.frequencyHz : 1 / periodS
  const profiles = views.map(async (view) => {
    const { kind, unit, durationS, effectiveSamples = Number.POSITIVE_INFINITY } = view
    const text = await textOf(join(traces, foldedName(kind)))
    const counts = kind === 'wall' || kind === 'on-cpu' ? 'samples' : FOLDED_UNITS[kind]
    const options = { title: id, kind, counts, frequencyHz, hasThreads: true } as const
    const parsed = parseFolded(text, options)
    // The sizes of memory are withheld if they were wrong.
    return {
      ...(unit === 'unknown' && counts === 'bytes' ? withoutSizes(parsed) : parsed),
      // Folded stacks have lost the streaks and weights that made these samples worth far fewer.
      ...(effectiveSamples < shownSamples(view) / 2 && { counts: 'records' as const }),
      durationS: durationS ?? undefined,
    }
  })
  return {
    name: id,
    record,
    profiles: await Promise.all(profiles),
    ...(members !== undefined && { members }),
    ...(intervalBytes !== undefined && { isMemoryCapture: true }),
  }
}

function textOf(path: string): Promise<string> {
  return readText(path).catch((cause: unknown) => {
    const suggestion = 'Comparing a capture requires its files in traces/.'
    throw new UserError(`${path} cannot be read: ${messageOf(cause)}`, { suggestion, cause })
  })
}

function statOf(path: string): Promise<Stats | undefined> {
  return stat(path).catch(() => undefined)
}
