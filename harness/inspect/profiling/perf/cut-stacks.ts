/**
 * Warns of stacks that are cut off before they reach the function that their thread began in. perf finds
 * callers by frame pointers; libc, and calls through koffi, use that register for something else.
 */
import type { Profile, ProfileThread } from '../../../../analysis/readers/profiles/profile.ts'
import type { Warning } from '../../../../analysis/records/run-record.ts'

const WORTH_SAYING = 0.02
/** Those of Go begin in its runtime. */
const THREAD_START =
  /^(?:_?_?start(?:_thread)?|thread_start|_?_?clone3?|_?_?libc_start\w*|runtime\.(?:goexit|mstart|rt0_go)(?:\.abi0)?)$/

/** Undefined when few stacks are cut. */
export function cutStacksWarning(profiles: readonly Profile[]): Warning | undefined {
  let [cut, all] = [0, 0]
  for (const { frames, threads } of profiles.filter(({ kind }) => kind === 'on-cpu')) {
    const isStart = frames.map(({ name }) => THREAD_START.test(name))
    for (const { tree } of threads) {
      const roots = rootsOf(tree)
      tree.samples.forEach((samples, node) => {
        all += samples
        if (isStart[tree.frames[roots[node] ?? 0] ?? -1] !== true) cut += samples
      })
    }
  }
  if (all === 0 || cut / all < WORTH_SAYING) return undefined
  const percent = Math.round((100 * cut) / all)
  return {
    code: 'stacks-cut',
    message: `${percent} % of the stacks are truncated by code without frame pointers, such as libc and FFI calls`,
    advice: 'For Node.js, --backend inspector shows the JavaScript callers.',
  }
}

/** The outermost call above each node. */
function rootsOf({ parents }: ProfileThread['tree']): number[] {
  const roots: number[] = []
  parents.forEach((parent, node) => {
    roots.push(parent <= 0 ? node : (roots[parent] ?? node))
  })
  return roots
}
