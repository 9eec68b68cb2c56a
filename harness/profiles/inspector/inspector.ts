/**
 * V8's own profiler, used through the inspector of a running Node process. It needs no flags, and only the permission
 * to signal the process. It names the JavaScript functions of every thread, but shows no native code. It samples
 * wall-clock time, so waiting shows in the profile too.
 */

import { readlinkSync } from 'node:fs'
import { plural } from '../../../analysis/formatting/format.ts'
import { parseCpuProfile, timedCpuSamples } from '../../../analysis/profiles/readers/cpu-profile.ts'
import { periodProfile } from '../../../analysis/profiles/readers/period-profile.ts'
import type { Finding } from '../../../analysis/records/findings/finding.ts'
import { mergeProfiles } from '../../../analysis/stacks/merge-profiles.ts'
import type { Profile } from '../../../analysis/stacks/profile.ts'
import type { Target } from '../../capture/target/target.ts'
import type { Watch } from '../../cluster/attach-instrument.ts'
import { messageOf } from '../../machine/errors.ts'
import { readCommandLine, readThreads, unlessGone } from '../../machine/process-info.ts'
import { unavailable } from '../../machine/tools/tool.ts'
import { viewOf } from '../../machine/views/view.ts'
import { onlyOnce } from '../../machine/wait.ts'
import type { Backend, Profiled, ProfilerOptions, RawData } from '../backend.ts'
import { isNode } from '../process-runtime.ts'
import { sourceLocator } from '../source-maps.ts'
import type { InspectedThread } from './inspector-client.ts'
import { InspectorSession, threadFileName } from './inspector-session.ts'
import { ON_ANY_PORT, requireNode } from './node-process.ts'

/**
 * At shorter intervals, a thread may do nothing but handle the sampler's signals for milliseconds, and all those samples
 * show one place. They cannot be told from one long call, so the margins treat them as one.
 */
const PROGRESS_US_MIN = 50
const END_POLL_MS = 100
const READ_OWN_TID = {
  expression: "require('node:fs').readlinkSync('/proc/thread-self')",
  includeCommandLineAPI: true,
  silent: true,
}

export const inspector: Backend = {
  name: 'inspector',
  attaches: true,
  supportsOffCpu: false,
  samplesWallClock: true,
  launch: (_, program) => ({
    // Port 0 picks a free port, because the default port may be taken by another agent or program. The built-in agent
    // must keep its compiled code when sampling starts, so it must have none that `#startSampling` would have to discard.
    nodeOptions: [ON_ANY_PORT, ...(program?.isOurs === false ? [] : ['--no-use-osr'])],
    withoutInlining: true,
  }),
  requireAttachable: requireNode,
  members: (target) => [target.pid, ...otherMembers(target)].map((pid) => [pid]),
  membersMax: 8,

  async availability(machine) {
    if (machine.read('/proc/self/status') === undefined && !(await machine.run('lsof', ['-v'])))
      return unavailable('finding the inspector port needs /proc or lsof', 'Install lsof.')
    return { ok: true, version: machine.nodeVersion.replace(/^v/, '') }
  },

  async watch(target, options) {
    await using resources = new AsyncDisposableStack()
    const open = async (pid: number): Promise<InspectorWatch> => {
      const session = await InspectorSession.open({ pid, isOurs: target.isOurs }, options.signal)
      return resources.use(new InspectorWatch(target, pid, session, options))
    }
    // If one member cannot be inspected, the others need not be tried.
    const inspected = await open(target.pid)
    const opened = await Promise.allSettled(otherMembers(target).map(open))
    const others = opened.flatMap((one) => (one.status === 'fulfilled' ? [one.value] : []))
    const unread = opened.flatMap((one): Finding[] => {
      if (one.status === 'fulfilled') return []
      const message = `another member could not be profiled: ${messageOf(one.reason)}`
      return [{ code: 'thread-unread', message, advice: null }]
    })
    const watches = [inspected, ...others]
    await Promise.all(watches.map((watch) => watch.start(options.signal)))
    // Node waits for its debugger before it exits, which would hide the crash of another member.
    const releaseEnded = (): void => {
      for (const watch of others) if (watch.ended) watch.stop().catch(() => {})
    }
    resources.use(setInterval(releaseEnded, END_POLL_MS).unref())
    const cleanup = resources.move()
    return {
      get ended() {
        return inspected.ended
      },
      async stop() {
        const results = await Promise.all(watches.map((watch) => watch.stop()))
        return {
          profiles: mergeProfiles(
            '',
            results.flatMap(({ profiles }) => profiles),
          ),
          raw: results.flatMap(({ raw }) => raw),
          warnings: [...unread, ...results.flatMap(({ warnings }) => warnings)],
        }
      },
      [Symbol.asyncDispose]: () => cleanup.disposeAsync(),
    }
  },
}

/**
 * The main processes of the other members whose inspectors can be opened. The built-in agent's peers are not started for
 * it. Node behind a wrapper has the default port, which only one member in each network namespace can take.
 */
function otherMembers(target: Target): number[] {
  if (target.program?.isOurs) return []
  const others = (target.members?.() ?? []).map(({ pid }) => pid).filter(isNode)
  const portOf = (pid: number): string | number =>
    readCommandLine(pid).includes(ON_ANY_PORT)
      ? pid
      : unlessGone('', () => readlinkSync(`/proc/${pid}/ns/net`))
  const byPort = Map.groupBy([target.pid, ...others], portOf)
  return [...byPort.values()].flatMap((pids) => pids.slice(0, 1)).slice(1)
}

class InspectorWatch implements Watch<Profiled> {
  readonly stop = onlyOnce(() => this.#fetchProfiles())
  readonly #target: Target
  readonly #pid: number
  readonly #session: InspectorSession
  readonly #intervalUs: number
  readonly #periods: ProfilerOptions['periods']
  readonly #workerTids = new Map<InspectedThread, number>()
  #lostThreads = 0

  constructor(
    target: Target,
    pid: number,
    session: InspectorSession,
    { frequencyHz, periods }: ProfilerOptions,
  ) {
    this.#target = target
    this.#pid = pid
    this.#session = session
    this.#periods = periods
    this.#intervalUs = Math.max(1, Math.round(1e6 / frequencyHz))
  }

  get ended(): 'target' | undefined {
    return this.#session.hasEnded ? 'target' : undefined
  }

  async start(signal: AbortSignal): Promise<void> {
    const { threads } = this.#session
    this.#session.onThread = {
      // This worker has only just started and may exit before sampling begins, in which case it is dropped.
      started: (thread) => void this.#startSampling(thread).catch(() => threads.delete(thread)),
      ended: () => {
        this.#lostThreads += 1
      },
    }
    await Promise.all([...threads].map((thread) => this.#startSampling(thread)))
    signal.throwIfAborted()
  }

  async #fetchProfiles(): Promise<Profiled> {
    const raw: RawData[] = []
    const profiles: Profile[] = []
    const warnings: Finding[] = []
    this.#session.onThread = {}
    const locate = sourceLocator(Date.now(), viewOf(this.#pid))
    const fetched = [...this.#session.threads].map(async (thread) => {
      try {
        const { profile } = (await thread.call('Profiler.stop')) as { profile: unknown }
        if (this.#periods !== undefined) {
          const samples = timedCpuSamples(profile, this.#tidOf(thread)?.tid ?? 0, locate)
          profiles.push(periodProfile('wall', samples, this.#periods()))
          return
        }
        const content = JSON.stringify(profile)
        const member = this.#pid === this.#target.pid ? '' : `-${this.#pid}`
        raw.push({ name: `${threadFileName(thread)}${member}.cpuprofile`, content })
        const joinsStreaks = this.#intervalUs < PROGRESS_US_MIN
        const options = { thread: thread.name, locate, joinsStreaks, ...this.#tidOf(thread) }
        const parsed = parseCpuProfile(content, options)
        profiles.push(joinsStreaks ? parsed : evenlyWeighted(parsed))
      } catch (error) {
        warnings.push({
          code: 'thread-unread',
          message: `could not read the samples of thread ${thread.name}: ${messageOf(error)}`,
          advice: 'Use --backend perf, which stores samples outside the process.',
        })
      }
    })
    await Promise.all(fetched)
    if (this.#lostThreads > 0) {
      const message = `samples are missing for ${plural(this.#lostThreads, 'thread')} that exited during the capture`
      warnings.push({ code: 'thread-ended', message, advice: null })
    }
    warnings.push(...(await this.#session.release()))
    return { profiles, raw, warnings }
  }

  async [Symbol.asyncDispose](): Promise<void> {
    await this.#session.release()
  }

  async #startSampling(thread: InspectedThread): Promise<void> {
    // V8's profiler does not know a loop that was optimized while it ran, if that happened before sampling began, and
    // gives its time to the caller. Precise coverage discards all optimized code, and allows none until it is stopped.
    // A process that is not ours must not be slowed down like that, and the built-in agent would lose its warm-up.
    const recompiles = this.#target.program?.isOurs === false
    // The commands are sent together, to avoid waiting for a response to each.
    await Promise.all([
      thread.call('Profiler.enable'),
      thread.call('Profiler.setSamplingInterval', { interval: this.#intervalUs }),
      recompiles && thread.call('Profiler.startPreciseCoverage', { callCount: true }),
      thread.call('Profiler.start'),
      recompiles && thread.call('Profiler.stopPreciseCoverage'),
      recompiles && this.#periods && thread !== this.#session.main && this.#askForTid(thread),
    ])
  }

  /** The workers of a pool share one name, so each is asked. */
  async #askForTid(thread: InspectedThread): Promise<void> {
    const answer = await thread.call('Runtime.evaluate', READ_OWN_TID)
    const link = (answer as { result?: { value?: unknown } }).result?.value
    const tid = Number(/\/(\d+)$/.exec(String(link))?.[1])
    if (tid > 0) this.#workerTids.set(thread, tid)
  }

  /** The kernel's id of the thread. Unless it was asked, it is found by name, because the inspector numbers threads differently. */
  #tidOf(thread: InspectedThread): { readonly tid: number } | undefined {
    if (thread === this.#session.main) return { tid: this.#pid }
    const tid = this.#workerTids.get(thread)
    if (tid !== undefined) return { tid }
    const matches = readThreads(this.#pid).filter(({ name }) => thread.name.slice(0, 15) === name)
    return matches.length === 1 && matches[0] !== undefined ? { tid: matches[0].tid } : undefined
  }
}

/**
 * Gives every sample of a thread the mean interval. In V8's profile a sample lasts until the next one, so a sample after
 * which the sampler had no CPU would outweigh many others.
 */
export function evenlyWeighted(profile: Profile): Profile {
  const sum = (values: readonly number[]): number => values.reduce((all, one) => all + one, 0)
  const threads = profile.threads.map(({ tree: { squares: _, ...tree }, ...thread }) => {
    const interval = sum(tree.self) / (sum(tree.samples) || 1)
    return { ...thread, tree: { ...tree, self: tree.samples.map((count) => count * interval) } }
  })
  return { ...profile, threads }
}
