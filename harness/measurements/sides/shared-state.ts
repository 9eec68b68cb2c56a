/** Finds a file that the base has saved where no view keeps it private, such as /tmp, and that the candidate would take for its own. */
import { lstatSync } from 'node:fs'
import { basename, join } from 'node:path'
import { isMemberSource } from '../../building/checkout/commit-files.ts'
import { readManifest } from '../../building/libraries/checkout.ts'
import { temporaryDirectory, userHome } from '../../machine/files/user-cache.ts'
import { namesIn, unlessGone } from '../../machine/process-info.ts'
import type { Builds } from './side.ts'

/** Libraries find these folders in the home folder, so the code need not name them. */
const STANDARD_FOLDER = /^(?:\.config|\.local|\.cache|share|state|Library|Application Support)$/
const DEPTH_MAX = 5

/** The file is named in the code, was created while the base was built or started, and the candidate's start has left it as it was. */
export function findSharedState({ base, candidate }: Builds): string | undefined {
  const { files, source, inputs } = candidate
  if (!base.inputs || !inputs || !files) return undefined
  const [fromMs, untilMs] = [base.inputs.checkedOutAtMs, inputs.checkedOutAtMs]
  const savedIn = (folder: string, depth: number): string[] =>
    namesIn(folder)
      .filter((name) => STANDARD_FOLDER.test(name) || files.refersTo(name))
      .filter((name) => !name.startsWith('swimbench'))
      .flatMap((name) => {
        const path = join(folder, name)
        const stats = unlessGone(undefined, () => lstatSync(path))
        if (stats?.isDirectory()) return depth < DEPTH_MAX ? savedIn(path, depth + 1) : []
        if (!stats?.isFile() || stats.size === 0) return []
        const isSaved = stats.birthtimeMs > fromMs && stats.mtimeMs < untilMs
        return isSaved ? path : []
      })
  const places = new Set(['/tmp', '/var/tmp', '/dev/shm', temporaryDirectory(), userHome()])
  const texts = (): string[] =>
    [...files.ids.keys()].filter(isMemberSource).map((one) => readManifest(source?.tree ?? '', one))
  // Other programs save files meanwhile, so only the end of a quoted path counts.
  const isQuoted = (name: string, text: string): boolean =>
    text.split(/["'`]/).some((part) => basename(part) === name)
  return [...places]
    .flatMap((place) => savedIn(place, 1))
    .find((path) => texts().some((text) => isQuoted(basename(path), text)))
}
