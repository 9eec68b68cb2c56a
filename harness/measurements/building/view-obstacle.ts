/** Finds the projects that would not stay inside a view, and would change the author's own program from there. */
import { realpathSync } from 'node:fs'
import { basename, join, resolve } from 'node:path'
import { isWithin } from '../../machine/files/read.ts'
import { temporaryDirectory, userHome } from '../../machine/files/user-cache.ts'
import { unlessGone } from '../../machine/process-info.ts'
import { readManifest } from '../../subjects/building/checkout.ts'
import { scriptsNamedIn } from '../../subjects/building/start-script.ts'

type Site = Readonly<Record<'repository' | 'subfolder' | 'start' | 'cache', string>>

/** These hand their paths to a server, which is outside the view. */
const CLIENT = /\b(?:(?:docker|podman)[ -](?:run|exec|compose)|bazel|buck2?|mvnd|sbtn?|sccache)\b/

/** Why the project gets a plain checkout, as a clause. */
export function viewObstacle(site: Site, build = ''): string | undefined {
  const { repository, subfolder, start, cache } = site
  const folder = join(repository, subfolder)
  if (process.platform !== 'linux') return 'that needs Linux'
  const scratch = unlessGone('/', () => realpathSync(temporaryDirectory()))
  if (isWithin(repository, cache)) return 'the cache is inside it'
  if (isWithin(repository, scratch)) return 'TMPDIR is inside it'
  const adapter = readManifest('/', resolve(start))
  if (/\bprepare\b\s*[:(,]/.test(adapter)) return "the adapter's prepare would run outside it"
  const words: string[] = `${build} ${adapter || start}`.match(/[\w./-]+/g) ?? []
  const outside = words.find(
    (word) => word.startsWith('../') && !isWithin(repository, resolve(folder, word)),
  )
  // A build that reads such a path works only in a view. One that also starts it has written it.
  if (outside !== undefined && build !== '' && (adapter || start).includes(outside))
    return `${outside} is outside it`
  const texts = [
    ...[build, start, adapter, process.env['RUSTC_WRAPPER'], process.env['CC']],
    ...scriptsNamedIn(words.join(' '), folder),
    ...(words.some((word) => basename(word) === 'make') ? [recipesOf(folder, words)] : []),
    ...(words.includes('cargo') ? cargoWrappers(folder) : []),
  ]
  const [client] = CLIENT.exec(texts.join('\n').replace(/^\s*#.*/gm, '')) ?? []
  return client && `${client} works outside it`
}

/** Whether the build, a script that it names or its Makefile has the repository's path. Only a view keeps such a build out of it. */
export function namesRepository(
  { repository, subfolder }: Pick<Site, 'repository' | 'subfolder'>,
  build = '',
): boolean {
  const folder = join(repository, subfolder)
  const words: string[] = build.match(/[\w./-]+/g) ?? []
  const makefile = words.some((word) => basename(word) === 'make')
    ? readManifest(folder, 'Makefile')
    : ''
  return [build, makefile, ...scriptsNamedIn(build, folder)].some((text) =>
    text.includes(repository),
  )
}

/** The Makefile without its rules for other purposes, which often use containers. */
function recipesOf(folder: string, goals: readonly string[]): string {
  const isOther = (goal: string): boolean =>
    /docker|image|container|test|lint|deploy|run|up$|down$/.test(goal) && !goals.includes(goal)
  return readManifest(folder, 'Makefile').replace(/^([\w.-]+):.*(?:\n\t.*)*/gm, (rule, goal) =>
    isOther(goal) ? '' : rule,
  )
}

function cargoWrappers(folder: string): string[] {
  const homes = [join(folder, '.cargo'), process.env['CARGO_HOME'] ?? join(userHome(), '.cargo')]
  return homes.map((home) => readManifest(home, 'config.toml'))
}
