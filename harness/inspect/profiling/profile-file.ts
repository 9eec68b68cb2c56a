/** Reads a profile that any tool saved. The format is detected from the content. */
import { statSync } from 'node:fs'
import { parseCpuProfile } from '../../../analysis/readers/profiles/cpu-profile.ts'
import { parseFolded } from '../../../analysis/readers/profiles/folded.ts'
import type { Profile } from '../../../analysis/readers/profiles/profile.ts'
import { detectProfileFormat } from '../../../analysis/readers/profiles/profile-format.ts'
import { UserError } from '../../machine/errors.ts'
import { collectText, inputChunks, inputName } from '../input-file.ts'
import { hasSamples } from './has-samples.ts'
import { readPerfData, readPerfScript } from './perf/read-samples.ts'
import { sourceLocator } from './source-maps.ts'

const HEAD_CHARS = 256 * 1024
/** For formats that are parsed in memory; perf output is streamed. */
const SIZE_MAX = 256 * 1024 ** 2

export async function readProfileFile(path: string): Promise<Profile[]> {
  const chunks = inputChunks(path)
  const profiles = await parseFile(path, chunks).finally(() => chunks.return())
  if (hasSamples(profiles)) return profiles
  throw new UserError(`${inputName(path)} contains no readable stack samples`, {
    suggestion:
      'Pass a complete perf.data, perf script output with its default fields, folded stacks or a .cpuprofile.',
  })
}

async function parseFile(path: string, rest: AsyncGenerator<string, void>): Promise<Profile[]> {
  const title = inputName(path)
  let head = ''
  while (head.length < HEAD_CHARS) {
    const { done, value } = await rest.next()
    if (done) break
    head += value
  }
  const chunks = prepend(head, rest)
  const file = path === '-' ? undefined : statSync(path)
  const locate = sourceLocator(file?.mtimeMs)
  switch (detectProfileFormat(head, title)) {
    case 'perf-data':
      if (file?.isFile() && !path.endsWith('.gz'))
        return await readPerfData(path, { title, locate }, [])
      throw new UserError('perf.data must be an uncompressed regular file', {
        suggestion: 'Decompress it and pass its path, or pipe in the output of perf script.',
        exitCode: 2,
      })
    case 'perf-script':
      return await readPerfScript(chunks, { title, locate })
    case 'cpuprofile': {
      const thread = title.replace(/\.cpuprofile(?:\.gz)?$/, '')
      return [parseCpuProfile(await collectText(path, chunks, SIZE_MAX), { thread, title, locate })]
    }
    case 'folded':
      return [foldedProfile(await collectText(path, chunks, SIZE_MAX), title)]
    case undefined:
      return []
  }
}

/** A thread with V8's idle frame, which only a wall-clock profile has. */
const IDLE_THREAD = /^[^;\r\n]+-\d+;\(idle\) \d+\s*$/m

/**
 * swimbench names its own folded files after the kind of time, and starts each stack with the thread.
 * A wall-clock file is also recognized when renamed, or its waiting would count as CPU time.
 */
function foldedProfile(text: string, title: string): Profile {
  const kind =
    (['wall', 'off-cpu', 'on-cpu'] as const).find((one) =>
      new RegExp(`^${one}(?![a-z])`).test(title),
    ) ?? (IDLE_THREAD.test(text) ? 'wall' : undefined)
  const counts = kind === 'off-cpu' ? 'microseconds' : 'samples'
  return parseFolded(text, {
    title,
    kind: kind ?? 'on-cpu',
    counts,
    hasThreads: kind !== undefined,
  })
}

async function* prepend(head: string, rest: AsyncIterable<string>): AsyncGenerator<string, void> {
  yield head
  yield* rest
}
