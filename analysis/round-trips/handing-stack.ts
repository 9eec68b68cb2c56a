/** Recognizes the call in which a function hands work to another thread or process. */
import type { Frame } from '../stacks/profile.ts'
import { isEntryPoint, isOwn } from './sites.ts'
import { purposeOfWait, systemCallIn } from './wait-purpose.ts'

/** Stands for the running time of threads in which the profiler takes no samples. */
export const UNSEEN_THREADS: Frame = {
  name: '(threads without stacks)',
  file: '',
  line: 0,
  layer: 'stdlib',
  isWaiting: false,
  tiers: {},
}

const STARTS_CHILD = /^_*(?:libc_)?(?:system|popen|posix_spawnp?|v?fork|clone3?|wait(?:4|p?id))$/
/** The modules whose asynchronous functions use Node's thread pool, or a child. */
const NODE_POOL = /^node:(?:internal\/)?(?:crypto|zlib|fs|dns|child_process)\b/
const NODE_SYNCHRONOUS = /^(?!exec|spawn).*Sync$|^(?:create\w+|update|digest|final)$/

/** The stack down to its call, if one of the program's functions hands work to another thread or process in it. */
export function handingStack(stack: readonly Frame[]): Frame[] | undefined {
  const at = stack.findLastIndex(isOwn)
  const [caller, call, callees] = [stack[at], stack[at + 1], stack.slice(at + 1)]
  if (caller === undefined || call === undefined || isEntryPoint(caller)) return undefined
  const handsOver =
    (NODE_POOL.test(call.file) && !NODE_SYNCHRONOUS.test(call.name)) ||
    callees.some((frame) => STARTS_CHILD.test(systemCallIn([frame]) ?? frame.name))
  // The frame of a wait would make the work count as scheduling.
  if (!handsOver) return purposeOfWait(callees) === 'thread' ? stack.slice(0, at + 1) : undefined
  return stack.slice(0, at + 2)
}
