/** Collects what a cluster's members themselves show to be wrong: exits, hangs, crash reports, races and violations. */

import type { ErrorEvent } from '../../../agent/contract.ts'
import { formatDurationShort } from '../../../analysis/formatting/format.ts'
import type { Conduct } from '../../../analysis/records/conduct.ts'
import type { Finding } from '../../../analysis/records/findings/finding.ts'
import { getOrInsert } from '../../../analysis/records/get-or-insert.ts'
import type { MemberExit } from '../../../analysis/records/member-exit.ts'
import { CrashLog, type LoggedErrors } from '../members/crash-log.ts'
import type { EndRequest, LaunchedProcess } from './launched-process.ts'
import { STOP_TIMEOUT_VARIABLE } from './stop-timeout.ts'
import { ViolationLog } from './violation-log.ts'

/** A simulated process has none of the optional parts. */
export type EndedProcess = Pick<LaunchedProcess, 'addresses'> &
  Partial<Pick<LaunchedProcess, 'unexpectedExit' | 'crashOnStop' | 'crashes' | 'ignoredRequest'>>

export class ConductLog {
  /** In the order in which the processes ended. Includes those that never became ready. */
  readonly #exits: MemberExit[] = []
  /** The first member that ignored each kind of request, and how many did. */
  readonly #hung = new Map<EndRequest['kind'], { first: string; graceMs: number; count: number }>()
  readonly #violations = new ViolationLog()
  readonly #crashes: CrashLog
  readonly #errors: LoggedErrors

  /** The lines of crash reports are taken out of `errors`, for a caller that keeps logged errors. */
  constructor(errors: LoggedErrors = { forget: () => {} }) {
    this.#errors = errors
    this.#crashes = new CrashLog(errors)
  }

  /** Returns false for an ordinary error, which is no misconduct. */
  takeError(event: ErrorEvent): boolean {
    return this.#violations.take(event)
  }

  /** Takes the exit and the fatal reports of a process that has ended. Returns the exit, unless it was an orderly one. */
  takeEnd(process: EndedProcess): MemberExit | undefined {
    for (const crash of process.crashes?.survived ?? [])
      this.#crashes.take(process.addresses, crash)
    if (process.ignoredRequest) this.#takeHang(process.addresses, process.ignoredRequest)
    const exit = process.unexpectedExit ?? process.crashOnStop
    if (exit === undefined) return undefined
    this.#errors.forget(process.crashes?.endingLogLines ?? [])
    this.#exits.push(exit)
    return exit
  }

  #takeHang([first = '']: readonly string[], { kind, graceMs }: EndRequest): void {
    getOrInsert(this.#hung, kind, () => ({ first, graceMs, count: 0 })).count++
  }

  findings(): Finding[] {
    return [...this.#hung].map(([kind, { first, graceMs, count }]) => ({
      code: `hung-on-${kind}`,
      message: `${first}${count > 1 ? ` and ${count - 1} more` : ''} had to be killed ${formatDurationShort(graceMs / 1000)} after being told to ${kind}`,
      advice: `Look for a deadlock in its shutdown. A member must exit on leave, on shutdown and at the end of stdin. If it needs longer to drain, set ${STOP_TIMEOUT_VARIABLE}, for example to 1m.`,
    }))
  }

  recorded(secondsAt: (atNs: number) => number): Pick<Conduct, 'exits' | 'crashes' | 'violations'> {
    return {
      ...(this.#exits.length > 0 && { exits: [...this.#exits] }),
      ...this.#crashes.recorded(secondsAt),
      ...this.#violations.recorded(secondsAt),
    }
  }
}

/** The exit of a member whose adapter failed is our doing, and this warning says so. */
export function adapterFailures(
  processes: readonly Partial<Pick<LaunchedProcess, 'name' | 'adapterFailure'>>[],
): Finding[] {
  const failed = processes.find(({ adapterFailure }) => adapterFailure !== undefined)
  if (failed === undefined) return []
  const message = `swimbench killed ${failed.name}, because ${failed.adapterFailure}`
  const advice =
    "Check the adapter, and whether the member hung. If it is only slow, raise the adapter's timeoutMs."
  return [{ code: 'adapter-failed', message, advice }]
}
