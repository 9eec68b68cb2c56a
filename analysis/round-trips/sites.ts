/**
 * A *site* is a wait or a piece of work at one place in the peer or the prober. It *holds* a probe if it took a good part of that
 * probe's delay. `run` names the sites that hold a typical round trip, `flamegraph` those of its slow probes, and `compare` the one
 * that holds more in the candidate.
 */

import { getOrInsert } from '../records/get-or-insert.ts'
import { OWN_LAYERS } from '../records/layer-names.ts'
import type { TailCause } from '../records/tail.ts'
import { withoutImportPath } from '../stacks/code-origin.ts'
import { ANONYMOUS } from '../stacks/frame-name.ts'
import { distinctName } from '../stacks/graph/wording.ts'
import type { Frame } from '../stacks/profile.ts'
import { PURPOSE_NOUNS, purposeOfWait, systemCallIn } from './wait-purpose.ts'

type Place = Pick<Frame, 'name' | 'file' | 'layer'> & { readonly line?: number }
type OwnTest<At> = (frame: At) => boolean

/** `depth` counts the own functions around the site. */
export type Site = { readonly cause: TailCause; readonly depth: number }
export type SiteTime = Site & { timeS: number }

/** `stack` has the outermost frame first. */
export type TimeAt<At extends Place> = Pick<TailCause, 'member' | 'activity'> & {
  readonly stack: readonly At[]
  readonly timeS: number
}

/** A site holds a probe from this part of the delay. */
export const DELAY_PART_MIN = 0.4
/** A goroutine waits by calling this, and its thread goes on to other work. */
export const GO_WAIT = 'runtime.gopark'
/** The system calls in which an event loop is idle. */
export const EVENT_LOOPS = /poll|select/

/** Where a language starts its program. Such a function is in every stack of its thread, so its name says nothing. */
const ENTRY_POINT = /(?:^|\.|::)main$|^<module>$/

/** Equal sites have equal keys. */
export function timesBySite<At extends Place>(
  times: readonly TimeAt<At>[],
  isOwnFrame: OwnTest<At> = isOwn,
): Map<string, SiteTime> {
  const totals = new Map<string, SiteTime>()
  for (const time of times) {
    const sitesOf = time.activity === 'waits' ? waitSites : workSites
    // In a round trip that was not divided, the length of a goroutine's wait is unknown.
    const isUntimed = time.timeS === 0 && time.stack.at(-1)?.name === GO_WAIT
    for (const site of sitesOf(time, isOwnFrame)) {
      const total = getOrInsert(totals, JSON.stringify(site.cause), () => ({ ...site, timeS: 0 }))
      total.timeS += isUntimed ? Number.POSITIVE_INFINITY : time.timeS
    }
  }
  return totals
}

/**
 * The innermost site that takes a good part of `delayS`. With `usualS`, which gives the time that a site has without the delay,
 * only the rest counts. Its `timeS` is the time that counted.
 */
export function holdingSite(
  sites: ReadonlyMap<string, SiteTime>,
  delayS: number,
  usualS: (key: string) => number = () => 0,
): SiteTime | undefined {
  return [...sites]
    .map(([key, site]) => ({ ...site, timeS: site.timeS - usualS(key) }))
    .filter(({ timeS }) => timeS >= DELAY_PART_MIN * delayS)
    .sort((one, other) => innermostFirst(one, other) || other.timeS - one.timeS)[0]
}

/** A flush both works and waits in one function. The wait then comes first, because it names its system call. */
export function innermostFirst(one: Site, other: Site): number {
  const waits = ({ cause }: Site): number => Number(cause.activity === 'waits')
  return other.depth - one.depth || waits(other) - waits(one)
}

/** `the peer waits for a lock in futex, called from flush` */
export function siteClause(cause: TailCause): string {
  const { activity, waitsFor } = cause
  const place = placeText(cause)
  const wait = waitsFor === undefined ? 'waits' : `waits for ${PURPOSE_NOUNS[waitsFor]}`
  const verb = activity === 'waits' ? wait : 'uses the CPU'
  return `the ${cause.member} ${verb} ${place === '' ? 'for that time' : `in ${place}`}`
}

/** `futex, called from flush`. Empty if neither is known. */
export function placeText({ call, function: own }: TailCause): string {
  return [call, own].flatMap((name) => (name ? withoutImportPath(name) : [])).join(', called from ')
}

export function isEntryPoint({ name }: Pick<Place, 'name'>): boolean {
  return ENTRY_POINT.test(name)
}

export function isOwn({ name, file, layer }: Place): boolean {
  const isNamed = name !== ANONYMOUS && name !== '[unknown]'
  return isNamed && [...OWN_LAYERS, 'python'].includes(layer) && !file.includes('node_modules/')
}

function nameOf({ name, file, line = 0 }: Place): string {
  return distinctName({ name, file, line }, [])
}

/** Empty for a thread that was ready to run, and waited only for a CPU. */
function waitSites<At extends Place>(
  { member, stack }: TimeAt<At>,
  isOwnFrame: OwnTest<At>,
): Site[] {
  if (stack.at(-1)?.name === '(preempted)') return []
  const own = stack.filter(isOwnFrame)
  const caller = own.at(-1)
  const below = stack.slice(stack.findLastIndex(isOwnFrame) + 1)
  const call =
    systemCallIn(stack) ?? (caller && below.slice(0, 1).find((one) => !isEntryPoint(one))?.name)
  const waitsFor = purposeOfWait(below)
  const place = {
    ...(waitsFor && { waitsFor }),
    ...(call && { call }),
    ...(caller && !isEntryPoint(caller) && { function: nameOf(caller) }),
  }
  return [{ cause: { member, activity: 'waits', ...place }, depth: own.length }]
}

/**
 * Work counts for each own function in its stack, and for the member as a whole, whose functions may have no names. On a library's
 * own thread or goroutine, its functions take their place.
 */
function workSites<At extends Place>(
  { member, stack }: TimeAt<At>,
  isOwnFrame: OwnTest<At>,
): Site[] {
  const own = stack.filter(isOwnFrame)
  const named = own.length > 0 ? own : stack.filter(({ layer }) => layer === 'library')
  const names = new Set(named.filter((frame) => !isEntryPoint(frame)).map(nameOf))
  return [undefined, ...names].map((name, depth) => ({
    cause: { member, activity: 'works', ...(name && { function: name }) },
    depth,
  }))
}
