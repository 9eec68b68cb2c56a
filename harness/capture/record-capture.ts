/**
 * The steps that all captures share: create the folders, open the target, let a tool watch it, and store the record.
 * After a failure the folders are removed, except for the raw data of a tool or of members that failed.
 */
import { readdirSync, statSync } from 'node:fs'
import { join, relative } from 'node:path'
import { describeExits, lastLinesOf } from '../../analysis/judgement/failures/member-exits.ts'
import type { CaptureRecord } from '../../analysis/records/capture-record.ts'
import type { Finding } from '../../analysis/records/findings/finding.ts'
import type { MemberExit } from '../../analysis/records/member-exit.ts'
import { CYCLE_SOURCE_WORDS } from '../../analysis/records/probe-cycles.ts'
import { attachInstrument, type Watch } from '../cluster/attach-instrument.ts'
import type { TimeWindow } from '../cluster/packets/probe-log.ts'
import { OUTPUT_FILE } from '../cluster/processes/member-output.ts'
import { readCommit } from '../machine/commit.ts'
import { readEnvironment } from '../machine/environment.ts'
import { interrupted, UserError } from '../machine/errors.ts'
import { removeFolder } from '../machine/files/write.ts'
import { readProcess } from '../machine/process-info.ts'
import { abandonRun, createCapture, type RunFolders, writeCapture } from '../store/store.ts'
import {
  type CaptureObserver,
  type WaitResult,
  waitWithProgress,
  withProgress,
} from './capture-progress.ts'
import type { RunningScenario } from './target/capture-faults.ts'
import type { Target } from './target/target.ts'
import {
  type MemberLauncher,
  openTargetOrCluster,
  type TargetOrClusterOptions,
} from './target/target-or-cluster.ts'
import { captureCost, UsageWindow, type WindowUsage } from './usage-window.ts'

export type CaptureOptions = {
  readonly durationMs: number
  readonly resultsDir: string
  readonly tracesDir: string
  /** Aborted by Ctrl-C. The data captured until then is kept. */
  readonly signal: AbortSignal
}

export type Captured<R extends CaptureRecord = CaptureRecord> = {
  readonly record: R
  readonly folders: RunFolders
  /** Set if the record or its raw data could not be written. The summary is still printed, and this error after it. */
  readonly writeFailure?: UserError | undefined
}

const WARM_UP_MS = 2000
/**
 * How long to wait for the exit code after a member has ended. A tool that started the member takes longer, because it
 * writes its report before it exits.
 */
const EXIT_MS_MAX = { member: 2000, tool: 180_000 }

/** The fields that start the record of every capture. */
type RecordHeader = Pick<
  CaptureRecord,
  'schemaVersion' | 'id' | 'startedAt' | 'commit' | 'environment'
>

/** `buildRecord` finds a process, attaches a tool, writes the pages, and returns the record, which is written last. */
export async function recordCapture<R extends CaptureRecord>(
  kind: R['kind'],
  options: CaptureOptions,
  observer: CaptureObserver,
  buildRecord: (capture: Capturing) => Promise<R>,
): Promise<Captured<R>> {
  const startedAt = new Date()
  // Read before the folders are made, so that there is nothing to remove if this fails.
  const [commit, environment] = await Promise.all([readCommit(), readEnvironment()])
  const folders = await createCapture(kind, options, startedAt)
  const { id } = folders
  const facts = { id, startedAt: startedAt.toISOString(), commit, environment }
  const capturing = new Capturing(folders, { schemaVersion: 1, ...facts }, options, observer)
  try {
    observer.progress({
      phase: 'finding or starting the process',
      elapsedMs: 0,
      plannedMs: undefined,
    })
    // The members have stopped only now, if the tool's pages needed them.
    const record = { ...(await buildRecord(capturing)), ...capturing.head }
    // `swimbench report` would mistake a folder without a record for an unfinished run.
    if (!(await capturing.save(() => writeCapture(folders, record))))
      await removeFolder(folders.results)
    return { record, folders, writeFailure: capturing.writeFailure }
  } catch (error) {
    await removeFolder(folders.results)
    if (capturing.hasRawData) await abandonRun(folders)
    else await removeFolder(folders.traces)
    // After Ctrl-C the error is only a symptom: a member was killed while it started, or a tool while it attached.
    if (options.signal.aborted && !capturing.hasAttached) {
      throw interrupted('interrupted before the capture started', error)
    }
    throw capturing.withExitsAsCause(error)
  }
}

/** The record fields that all captures share, and the tool's own result in `seen`. */
export type Watched<ToolResult> = Pick<
  CaptureRecord,
  'durationS' | 'outcome' | 'target' | 'cost' | 'updates' | 'scenario' | 'faults' | 'peers'
> & {
  readonly seen: ToolResult
}

/** Extends a capture beyond its planned duration until `isEnough`, up to `msMax` in total. */
export type Overtime = { readonly msMax: number; isEnough(): boolean }

/** A capture in progress, with the steps that each tool's recorder calls. */
export class Capturing {
  readonly folders: RunFolders
  hasAttached = false
  /** The first failure of `save`. */
  writeFailure: UserError | undefined
  /** The period from when the tool finished attaching until it was told to stop. */
  window: TimeWindow = { fromNs: 0, toNs: 0 }
  readonly #header: RecordHeader
  readonly #options: CaptureOptions
  readonly #observer: CaptureObserver
  readonly #outputPath: string
  /** The unexpected exits of members. They are recorded before any member is told to stop. */
  #exits: readonly MemberExit[] = []
  #target: Target | undefined
  #hasFailedStart = false
  #warningsBeforeStop: readonly Finding[] | undefined

  constructor(
    folders: RunFolders,
    head: RecordHeader,
    options: CaptureOptions,
    observer: CaptureObserver,
  ) {
    this.folders = folders
    this.#header = head
    this.#options = options
    this.#observer = observer
    this.#outputPath = join(folders.traces, OUTPUT_FILE)
  }

  /** The fields that every record has, with the members' conduct. That is complete once the target is disposed of. */
  get head(): RecordHeader & Pick<CaptureRecord, 'exits' | 'crashes' | 'violations'> {
    const { exits: all = [], crashes, violations } = this.#target?.conduct() ?? {}
    // A tool that started a member ends it by itself, so of the later exits only crashes count.
    const exits = [...this.#exits, ...all.filter(({ isOnStop }) => isOnStop)]
    return {
      ...this.#header,
      // The header has swimbench's own commit, which says nothing about another subject.
      ...(this.#target?.program && { commit: this.#target.program.commit }),
      ...(exits.length > 0 && { exits }),
      ...(crashes && { crashes }),
      ...(violations && { violations }),
    }
  }

  /** Writes a part of the finished capture, and returns whether that worked. A full disk must not cost the summary. */
  async save(write: () => Promise<unknown>): Promise<boolean> {
    try {
      await write()
      return true
    } catch (error) {
      if (!(error instanceof UserError)) throw error
      this.writeFailure ??= error
      return false
    }
  }

  /** Whether the raw data is worth keeping after a failure. */
  get hasRawData(): boolean {
    return this.hasAttached || this.#hasFailedStart || this.#exits.length > 0
  }

  /**
   * Finds the process, or starts members and saves their output. Pass `tool` if it needs members started in a special
   * way.
   */
  async open(options: TargetOrClusterOptions, tool?: MemberLauncher): Promise<Target> {
    const outputPath = this.#outputPath
    const note = (text: string) => this.#observer.note(text)
    const folder = this.folders.traces
    try {
      this.#target = await openTargetOrCluster(
        { ...options, outputPath, note },
        tool && { tool, folder },
      )
      return this.#target
    } catch (error) {
      const hasOutput = Boolean(statSync(outputPath, { throwIfNoEntry: false })?.size)
      this.#hasFailedStart = hasOutput && !options.signal.aborted
      throw error
    }
  }

  /**
   * If members have exited, that is the likely cause of `error`, so this returns an error that reports the exits
   * first.
   */
  withExitsAsCause(error: unknown): unknown {
    const exits = this.#exits
    if (exits.length === 0 || !(error instanceof UserError)) return error
    const lines = [describeExits(exits, this.#target?.cluster?.nodes ?? 1), ...lastLinesOf(exits)]
    const output = this.files().includes(OUTPUT_FILE)
      ? ` The members' output is in ${this.#outputPath}`
      : ''
    const suggestion = `There is no capture: ${error.message}.${output}`
    return new UserError(lines.join('\n'), { suggestion, cause: error })
  }

  /** Waits until the time is up, Ctrl-C is pressed or the process ends. */
  async waitPhase(phase: string, plannedMs: number, target: Target): Promise<void> {
    await this.#wait(phase, plannedMs, () => !target.isAlive())
    await this.#recordExits(target, !target.isAlive(), EXIT_MS_MAX.member)
  }

  /** Waits for a newly started member to warm up, so that its start-up work is not measured. */
  async warmUp(target: Target, msMin = WARM_UP_MS): Promise<void> {
    if (!target.isOurs) return
    const neededMs = Math.max(msMin, target.warmupMs ?? 0)
    await this.waitPhase('warming up', Math.min(neededMs, this.#options.durationMs), target)
    if (target.probes !== undefined) target.probes.isWarm = true
  }

  /** Measures the process without the tool, for the planned duration of the capture but no longer than `msMax`. */
  async measureBaseline(target: Target, msMax = Number.POSITIVE_INFINITY): Promise<WindowUsage> {
    using usageWindow = await UsageWindow.begin(target)
    await this.waitPhase(
      'measuring without the tool',
      Math.min(this.#options.durationMs, msMax),
      target,
    )
    return usageWindow.end()
  }

  /**
   * Lets a tool watch the process until the time is up, Ctrl-C is pressed or the process ends. `control` is the
   * baseline measurement of the same process without the tool.
   */
  async watch<ToolResult>(
    phase: string,
    target: Target,
    attach: () => Promise<Watch<ToolResult>>,
    control: WindowUsage | undefined,
    overtime?: Overtime,
  ): Promise<Watched<ToolResult>> {
    const { signal } = this.#options
    const observer = this.#observer
    signal.throwIfAborted()
    if (target.probes !== undefined) target.probes.isWarm = true
    await using attached = await withProgress('attaching', observer, () =>
      attachInstrument(target, attach),
    ).catch(async (error: unknown) => {
      await this.#recordExits(target, !target.isAlive(), EXIT_MS_MAX.member)
      throw error
    })
    this.hasAttached = true
    const { watch } = attached
    const { childPid } = watch
    // A process that was started under the tool never ran without it, so the tool's cost is unknown.
    using usageWindow = childPid === undefined ? await UsageWindow.begin(target) : undefined
    const isChildGone = () => childPid !== undefined && readProcess(childPid) === undefined
    const isGone = () => watch.ended === 'target' || !target.isAlive() || isChildGone()
    target.workload?.begin()
    await target.peers?.begin()
    await using scenario = target.faults?.start(this.#options.durationMs, (text) =>
      observer.note(text),
    )
    const isOver = () => !!watch.ended || isGone() || target.peers?.hasFailed === true
    const { durationS, end } =
      scenario !== undefined && target.faults?.hasScenario
        ? await this.#waitForScenario(phase, isOver, scenario)
        : await this.#waitWithOvertime(phase, isOver, overtime)
    const ending = end === 'interrupted' ? 'interrupted' : 'complete'
    const outcome = isGone() ? 'target-ended' : ending
    usageWindow?.close()
    await scenario?.[Symbol.asyncDispose]()
    const faults = await target.faults?.recorded()
    const ofPeers = await target.peers?.end(faults?.faults ?? [])
    // Publishing continues, because a tracer also records while it detaches.
    const updates = target.workload?.result()
    await this.#recordExits(target, isGone(), EXIT_MS_MAX[childPid ? 'tool' : 'member'])
    if (childPid !== undefined) this.#warningsBeforeStop = target.warnings()
    // The tool detaches first, so that it does not record the member answering the request for its probe cycles.
    const { seen, window } = await withProgress('processing the capture', observer, attached.detach)
    this.window = window
    const usageWithTool = await usageWindow?.end()
    const { pid, address = null, command, isOurs, cluster } = target
    return {
      durationS,
      outcome,
      target: {
        pid: childPid ?? pid,
        address,
        command,
        startedByUs: isOurs,
        ...(cluster && { cluster }),
      },
      cost:
        usageWithTool === undefined
          ? null
          : captureCost(
              control,
              usageWithTool,
              rttSourceOf(target, window),
              target.probes?.assumptions(),
            ),
      ...(updates && {
        updates: { rate: updates.rate, bytes: updates.bytes, published: updates.published },
      }),
      ...faults,
      ...ofPeers,
      seen,
    }
  }

  /**
   * The target's warnings about the capture. A tool that started the member stops it and then analyzes its data, and
   * meanwhile the other members rightly declare it dead.
   */
  warningsOf(target: Target): readonly Finding[] {
    return this.#warningsBeforeStop ?? target.warnings()
  }

  /** Waits for the planned duration and for the end of the scenario, so that the last fault is captured whole. */
  async #waitForScenario(
    phase: string,
    isOver: () => boolean,
    scenario: RunningScenario,
  ): Promise<WaitResult> {
    const plannedMs = scenario.endsCapture ? 0 : this.#options.durationMs
    const plannedWait = await this.#wait(phase, plannedMs, isOver)
    if (plannedWait.end !== 'planned' || scenario.isOver) return plannedWait
    const { durationS, end } = await this.#wait(
      `${phase} until the scenario ends`,
      Number.POSITIVE_INFINITY,
      () => isOver() || scenario.isOver,
    )
    return { durationS: plannedWait.durationS + durationS, end }
  }

  /** Waits for the planned duration of the capture, and then for its overtime. */
  async #waitWithOvertime(
    phase: string,
    isOver: () => boolean,
    overtime: Overtime | undefined,
  ): Promise<WaitResult> {
    const { durationMs } = this.#options
    const plannedWait = await this.#wait(phase, durationMs, isOver)
    const needsMore = overtime !== undefined && overtime.msMax > durationMs && !overtime.isEnough()
    if (plannedWait.end !== 'planned' || !needsMore) return plannedWait
    const { durationS, end } = await this.#wait(
      `${phase} longer, for more samples`,
      overtime.msMax - durationMs,
      () => isOver() || overtime.isEnough(),
    )
    return { durationS: plannedWait.durationS + durationS, end }
  }

  /** Records which members have exited. If the inspected member is gone, this first waits for its exit code. */
  async #recordExits(target: Target, isGone: boolean, msMax: number): Promise<void> {
    const memberProcess = target.agent?.process
    if (isGone && memberProcess !== undefined) {
      await this.#wait('waiting for the exit code', msMax, () => memberProcess.condition === 'died')
    }
    this.#exits = target.conduct().exits ?? []
  }

  #wait(phase: string, plannedMs: number, isOver: () => boolean): Promise<WaitResult> {
    const { signal } = this.#options
    return waitWithProgress({ phase, plannedMs, signal, isOver, observer: this.#observer })
  }

  /** Names of all files with raw data. */
  files(): string[] {
    const { traces } = this.folders
    return readdirSync(traces, { recursive: true, withFileTypes: true })
      .filter((entry) => entry.isFile())
      .map(({ parentPath, name }) => relative(traces, join(parentPath, name)))
      .sort()
  }
}

function rttSourceOf({ probes, address }: Target, window: TimeWindow): string {
  const source = probes?.count(window, address).source ?? 'events'
  return source === 'events'
    ? `reported by the agent on ${address ?? 'its address'}`
    : CYCLE_SOURCE_WORDS[source]
}
