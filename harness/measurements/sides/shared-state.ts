/** Finds a file that the base has saved in a folder that the sides share, such as /tmp without a view, and that the candidate would take for its own. */
import { lstatSync } from 'node:fs'
import { basename, join } from 'node:path'
import { isMemberSource } from '../../building/checkout/commit-files.ts'
import { readManifest } from '../../building/libraries/checkout.ts'
import { allowedByUser } from '../../machine/confinement/confinement.ts'
import { temporaryDirectory } from '../../machine/files/user-cache.ts'
import { namesIn, unlessGone } from '../../machine/process-info.ts'
import { changedPaths } from './identical-builds.ts'
import type { Builds } from './side.ts'

const DEPTH_MAX = 5

/** The file is named in the code, was created while the base was built or started, and the candidate's start has left it as it was. */
export function findSharedState(builds: Builds): string | undefined {
  const { base, candidate } = builds
  if (!base.inputs || !candidate.inputs) return undefined
  const { tree, commit, checkedOutAtMs: untilMs } = candidate.inputs.built
  const fromMs = base.inputs.built.checkedOutAtMs
  const savedIn = (folder: string, depth: number): string[] =>
    namesIn(folder)
      .filter((name) => !name.startsWith('swimbench'))
      .flatMap((name) => {
        const path = join(folder, name)
        const stats = unlessGone(undefined, () => lstatSync(path))
        if (stats?.isDirectory())
          return depth < DEPTH_MAX && candidate.files?.refersTo(name)
            ? savedIn(path, depth + 1)
            : []
        if (!stats?.isFile() || stats.size === 0) return []
        return stats.birthtimeMs > fromMs && stats.mtimeMs < untilMs ? path : []
      })
  const places = new Set(['/tmp', '/dev/shm', temporaryDirectory(), ...allowedByUser()])
  const saved = [...places].flatMap((place) => savedIn(place, 1))
  if (saved.length === 0) return undefined
  // Other programs save files meanwhile, so only the end of a quoted path counts.
  const quotedIn = (paths: Iterable<string>): string[] =>
    [...paths].filter(isMemberSource).flatMap((one) =>
      readManifest(tree, one)
        .split(/["'`]/)
        .map((part) => basename(part)),
    )
  const mayBeNamed = saved.some((path) => candidate.files?.refersTo(basename(path)))
  const names = new Set(mayBeNamed ? quotedIn(commit.ids.keys()) : [])
  // The edited code may add the user's id to the name, as in `member-{uid}.json` or `member-%d.json`.
  const computed = quotedIn(changedPaths(builds)).map((name) =>
    name.replace(/\$?\{[^}]*\}|%\w/g, String(process.getuid?.())),
  )
  return saved.find((path) => names.has(basename(path)) || computed.includes(basename(path)))
}
