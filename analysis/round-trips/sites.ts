/**
 * A *site* is a wait or a piece of work at one place in the peer or the prober. It *holds* a probe if it took a good part of that
 * probe's delay. `flamegraph` names the sites that hold its slow probes, and `compare` the one that holds more in the candidate.
 */

import { getOrInsert } from '../records/get-or-insert.ts'
import { OWN_LAYERS } from '../records/layer-names.ts'
import type { TailCause } from '../records/tail.ts'
import { ANONYMOUS } from '../stacks/frame-name.ts'
import { distinctName } from '../stacks/graph/wording.ts'
import type { Frame } from '../stacks/profile.ts'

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

const SYSTEM_CALL = /^__(?:x64|arm64|se|do)_sys_(\w+)/
/** The part of a Go function's name before its package. */
const IMPORT_PATH = /^(?:[\w.~-]+\/)+/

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

/** A flush both works and waits in one function. The wait then comes first, because it names its system call. */
export function innermostFirst(one: Site, other: Site): number {
  const waits = ({ cause }: Site): number => Number(cause.activity === 'waits')
  return other.depth - one.depth || waits(other) - waits(one)
}

/** `the peer waits in futex, called from flush` */
export function siteClause({ member, activity, call, function: own }: TailCause): string {
  const places = [call, own]
    .flatMap((name) => (name ? withoutImportPath(name) : []))
    .join(', called from ')
  const verb = activity === 'waits' ? 'waits' : 'uses the CPU'
  return `the ${member} ${verb} ${places === '' ? 'for that time' : `in ${places}`}`
}

export function withoutImportPath(name: string): string {
  return name.replace(IMPORT_PATH, '')
}

export function systemCallIn(stack: readonly Place[]): string | undefined {
  return stack.flatMap(({ name }) => SYSTEM_CALL.exec(name)?.[1] ?? [])[0]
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
  const caller = own.map(nameOf).at(-1)
  const call = systemCallIn(stack) ?? (caller && stack[stack.findLastIndex(isOwnFrame) + 1]?.name)
  const place = { ...(call && { call }), ...(caller && { function: caller }) }
  return [{ cause: { member, activity: 'waits', ...place }, depth: own.length }]
}

/** Work counts for each own function in its stack, and for the member as a whole, whose functions may have no names. */
function workSites<At extends Place>(
  { member, stack }: TimeAt<At>,
  isOwnFrame: OwnTest<At>,
): Site[] {
  const names = new Set(stack.filter(isOwnFrame).map(nameOf))
  return [undefined, ...names].map((name, depth) => ({
    cause: { member, activity: 'works', ...(name && { function: name }) },
    depth,
  }))
}
