/** Warns of truncated stacks, which do not reach their thread's entry function, and of functions without names. */

import type { Finding } from '../../../analysis/records/findings/finding.ts'
import type { Layer } from '../../../analysis/records/layer-names.ts'
import { objectName } from '../../../analysis/stacks/frame-name.ts'
import { summarizeProfile } from '../../../analysis/stacks/hottest.ts'
import { KERNEL_FILE } from '../../../analysis/stacks/layers.ts'
import type { Profile } from '../../../analysis/stacks/profile.ts'
import type { Runtime } from '../process-runtime.ts'

const CUT_SHARE_MIN = 0.02
/**
 * A receive buffer of 64 KiB in the main loop hides the loop's callers from perf. If nearly all stacks of a thread start
 * at one function of the program, they lack only the start-up code that they all share.
 */
const MAIN_LOOP_SHARE_MIN = 0.9
const PROGRAM_LAYERS: readonly Layer[] = ['own', 'library', 'native']
const UNNAMED_SHARE_MIN = 0.1
/** Entry functions of threads. Go's stacks begin in its runtime, whose scheduler has its own stack. */
const THREAD_START =
  /^(?:(?:\w+::)?main|std::.*::__rust_begin_short_backtrace.*|_?_?start(?:_thread)?|thread_(?:start|native_entry)|_?_?clone3?|_?_?libc_start\w*|runtime\.(?:goexit|mstart|mcall|systemstack|sysmon|morestack|rt0_go))$/

const ADVICE: Readonly<Record<Runtime, string | null>> = {
  node: 'libc and FFI calls have no frame pointers. --backend inspector shows the JavaScript callers.',
  jvm: 'Start the JVM with -XX:+PreserveFramePointer, or use --backend async-profiler.',
  go: 'Old Go versions lose the callers of some runtime code, and C code needs -fno-omit-frame-pointer.',
  python: 'perf cannot unwind through Python functions, so only the innermost one is named.',
  native:
    'perf copies at most 64 KiB of each stack (16 KiB with --off-cpu or without root). Look for large local buffers.',
}

/** Returns a warning about truncated stacks, or undefined if only a few are truncated. */
export function cutStacksWarning(
  profiles: readonly Profile[],
  runtime: Runtime = 'native',
): Finding | undefined {
  let [truncatedSamples, totalSamples] = [0, 0]
  for (const { frames, threads } of profiles.filter(({ kind }) => kind === 'on-cpu')) {
    for (const { tree } of threads) {
      const reachesThreadStart: boolean[] = []
      const roots: number[] = []
      const truncatedByRoot = new Map<number, number>()
      tree.samples.forEach((samples, node) => {
        const parent = tree.parents[node] ?? 0
        const frame = frames[tree.frames[node] ?? -1]
        const caller = tree.parents[parent] === 0 ? frames[tree.frames[parent] ?? -1] : undefined
        // Without libc's debug symbols, the function that starts a thread has no name.
        const isCalledByLibc =
          caller?.name === '[unknown]' && /^lib(?:c|pthread)\b/.test(caller.file)
        reachesThreadStart.push(
          reachesThreadStart[parent] === true ||
            THREAD_START.test(frame?.name ?? '') ||
            (isCalledByLibc && frame?.layer !== 'kernel'),
        )
        totalSamples += samples
        const root = parent === 0 ? node : (roots[parent] ?? node)
        roots.push(root)
        if (reachesThreadStart[node]) return
        truncatedByRoot.set(root, (truncatedByRoot.get(root) ?? 0) + samples)
      })
      const threadSamples = tree.samples.reduce((sum, samples) => sum + samples, 0)
      for (const [root, samples] of truncatedByRoot) {
        const { layer = 'native' } = frames[tree.frames[root] ?? -1] ?? {}
        const isMainLoop =
          runtime === 'native' &&
          PROGRAM_LAYERS.includes(layer) &&
          samples >= MAIN_LOOP_SHARE_MIN * threadSamples
        if (!isMainLoop) truncatedSamples += samples
      }
    }
  }
  if (totalSamples === 0 || truncatedSamples / totalSamples < CUT_SHARE_MIN) return undefined
  const message = `${Math.round((100 * truncatedSamples) / totalSamples)} % of the stacks lack their outermost callers`
  return { code: 'stacks-cut', message, advice: ADVICE[runtime] }
}

/** Returns a warning if much of the time is spent in or below unnamed functions of the executable. */
export function strippedWarning(
  [profile]: readonly Profile[],
  executable: string | undefined,
): Finding | undefined {
  if (profile === undefined) return undefined
  const { functions, busy } = summarizeProfile(profile)
  const name = executable && objectName(executable)
  const unnamed = functions.find(({ frame }) => frame.name === '[unknown]' && frame.file === name)
  if (unnamed === undefined || unnamed.total < UNNAMED_SHARE_MIN * busy) return undefined
  if (name !== executable) {
    return {
      code: 'symbols-missing',
      message: `functions of ${name} have no names, and its file was replaced or deleted after it started`,
      advice: 'Restart it from a build with symbols, and profile it again.',
    }
  }
  return {
    code: 'symbols-missing',
    message: `functions of ${executable} have no names because it is stripped`,
    advice:
      'Build it with symbols (Cargo: strip = false; gcc: omit -s), or install its debug symbols.',
  }
}

/** Returns a warning if the kernel was sampled, but none of its functions has a name. */
export function kernelNamesWarning(profiles: readonly Profile[]): Finding | undefined {
  const inKernel = profiles.flatMap(({ frames }) =>
    frames.filter(({ file }) => file === KERNEL_FILE),
  )
  if (inKernel.length === 0 || inKernel.some(({ name }) => name !== KERNEL_FILE)) return undefined
  return {
    code: 'symbols-missing',
    message: 'kernel functions have no names; reading them usually needs CAP_SYSLOG',
    advice:
      'In a container, add --cap-add SYSLOG. The sysctl kernel.kptr_restrict must be below 2.',
  }
}
