/**
 * Performs trials whose clusters run under a tool, such as Valgrind or a profiler. Nothing in them is timed, so they may
 * wait for a CPU, and only memory limits how many start.
 */

import type { Finding } from '../../../analysis/records/findings/finding.ts'
import { interrupted } from '../../machine/errors.ts'
import { RunMonitor } from '../../run/pool/run-monitor.ts'
import { RunQueue } from '../../run/pool/run-queue.ts'
import type { RunOptions } from '../../run/run-options.ts'
import { Countdown } from './countdown.ts'
import type { Context } from './engine.ts'
import { runTrials, type Schedule, type TrialKind, type Turn } from './scheduler.ts'
import type { PlannedTrial } from './trial.ts'

export type ClusterTrial = PlannedTrial & {
  /** `nodes` is the most members that run at once. */
  readonly cluster: Pick<RunOptions, 'program' | 'protocol' | 'nodes'>
}

export type UntimedTurn = Omit<Turn<unknown>, 'rejected' | 'showRunning'> & {
  /** Tells the queue how much memory the cluster will need. Until then it assumes the worst. */
  expectBytes(bytes: number): void
  /** Reports the share of its work that the trial has done. */
  advance(share: number): void
}

export type UntimedPlan<T extends ClusterTrial, R> = Schedule<T, R> &
  Pick<TrialKind<T, R>, 'width' | 'stored' | 'expectedMs'> & {
    /** What the status says, such as "Checking for leaks". */
    readonly activity: string
    perform(trial: T, turn: UntimedTurn): Promise<R>
    /** Why the attempt must be repeated. */
    whyUnusable(record: R): string | undefined
  }

/** For clusters that fail beside each other. */
export const SERIAL_ADVICE = 'If they share a file or a port, pass --serial.'
const STATUS_MS = 1000
const NO_CPU = { cores: 0, typicalCores: 0, startupCpuS: 0 }

/** The plans that are under way. They share one status line, which the latest of them has. */
const activePlans = new WeakMap<Context['observer'], readonly object[]>()

export async function runUntimed<T extends ClusterTrial, R>(
  plan: UntimedPlan<T, R>,
  { signal: stopped, observer }: Pick<Context, 'signal' | 'observer'>,
): Promise<void> {
  using queue = new RunQueue()
  const { groups, width, activity } = plan
  const startMs = performance.now()
  const countdown = new Countdown(groups.flat().length, width, plan.expectedMs(groups[0] ?? []))
  const showStatus = (): void => {
    if (activePlans.get(observer)?.at(-1) !== plan) return
    observer.busy?.(`${activity}: ${countdown.text(performance.now() - startMs)}`)
  }
  using _status = setInterval(showStatus, STATUS_MS)
  const perform = async (trial: T, turn: Turn<R>): Promise<R> => {
    const { signal, partner, rejected } = turn
    const options = { ...trial.cluster, signal, ...(partner && { partner }) }
    using monitor = new RunMonitor(options, true)
    const entry = { options, monitor, clustersMax: plan.width, isRepeat: rejected !== undefined }
    using _queueSlot = await queue.enter({ ...entry, isUntimed: true })
    const advance = (share: number): void =>
      countdown.advance(trial, share, performance.now() - startMs)
    const expectBytes = (rssBytes: number): void => {
      monitor.cost = { ...NO_CPU, rssBytes }
    }
    try {
      return await plan.perform(trial, { ...turn, expectBytes, advance })
    } catch (error) {
      throw signal.aborted ? interrupted('interrupted during an untimed trial', error) : error
    }
  }
  const problemOf: TrialKind<T, R>['problemOf'] = ({ record, error }): Finding | undefined => {
    const message = record === undefined ? error?.message : plan.whyUnusable(record)
    return message === undefined ? undefined : { code: 'unfinished', message, advice: null }
  }
  activePlans.set(observer, [...(activePlans.get(observer) ?? []), plan])
  try {
    await runTrials(plan, { ...plan, perform, problemOf }, { signal: stopped, observer })
  } finally {
    activePlans.set(observer, activePlans.get(observer)?.filter((one) => one !== plan) ?? [])
  }
}
