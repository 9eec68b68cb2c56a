/**
 * Sets apart the work that every member has, and that says nothing about where to start: the system calls that carry the ping and
 * its ack, and the loop that receives. A compiler inlines much into that loop, so it often has the most samples. It is recognized by
 * its place, and not by its name: it is above the call that receives, and either outermost there or above the call that sends too.
 */
import { getOrInsert } from '../../records/get-or-insert.ts'
import { isEntryPoint } from '../../round-trips/sites.ts'
import { systemCallIn } from '../../round-trips/wait-purpose.ts'
import { goPackage, JVM_FILE, namespacesOf } from '../../stacks/code-origin.ts'
import type { Frame } from '../../stacks/profile.ts'
import { activityOfFrame, waitOf } from '../metrics/activities.ts'

type Stack = readonly Frame[]

export const FIXED_COSTS = {
  packets: '(receiving and sending)',
  loop: '(the receive loop, with inlined code)',
} as const

/** The names of the system calls, and of their functions in libc. The kernel's `sock_` functions show a socket behind `read` and `write`. */
const RECEIVES =
  /^(?:__libc_|__)?(?:recv(?:from|m?msg)?|accept4?|epoll_p?wait2?|p?poll|p?select6?|sock_read_iter)$/
const SENDS = /^(?:__libc_|__)?(?:send(?:to|m?msg|6)?|sock_write_iter)$/
/** The sockets of Java, Go, Node.js and asyncio run much code of their own around those calls, and so do Java's selectors. */
const SOCKET_API =
  /^(?:java\.net\.DatagramSocket|sun\.nio\.ch\.DatagramChannelImpl)\.(?:send|receive)$|^sun\.nio\.ch\.SelectorImpl\.select|^net\.\(\*(?:UDPConn|conn)\)\.(?:Read|Write)|^Socket\.send$|^_SelectorDatagramTransport\.sendto$/
const PACKETS = fixedFrame(FIXED_COSTS.packets)
const LOOP = fixedFrame(FIXED_COSTS.loop)

/** The tests of a stack look only below its innermost own function. */
type Loops = {
  readonly isLoop: (frame: Frame) => boolean
  readonly receives: (stack: Stack) => boolean
  readonly sends: (stack: Stack) => boolean
}

/** Returns the stack by which each of `stacks` is to be ranked. */
export function withFixedCostsApart(
  stacks: readonly Stack[],
  isOwn: (frame: Frame) => boolean,
): (stack: Stack) => Stack {
  const { isLoop, receives, sends } = loopsAmong(stacks, isOwn)
  return (stack) => {
    const callees = stack.slice(stack.findLastIndex(isOwn) + 1)
    const activities = callees.flatMap((frame) => activityOfFrame(frame) ?? [])
    // A log may go to a socket too.
    if (activities.includes('logging')) return stack
    const isInSocket = callees.some(({ name }) => SOCKET_API.test(name))
    if (isInSocket || receives(stack) || sends(stack)) return [PACKETS]
    const owner = stack.findLast(isOwn)
    if (owner === undefined || !hidesInlined(owner)) return stack
    if (!isEntryPoint(owner) && !isLoop(owner)) return stack
    // A call into the standard library, such as one that compiles a regular expression, shows where in the loop to look.
    if (!isEntryPoint(owner) && isStandardCall(callees[0])) return stack
    const inLibrary = callees.some((frame) => isLibrary(frame) && !isLoop(frame))
    return activities.length > 0 || inLibrary || callees.some(waitOf) ? callees : [LOOP]
  }
}

export function loopsAmong(stacks: readonly Stack[], isOwn: (frame: Frame) => boolean): Loops {
  const calls = new Map<Frame, string>()
  const callOf = (frame: Frame): string =>
    getOrInsert(calls, frame, () => systemCallIn([frame]) ?? (isBelowCode(frame) ? frame.name : ''))
  const calleesOf = (stack: Stack): Stack => stack.slice(stack.findLastIndex(isOwn) + 1)
  const makes = (call: RegExp, stack: Stack): boolean =>
    calleesOf(stack).some((frame) => call.test(callOf(frame)))
  const callersOf = (call: RegExp): Frame[][] =>
    stacks
      .filter((stack) => makes(call, stack))
      .map((stack) => stack.filter((frame) => isOwn(frame) && !isEntryPoint(frame)))
  const senders = new Set(callersOf(SENDS).flat().map(keyOf))
  const loops = new Set(
    callersOf(RECEIVES).flatMap((own) =>
      own.map(keyOf).filter((key, depth) => depth === 0 || senders.has(key)),
    ),
  )
  // An executor such as Tokio's has the program's futures inlined into it.
  for (const stack of stacks) {
    const drivers = stack.slice(0, Math.max(0, stack.findLastIndex(isOwn))).filter(isLibrary)
    for (const frame of drivers) loops.add(keyOf(frame))
  }
  return {
    isLoop: (frame) => hidesInlined(frame) && loops.has(keyOf(frame)),
    receives: (stack) => makes(RECEIVES, stack),
    sends: (stack) => makes(SENDS, stack),
  }
}

function isStandardCall(callee: Frame | undefined): boolean {
  return callee?.layer === 'stdlib' && namespacesOf(callee.name) !== undefined
}

function isLibrary({ layer }: Frame): boolean {
  return layer === 'library'
}

/** Go and the JVM record what they have inlined, and scripts are profiled without inlining. */
function hidesInlined({ name, file, layer }: Frame): boolean {
  const isScript = layer === 'script' || /\.(?:py|[cm]?[jt]s)$/.test(file)
  return !isScript && file !== JVM_FILE && goPackage(name) === undefined
}

/** Rust's futures have a `poll` too, and a library may have a `send`. Node's bindings have no file. */
function isBelowCode({ file, layer }: Frame): boolean {
  return layer === 'kernel' || file === '' || /^(?:libc|libpthread|ld-musl)[-.]/.test(file)
}

/** The profiles of one recording have separate frames for the same function. */
function keyOf({ name, file }: Frame): string {
  return `${file}\n${name}`
}

function fixedFrame(name: string): Frame {
  return { name, file: '', line: 0, layer: 'stdlib', isWaiting: false, tiers: {} }
}
