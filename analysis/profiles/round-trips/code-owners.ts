/** Says whose code some work is: the author's, or that of which library. */
import { sum } from 'simple-statistics'
import type { TypicalWork } from '../../records/round-trip-steps.ts'
import { isEntryPoint } from '../../round-trips/sites.ts'
import type { StackTime } from '../../round-trips/trip-stacks.ts'
import { goPackage, JVM_FILE, namespacesOf } from '../../stacks/code-origin.ts'
import type { Frame } from '../../stacks/profile.ts'
import { waitOf } from '../metrics/activities.ts'
import { ownCodeTest } from '../metrics/charged-functions.ts'
import { FIXED_COSTS } from './fixed-costs.ts'

const AUTHOR = Symbol('author')
const PACKAGE_FOLDER = /(?:node_modules|(?:site|dist)-packages)\/((?:@[^/]+\/)?[^/.]+)/

/** `times` have their fixed costs apart. The shares are of `wholeS`. Work that the author's functions call is theirs. */
export function ownersOf(
  times: readonly StackTime[],
  wholeS: number,
): Pick<TypicalWork, 'ownShare' | 'mainLibrary'> {
  const isOwn = ownCodeTest([...new Set(times.flatMap(({ stack }) => stack))])
  const ownerOf = ({ stack }: StackTime): string | typeof AUTHOR | undefined => {
    if (stack.some(waitOf)) return undefined
    if (stack.some((one) => (isOwn(one) && !isEntryPoint(one)) || one.name === FIXED_COSTS.loop))
      return AUTHOR
    // The outermost library has called the others.
    const [library] = stack.flatMap((frame) => libraryOf(frame) ?? [])
    return library ?? (stack.some(isOwn) ? AUTHOR : stack.flatMap(goServerOf)[0])
  }
  const work = times.filter(({ activity }) => activity === 'works')
  const shares = [...Map.groupBy(work, ownerOf)]
    .map(([name, some]) => ({ name, share: sum(some.map(({ timeS }) => timeS)) / wholeS }))
    .sort((one, other) => other.share - one.share)
  const [mainLibrary] = shares.flatMap(({ name, share }) =>
    typeof name === 'string' ? { name, share } : [],
  )
  const ownShare = shares.find(({ name }) => name === AUTHOR)?.share ?? 0
  return { ownShare, ...(mainLibrary && { mainLibrary }) }
}

/** A package of Go's standard library with goroutines of its own, such as net/http. */
function goServerOf({ name }: Frame): string[] {
  const path = goPackage(name)
  return path?.includes('/') && !path.startsWith('internal/') ? [path] : []
}

function libraryOf({ name, file, layer }: Frame): string | undefined {
  const packageName = PACKAGE_FOLDER.exec(file)?.[1]
  if (packageName !== undefined || layer !== 'library') return packageName
  if (file === JVM_FILE) return name.split('.', 2).join('.')
  if (/\.(?:so|py)\b/.test(file)) return file
  const repository = goPackage(name)?.split('/').slice(0, 3).join('/')
  return repository ?? namespacesOf(name)?.[0] ?? name
}
