/**
 * Turns Ctrl-C, SIGTERM, a closed terminal or the exit of the parent npx into an abort signal. The first signal asks
 * for an orderly stop, and a second exits at once. npm forwards the terminal's signal to its child, which therefore
 * receives it twice at the same moment, so a second signal counts only after a pause.
 */
import { INTERRUPTED_EXIT_CODE } from './errors.ts'
import { whenLauncherEnds } from './launcher.ts'

const SECOND_SIGNAL_AFTER_MS = 500
const SIGNALS = ['SIGINT', 'SIGTERM', 'SIGHUP'] as const

export type Interruption = Disposable & {
  readonly signal: AbortSignal
  /** Declares that the command keeps only the runs that finish, as a comparison does. */
  discardsRuns(): void
}

const listening = new Set<AbortSignal>()
const discarding = new WeakSet<AbortSignal>()

/** Whether the command has been asked to stop. It is for long work that is given no signal, such as a library's build. */
export function isStopping(): boolean {
  return [...listening].some(({ aborted }) => aborted)
}

/** Aborted once the runs under way are of no further use. Undefined if the command keeps an interrupted run. */
export function discardSignal(): AbortSignal | undefined {
  return [...listening].find((signal) => discarding.has(signal))
}

export function listenForInterruption(onFirst: () => void): Interruption {
  const controller = new AbortController()
  listening.add(controller.signal)
  let firstAtMs = 0
  const interrupt = () => {
    if (controller.signal.aborted) return
    firstAtMs = performance.now()
    onFirst()
    controller.abort()
  }
  const onSignal = () => {
    const isSecond = controller.signal.aborted
    if (isSecond && performance.now() - firstAtMs > SECOND_SIGNAL_AFTER_MS) {
      process.exit(INTERRUPTED_EXIT_CODE)
    }
    interrupt()
  }
  for (const signal of SIGNALS) process.on(signal, onSignal)
  const launcher = whenLauncherEnds(interrupt)
  return {
    signal: controller.signal,
    discardsRuns: () => void discarding.add(controller.signal),
    [Symbol.dispose]() {
      listening.delete(controller.signal)
      launcher[Symbol.dispose]()
      for (const signal of SIGNALS) process.off(signal, onSignal)
    },
  }
}
