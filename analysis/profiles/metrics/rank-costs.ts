/**
 * Divides a profile's time among the things that a program's author can change. The function in which a sample ends is
 * usually the kernel's or the runtime's, so each sample counts for the first of these that its stack shows:
 *
 * 1. An overhead, such as logging, below the author's innermost function. It has one remedy for all its callers.
 * 2. That function, which so includes its allocations, encoding and system calls. In a stack without one, as on a
 *    library's own goroutine or thread, the innermost function of a library takes its place.
 * 3. The innermost npm package.
 * 4. The system call, or any other activity.
 * 5. The runtime that calls the author's code, or else the innermost function outside the kernel.
 *
 * An entry point such as `main` is in every stack, so it is charged only for its own instructions, and is never an answer.
 */

import type { Activity, ProfileCost } from '../../records/profile-report.ts'
import { isEntryPoint } from '../../round-trips/sites.ts'
import { systemCallIn } from '../../round-trips/wait-purpose.ts'
import { goPackage } from '../../stacks/code-origin.ts'
import { isAgent } from '../../stacks/hottest.ts'
import { isUnnamed, MEMBER_PROGRAM_FILE, SYSTEM_CALL_FILE } from '../../stacks/layers.ts'
import { busyPart, type Frame, type Profile, type ProfileThread } from '../../stacks/profile.ts'
import { activityOfFrame, activityOfThread, waitOf } from './activities.ts'
import { isGossipLibrary, ownCodeTest } from './charged-functions.ts'
import { interpreterOf } from './interpreters.ts'

/** `weight` is in the profile's unit. */
export type RankedCost = ProfileCost & { readonly weight: number }

export type RankingOptions = {
  /** Default: all. */
  readonly threads?: readonly ProfileThread[]
}

/** What a frame says about the samples below it. */
type Role = {
  readonly frame: Frame
  readonly isAuthors: boolean
  readonly isLibrary: boolean
  /** Its Go package has goroutines of its own. Below a gossip library it is then a delegate, as Serf is, and not a helper. */
  readonly isDelegate: boolean
  readonly activity: Activity | undefined
  readonly overhead: string | undefined
  readonly npmPackage: string | undefined
  readonly call: string | undefined
  readonly isEntry: boolean
  /** An interpreter runs another function than its caller, and the agent's functions around a system call only pass on arguments. */
  readonly endsOwner: boolean
  /** Many files do not say whose code a function is. */
  readonly hasUnknownOwner: boolean
}

/** What a stack shows, from its root down to one node. */
type Path = {
  readonly owner?: Frame | undefined
  /** The owner only stands in for the author's code, which the stack lacks. */
  readonly isOwnedByLibrary?: boolean | undefined
  readonly overhead?: string | undefined
  readonly activity?: Activity | undefined
  readonly npmPackage?: string | undefined
  readonly call?: string | undefined
  /** The author's innermost entry point. */
  readonly entry?: Frame | undefined
  readonly innermost?: Frame | undefined
  readonly isInNode?: boolean
}

type Subject = Pick<ProfileCost, 'kind' | 'name' | 'file' | 'line'>
type Tally = {
  readonly subject: Subject
  readonly callers: Map<Frame, number>
  readonly calls: Map<string, number>
  weight: number
}

const OVERHEADS: readonly Activity[] = ['garbage collection', 'JIT compilation', 'logging']
/** Node's bindings for sockets. It calls most of them in a later tick, whose stack lacks the function that asked. */
const NODE_IO = /^(?:send6?|connect6?|shutdown|close|write(?:v|Buffer|\w+String))$/
/** Go's own profiles have no frames of the kernel. Its generated wrappers have the name of their call. */
const GO_CALL =
  /^(?:syscall|golang\.org\/x\/sys\/unix)\.(accept4|bind|connect|[gs]etsockopt|openat|read|recvfrom|recvmsg|sendmsg|sendto|socket|write)(?:Inet[46])?$/
const NPM_PACKAGE = /^node_modules\/((?:@[^/]+\/)?[^/]+)\//

/** The costs do not overlap, and the largest is first. Idle time and code without names count for none. */
export function rankCosts(
  profile: Profile,
  { threads = profile.threads }: RankingOptions = {},
): RankedCost[] {
  const roles = rolesOf(profile.frames, profile.kind === 'off-cpu', packagesWithGoroutines(profile))
  const tallies = new Map<string, Tally>()
  let busy = 0
  for (const { name, tree } of threads) {
    const { self } = busyPart(tree, profile.frames)
    const paths: Path[] = []
    tree.frames.forEach((frame, node) => {
      const caller = paths[tree.parents[node] ?? -1] ?? { overhead: activityOfThread(name) }
      const role = roles[frame]
      const path = role === undefined ? caller : descend(caller, role)
      paths.push(path)
      const weight = self[node] ?? 0
      busy += weight
      if (weight > 0) count(tallies, path, weight)
    })
  }
  return [...tallies.values()]
    .map((tally) => costOf(tally, busy))
    .sort((a, b) => b.weight - a.weight)
}

/** Whether one of these frames is certain to be code that the author can change. */
export function authorsCodeTest(frames: readonly Frame[]): (frame: Frame) => boolean {
  const own = new Set(
    rolesOf(frames, true).flatMap(({ frame, isAuthors }) => (isAuthors ? frame : [])),
  )
  return (frame) => own.has(frame)
}

/** The Go packages of the outermost functions. */
function packagesWithGoroutines({ frames, threads }: Profile): Set<string> {
  const packages = new Set<string>()
  for (const { tree } of threads) {
    const isBelowRoot: boolean[] = []
    tree.frames.forEach((id, node) => {
      const frame = frames[id]
      const isBelow = isBelowRoot[tree.parents[node] ?? -1] ?? false
      const isRoot = !isBelow && frame !== undefined && frame.layer !== 'stdlib'
      const path = isRoot ? goPackage(frame.name) : undefined
      if (path?.includes('/')) packages.add(path)
      isBelowRoot.push(isBelow || path !== undefined)
    })
  }
  return packages
}

function rolesOf(
  frames: readonly Frame[],
  includesWaits: boolean,
  withGoroutines: ReadonlySet<string> = new Set(),
): Role[] {
  const isOwn = ownCodeTest(frames)
  return frames.map((frame) => {
    const { layer, file } = frame
    const activity = activityOfFrame(frame)
    const npmPackage = NPM_PACKAGE.exec(file)?.[1]
    const isOurs = isAgent(layer) || layer === 'runtime' || layer === 'telemetry'
    const isAuthors = isOwn(frame) || isGossipLibrary(frame) || (isOurs && npmPackage === undefined)
    const wait = includesWaits ? undefined : waitOf(frame)
    const overhead = OVERHEADS.find((one) => one === activity) ?? wait
    const isNamed = !isUnnamed(frame)
    return {
      frame,
      isAuthors: isAuthors && isNamed,
      isLibrary: layer === 'library' && isNamed,
      isDelegate: withGoroutines.has(goPackage(frame.name) ?? ''),
      activity,
      overhead,
      npmPackage,
      call: callOf(frame),
      isEntry: isEntryPoint(frame) && file !== MEMBER_PROGRAM_FILE,
      endsOwner: file === SYSTEM_CALL_FILE || interpreterOf(frame)?.remedy !== undefined,
      hasUnknownOwner:
        (layer === 'native' || layer === 'python') && isNamed && !interpreterOf(frame),
    }
  })
}

/** V8's profiles of the built-in agent have frames for its calls. Those that could not be told have a name in brackets. */
function callOf(frame: Frame): string | undefined {
  const isNamedCall = frame.file === SYSTEM_CALL_FILE && !frame.name.startsWith('(')
  return isNamedCall ? frame.name : (GO_CALL.exec(frame.name)?.[1] ?? systemCallIn([frame]))
}

function descend(caller: Path, role: Role): Path {
  const { frame } = role
  // A round trip's sleep counts for the function that slept, unlike the CPU time for sleeping and waking.
  if (frame.layer === 'waiting' && !OVERHEADS.some((one) => one === caller.overhead))
    return { owner: caller.owner, innermost: frame }
  const isInNode =
    caller.isInNode ||
    ['node', 'v8', 'script'].includes(frame.layer) ||
    isAgent(frame.layer) ||
    frame.name === '(program)'
  // The outermost overhead is the cause of those below it, as when logging waits for a lock.
  const overhead = caller.overhead ?? role.overhead
  const isNodeIo = isInNode && frame.file === '' && NODE_IO.test(frame.name)
  const activity = caller.activity ?? (isNodeIo ? 'system calls' : role.activity)
  // In Node.js, a function without a known owner is built in.
  const mayOwn = !isInNode && !overhead && !activity
  if (role.isAuthors || (role.hasUnknownOwner && mayOwn))
    return role.isEntry
      ? { owner: caller.owner, entry: frame, innermost: frame, isInNode }
      : { owner: frame, isInNode }
  if (mayOwn && standsIn(role, caller)) return { owner: frame, isOwnedByLibrary: true }
  const keepsOwner = !role.endsOwner || caller.owner?.file.endsWith('.py')
  return {
    owner: keepsOwner ? caller.owner : undefined,
    isOwnedByLibrary: caller.isOwnedByLibrary,
    entry: caller.entry,
    call: caller.call ?? role.call,
    overhead,
    activity,
    npmPackage: role.npmPackage ?? caller.npmPackage,
    innermost: saysLess(frame, caller.innermost) ? caller.innermost : frame,
    isInNode,
  }
}

/** Whether a library's function is charged in place of the author's. */
function standsIn(role: Role, { owner, isOwnedByLibrary }: Path): boolean {
  if (!role.isLibrary || role.isEntry) return false
  if (owner === undefined || isOwnedByLibrary) return true
  return role.isDelegate && owner.layer !== 'own' && isGossipLibrary(owner)
}

/** The kernel says less than the code that called it, and Python's interpreter less than the function that it runs. */
function saysLess(frame: Frame, caller: Frame | undefined): boolean {
  if (isUnnamed(frame)) return true
  if (caller === undefined) return false
  if (frame.layer === 'kernel') return caller.layer !== 'kernel'
  return caller.file.endsWith('.py') && !frame.file.endsWith('.py')
}

function subjectOf(path: Path): Subject | undefined {
  const { owner, overhead, activity, npmPackage, call, entry, innermost } = path
  const group = (kind: Subject['kind'], name: string) => ({ kind, name, file: '', line: 0 })
  const single = ({ name, file, line }: Frame) => ({ kind: 'function' as const, name, file, line })
  if (owner?.file === MEMBER_PROGRAM_FILE) return group('runtime', "swimbench's member program")
  if (overhead !== undefined) return group('activity', overhead)
  if (owner !== undefined) return single(owner)
  if (npmPackage !== undefined) return group('package', npmPackage)
  if (activity === 'system calls' && call) return group('activity', `the system call ${call}`)
  if (activity !== undefined) return group('activity', activity)
  if (path.isInNode)
    return entry ? { ...single(entry), kind: 'runtime' } : group('runtime', 'Node.js itself')
  if (innermost === undefined) return undefined
  const interpreter = interpreterOf(innermost)
  if (interpreter !== undefined) return group('runtime', interpreter.name)
  return { ...single(innermost), kind: isEntryPoint(innermost) ? 'runtime' : 'function' }
}

function count(tallies: Map<string, Tally>, path: Path, weight: number): void {
  const subject = subjectOf(path)
  if (subject === undefined) return
  const key = Object.values(subject).join('\n')
  const tally: Tally = tallies.get(key) ?? {
    subject,
    callers: new Map(),
    calls: new Map(),
    weight: 0,
  }
  tallies.set(key, tally)
  tally.weight += weight
  if (subject.kind === 'activity' && path.owner !== undefined)
    tally.callers.set(path.owner, (tally.callers.get(path.owner) ?? 0) + weight)
  if (subject.kind === 'function' && path.call !== undefined)
    tally.calls.set(path.call, (tally.calls.get(path.call) ?? 0) + weight)
}

function costOf({ subject, callers, calls, weight }: Tally, busy: number): RankedCost {
  const mainOf = <Key>(parts: ReadonlyMap<Key, number>): Key | undefined =>
    [...parts].find(([, part]) => part > weight / 2)?.[0]
  const [main, call] = [mainOf(callers), mainOf(calls)]
  const caller = main && { caller: { name: main.name, file: main.file, line: main.line } }
  return { ...subject, ...caller, ...(call && { call }), weight, share: weight / busy }
}
