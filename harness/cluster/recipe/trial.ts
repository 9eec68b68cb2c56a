/** One cluster that tries a row. `startCluster` shows it the members, and it tells the search if they fail. */
import { lastLinesIn } from '../../../analysis/readers/crash-report.ts'
import type { Finding } from '../../../analysis/records/findings/finding.ts'
import { maskLog } from '../../machine/credentials.ts'
import { plainLine } from '../../subjects/log-patterns.ts'
import { awaitFormation, brokenFormation, type Formation, type Forming } from '../formation.ts'
import type { LaunchedProcess, ProcessObserver } from '../processes/launched-process.ts'
import type { ProcessCluster } from '../processes/process-cluster.ts'
import { attemptsSummary, attemptsText, commandOfMember, type SeenAttempt } from './failure-text.ts'
import type { Recipe } from './recipe.ts'
import {
  ANONYMOUS,
  ofBroken,
  ofFallenSilent,
  ofSilent,
  ofStuck,
  type Sighting,
  UNCONVERGED,
} from './sightings.ts'
import { watchStart } from './stuck-member.ts'
import { sharesHost } from './table.ts'
import { testTraffic } from './test-traffic.ts'
import { RESOLVER_ERROR, unresolvedName } from './unresolved-name.ts'

/** What a trial needs of its search. */
export type Referee = Pick<Forming, 'program' | 'protocol'> & {
  /** How long members may be silent. Undefined if only their deadlines count, as when there is no other row. */
  readonly patienceMs: number | undefined
  /** The measurement waits for the test, because the row has fallen silent before. */
  readonly awaitsTest: boolean
  /** A member that does not bind its port may be given up early. */
  readonly watchesStart: boolean
  /** All attempts so far, including this one once it has failed. */
  readonly tried: readonly SeenAttempt[]
  /** Returns the note for the next attempt, or undefined if this one has to go on. */
  failed(attempt: SeenAttempt): string | undefined
}

const LINES_KEPT = 200
const AFTER_BINDING_MS = 500
/** The others are started in the same way. */
const WATCHED_MEMBERS = 4
const STOPPED_KINDS = ['exited', 'late', 'waits']

export class Trial implements ProcessObserver, Disposable {
  /** The row, with the members' own addresses once they have been found. */
  recipe: Recipe
  /** Aborted, with a note as its reason, if the members have to start again. The attempt must then throw. */
  readonly signal: AbortSignal
  /** Undefined while the test of the traffic goes on, and if the cluster ends before that does. */
  hasPassed: boolean | undefined
  /** Resolves when the test of the row has ended. The cluster can be used before that. */
  tested: Promise<void> = Promise.resolve()
  readonly #row: Recipe
  readonly #referee: Referee
  readonly #abandoned = new AbortController()
  readonly #ended = new AbortController()
  readonly #output = new Map<LaunchedProcess, string[]>()
  #resolverError: string | undefined
  #isFormed = false
  #isHurried = false

  constructor(row: Recipe, referee: Referee) {
    this.recipe = row
    this.#row = row
    this.#referee = referee
    const { misjudged } = referee.program.observed ?? {}
    this.signal = AbortSignal.any([this.#abandoned.signal, ...(misjudged ? [misjudged] : [])])
  }

  log(process: LaunchedProcess, text: string): void {
    if (this.hasPassed || this.#referee.program.typedCommand === undefined) return
    // A member that waits for input may crash when we end that.
    if (process.isToldToEnd) return
    if (RESOLVER_ERROR.test(text)) this.#resolverError ??= text
    const lines = this.#output.get(process) ?? []
    if (lines.push(text) > LINES_KEPT) lines.shift()
    this.#output.set(process, lines)
  }

  /** A member of the first cluster has been launched. */
  launched(process: LaunchedProcess, cluster: ProcessCluster): void {
    if (!this.#referee.watchesStart || this.#isFormed || process.number >= WATCHED_MEMBERS) return
    void watchStart(process, this.#stop).then(async (kind) => {
      if (kind !== undefined && !process.program.observed?.hasEvents)
        this.fail(cluster, await ofStuck(kind, process))
    })
  }

  /** Returns the formation, with all attempts as its problem if this one is the last and has failed too. */
  async judge(cluster: ProcessCluster, forming: Forming): Promise<Formation> {
    const { patienceMs } = this.#referee
    // The test fails to read the network once the cluster has ended, which reports a lost network itself.
    const test =
      patienceMs === undefined
        ? undefined
        : this.#test(cluster, forming, patienceMs).catch(() => false)
    // A member may bind its port before it looks at its seed, and one that is alone has formed its cluster by then.
    if (cluster.slots.length === 1 && patienceMs !== undefined)
      await cluster.until(() => cluster.brokenBy !== undefined, AFTER_BINDING_MS, forming.signal)
    const unresolved = () => unresolvedName(forming.program.typedCommand, this.#resolverError)
    const formation = await awaitFormation(cluster, { ...forming, unresolved })
    const mustWait = this.#referee.awaitsTest && formation.kind === 'unobserved'
    if (mustWait && !(await test) && this.hasPassed === false) {
      const message = 'the members sent no packet after their first ones'
      const problem = this.explain({ code: 'members-isolated', message, advice: null })
      return { kind: 'partial', problem, isSilent: true }
    }
    if (forming.signal.aborted || forming.networkLost.aborted) return formation
    const isIsolated = formation.problem?.code === 'members-isolated'
    if (formation.kind !== 'broken' && !isIsolated) {
      // They may name each other by their host alone.
      if (formation.kind === 'partial' && test && this.#mayLeaveHost)
        this.fail(cluster, UNCONVERGED)
      if (this.signal.aborted) return formation
      this.#isFormed = true
      // Members that were given up early, and went on for lack of another row, were only slow.
      if (test === undefined || this.hasPassed === false) this.hasPassed = true
      this.tested = (test ?? Promise.resolve(true)).then((hasPassed) => {
        if (hasPassed) this.hasPassed = true
      })
      return formation
    }
    this.fail(
      cluster,
      await (isIsolated ? ofSilent(cluster, forming, forming.deadlineMs) : ofBroken(cluster)),
    )
    if (formation.problem === undefined) return formation
    const cause = formation.isSilent ? unresolved() : undefined
    return cause ?? { ...formation, problem: this.explain(formation.problem) }
  }

  /** The problem of the last attempt, as that of the whole search. A single exit says enough by itself, and so does a resolver's error in a crash report or last line. */
  explain(problem: Finding): Finding {
    const { tried, program } = this.#referee
    const isStopped = tried.every(({ failure }) => STOPPED_KINDS.includes(failure.kind))
    const outputs = tried.map((one) => one.lastWords().filter((line) => !/^exit status/.test(line)))
    const reasons = outputs.flatMap((lines, at) => lines.slice(tried[at]?.crashMessage() ? 0 : -1))
    const error = isStopped && reasons.find((line) => RESOLVER_ERROR.test(line))
    const unresolved = error && unresolvedName(program.typedCommand, error)
    if (unresolved) return unresolved.problem as Finding
    // Until its own port is known, that problem calls a member by an address that it never had.
    const kinds =
      this.recipe.ownAddresses === 'unknown' ? ['hopeless'] : ['hopeless', 'exited', 'unreachable']
    const isPlain = tried.length === 1 && kinds.includes(tried[0]?.failure.kind ?? '')
    if (program.typedCommand === undefined || isPlain) return problem
    const advice = attemptsText(tried, program)
    if (problem.code === 'members-isolated') return { ...problem, advice }
    return brokenFormation(attemptsSummary(tried), advice).problem as Finding
  }

  fail(cluster: ProcessCluster, { kind, seen, member }: Sighting): void {
    if (this.#stop.aborted) return
    this.hasPassed = false
    const shown = new Set([0, member?.number ?? 1])
    const isHopeless = kind === 'silent' && unresolvedName(this.#referee.program.typedCommand)
    const note = this.#referee.failed({
      row: this.#row,
      failure: { kind: isHopeless ? 'hopeless' : kind, isOfFirst: member?.number === 0 },
      commands: [...shown].flatMap((at) =>
        commandOfMember(this.#referee, this.recipe, cluster, at),
      ),
      seen,
      lastWords: () => (member ? this.#lastWordsOf(member) : []),
      crashMessage: () => member?.unexpectedExit?.report?.message,
    })
    if (note !== undefined) this.#abandoned.abort(new Error(note))
  }

  /** For a measurement that ends before the test does. The packets so far are judged. Silence still gets all its time. */
  async conclude(): Promise<void> {
    this.#isHurried = true
    await this.tested
  }

  [Symbol.dispose](): void {
    this.#ended.abort()
  }

  /** Returns whether the members passed. */
  async #test(cluster: ProcessCluster, forming: Forming, patienceMs: number): Promise<boolean> {
    const signal = AbortSignal.any([forming.signal, this.#stop])
    const isOnOneHost = this.recipe.place === 'one-host'
    const tested = { ...forming, signal, isOnOneHost, isHurried: () => this.#isHurried }
    const kind = await testTraffic(cluster, tested, patienceMs)
    if (signal.aborted || cluster.brokenBy !== undefined) return false
    if (kind === undefined) return true
    if (kind === 'anonymous') {
      if (this.#mayLeaveHost) this.fail(cluster, ANONYMOUS)
      // If no other row is left, this one is measured as it is, and its requests may still be timed.
      return !this.signal.aborted
    }
    const sighting =
      kind === 'silent'
        ? ofSilent(cluster, forming, patienceMs)
        : ofFallenSilent(cluster, patienceMs)
    this.fail(cluster, await sighting)
    return false
  }

  /** Members that share a host although they are told that of their peers. */
  get #mayLeaveHost(): boolean {
    const { typedCommand } = this.#referee.program
    return (
      this.recipe.place === 'one-host' && typedCommand !== undefined && !sharesHost(typedCommand)
    )
  }

  /** A crash is quoted by its message. A prompt has no line feed, so it is not among the lines. */
  #lastWordsOf(process: LaunchedProcess): readonly string[] {
    const { lastLines = [] } = process.unexpectedExit ?? {}
    if (lastLines.length > 0) return lastLines
    const unfinished =
      process.condition === 'died' ? '' : maskLog(plainLine(process.unfinishedLine))
    return lastLinesIn([...(this.#output.get(process) ?? []), unfinished].join('\n'))
  }

  get #stop(): AbortSignal {
    return AbortSignal.any([this.signal, this.#ended.signal])
  }
}
