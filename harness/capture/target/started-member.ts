/** A member that was started only to be inspected. Disposing of it stops it, with any tool that it runs under. */
import { setTimeout as sleep } from 'node:timers/promises'
import type { AgentEvent } from '../../../agent/contract.ts'
import type { LaunchedProcess, ProcessObserver } from '../../cluster/processes/launched-process.ts'
import { REPORT_MS_MAX } from '../../cluster/processes/process-cluster.ts'
import { STOP_TIMEOUT_VARIABLE, stopTimeoutMs } from '../../cluster/processes/stop-timeout.ts'
import { UserError } from '../../machine/errors.ts'
import { removeLeftovers } from '../../machine/files/write.ts'
import { nowNs } from '../../machine/now-ns.ts'
import {
  descendantsOf,
  isRunnable,
  isRunning,
  killProcess,
  type ProcessInfo,
} from '../../machine/process-info.ts'

const POLL_MS = 100

/** `line` is called for every line that the member writes, `event` for every event. */
export type MemberListener = {
  readonly line?: (text: string) => void
  readonly event?: (event: AgentEvent) => void
}

/** Passes the output of the member at `address` to its listeners. */
export function observerOf(
  address: string,
  listeners: ReadonlySet<MemberListener>,
): ProcessObserver {
  return {
    line({ addresses }, text) {
      if (addresses.includes(address)) for (const one of listeners) one.line?.(text)
    },
    event(_, event) {
      if (event.agent === address) for (const one of listeners) one.event?.(event)
    },
  }
}

type Stats = Extract<AgentEvent, { readonly event: 'stats' }>

type Surroundings = {
  /** Files that a tool has it write. */
  readonly leftovers?: readonly string[] | undefined
  readonly note?: ((text: string) => void) | undefined
}

export class StartedMember implements AsyncDisposable {
  readonly process: LaunchedProcess
  readonly #listeners: Set<MemberListener>
  readonly #leftovers: readonly string[]
  readonly #note: (text: string) => void

  /** The caller passes the member's output to `listeners`. */
  constructor(
    started: LaunchedProcess,
    listeners: Set<MemberListener>,
    { leftovers = [], note = () => {} }: Surroundings = {},
  ) {
    this.process = started
    this.#listeners = listeners
    this.#leftovers = leftovers
    this.#note = note
  }

  /** The returned function removes the listener again. */
  listen(listener: MemberListener): () => void {
    this.#listeners.add(listener)
    return () => this.#listeners.delete(listener)
  }

  /**
   * Asks the member to report its probe cycles and counters now. When this resolves, the listeners have them.
   * Undefined if no answer came in time.
   */
  async report(): Promise<Stats | undefined> {
    const askedAtNs = nowNs()
    const answer = Promise.withResolvers<Stats | undefined>()
    const stopListening = this.listen({
      event: (event) => {
        if (event.event === 'stats' && event.timeNs >= askedAtNs) answer.resolve(event)
      },
    })
    using _timer = setTimeout(() => answer.resolve(undefined), REPORT_MS_MAX)
    void this.process.finished.then(() => answer.resolve(undefined))
    this.process.send({ command: 'report' })
    return await answer.promise.finally(stopListening)
  }

  /** Stops the member gracefully. A tool that it runs under gets `flushMs` to write its results. */
  async stop(flushMs?: number): Promise<void> {
    await this.#end(() => this.process.stop(flushMs))
  }

  /**
   * Stops a member that a tool has started, and gives the tool `flushMs` to write its results. Only the member gets a
   * signal: the usual way to stop a member would end the tool too, or give it no time. Throws if the member keeps running.
   */
  async interruptUnderTool(flushMs: number): Promise<void> {
    const descendants = descendantsOf(this.process.pid)
    for (const descendant of descendants) killProcess(descendant, 'SIGINT')
    const [member] = descendants
    const patienceMs = Math.max(flushMs, stopTimeoutMs())
    if (member !== undefined && !(await endsInTime(member, stopTimeoutMs(), flushMs))) {
      this.#note(
        `The member has not exited ${stopTimeoutMs() / 1000} s after SIGINT, and the tool writes its results only after that. Waiting up to ${patienceMs / 1000} s more.`,
      )
      if (!(await endsInTime(member, patienceMs, flushMs))) {
        await this.kill()
        throw new UserError(
          'the member did not exit after SIGINT, and the tool writes its results only after that',
          {
            suggestion: `Let its SIGINT handler end the process, or use swimbench flamegraph without --backend. If it only needs longer, set ${STOP_TIMEOUT_VARIABLE}, for example to 10m.`,
          },
        )
      }
    }
    await Promise.race([this.process.exited, sleep(flushMs, undefined, { ref: false })])
    await this.stop(0)
  }

  async kill(): Promise<void> {
    await this.#end(() => this.process.kill())
  }

  async [Symbol.asyncDispose](): Promise<void> {
    await this.stop()
  }

  /** Ends the member with `terminate`, and then kills the processes that a tool has started beside it. */
  async #end(terminate: () => Promise<unknown>): Promise<void> {
    const descendants = descendantsOf(this.process.pid)
    const ending = terminate()
    await this.process.exited
    for (const descendant of descendants) killProcess(descendant)
    await ending
    await removeLeftovers(this.#leftovers)
  }
}

/** Only the time that it sleeps counts towards `asleepMs`, because a member may be busy writing its samples for up to `busyMs`. */
async function endsInTime(member: ProcessInfo, asleepMs: number, busyMs: number): Promise<boolean> {
  const left = { asleepMs, busyMs }
  while (isRunning(member)) {
    if (left.asleepMs <= 0 || left.busyMs <= 0) return false
    left[isRunnable(member.pid) ? 'busyMs' : 'asleepMs'] -= POLL_MS
    await sleep(POLL_MS)
  }
  return true
}
