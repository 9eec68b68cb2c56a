/**
 * Runs one conformance case against a cluster. A case calls `CaseDriver` to inject faults and to state expectations. Each
 * expectation is written to the run's record as a timestamped mark, and the case waits until the expectation is met or
 * violated. The same code in analysis/conformance decides that here and later judges the stored record.
 */
import { EXPECTATIONS, type ExpectationName } from '../../analysis/check/expectations.ts'
import { brokenInvariant } from '../../analysis/check/invariants.ts'
import { exemptionFor } from '../../analysis/check/judge.ts'
import type { Limits } from '../../analysis/check/limits.ts'
import { type ExpectationResult, type History, MARKS } from '../../analysis/check/verdict.ts'
import { Views } from '../../analysis/metrics/detection/member-lists.ts'
import type { Mark } from '../../analysis/records/timeline.ts'
import type { Conditions } from '../network/conditions/conditions.ts'
import type { End, Member, Scenario, Stage } from '../run/scenarios/scenario.ts'

const POLL_MS = 250

/** A conformance case: faults to inject into a formed cluster, and what to expect after each. */
export interface Case {
  /** One line, shown by --list. */
  readonly summary: string
  /** The initial cluster size, if less than `CASE_MEMBERS`. */
  readonly members?: number
  /** Slow cases start first. */
  readonly isSlow?: boolean
  /** The case isolates a member and does not require it to rejoin. */
  readonly mayEndSplit?: boolean
  readonly injectsNetworkFaults?: true
  /** The case has an expectation about traffic, which not every simulation records. */
  readonly judgesTraffic?: boolean
  run(trial: CaseDriver): Promise<void>
}

/** Thrown when an expectation or invariant is violated. It ends the scenario, whose next steps would be meaningless. */
export class Violation extends Error {
  /** Undefined if an invariant was broken. */
  readonly expectation: ExpectationName | undefined

  constructor(expectation?: ExpectationName) {
    super(expectation)
    this.expectation = expectation
  }
}

/** The operations that a case can use during one run. */
export class CaseDriver {
  readonly stage: Stage
  readonly limits: Limits
  /** The members that the case chose for its faults. */
  readonly victims = new Set<Member>()
  readonly #marks: Mark[] = []
  readonly #isBroken: (history: History, limits: Limits) => unknown
  #networkFaults: End[] = []

  /** Every wait ends with a violation as soon as `isBroken` returns a truthy value. */
  constructor(
    stage: Stage,
    limits: Limits,
    isBroken: (history: History, limits: Limits) => unknown = brokenInvariant,
  ) {
    this.stage = stage
    this.limits = limits
    this.#isBroken = isBroken
  }

  history(): History {
    const { nowS, ...timeline } = this.stage.timeline()
    return { ...timeline, marks: this.#marks, endS: nowS }
  }

  views(): Views {
    const history = this.history()
    return new Views(history, history.endS)
  }

  /** Chooses a random member for a fault, by default one that has not been a victim yet. */
  pickVictim(candidates = this.membersExcept(...this.victims)): Member {
    const [member] = this.stage.pick(candidates, 1)
    if (member === undefined) throw new Violation()
    this.victims.add(member)
    this.mark(MARKS.affected, [member])
    return member
  }

  membersExcept(...members: readonly Member[]): Member[] {
    return this.stage.members.filter((member) => !members.includes(member))
  }

  /** Marks every member as affected by the fault, because a victim's wrong view can now spread to all by gossip. */
  affectAll(): void {
    this.mark(MARKS.affected, this.stage.members)
  }

  /** Injects network faults that last until `heal`. */
  async disturb(...faults: readonly Conditions[]): Promise<void> {
    this.#networkFaults.push(...(await Promise.all(faults.map((one) => this.stage.disturb(one)))))
  }

  /** Applies a fault in both directions between two groups. */
  separate(groupA: readonly Member[], groupB: readonly Member[], fault: Conditions): Promise<void> {
    return this.disturb(
      { ...fault, from: groupA, to: groupB },
      { ...fault, from: groupB, to: groupA },
    )
  }

  /** Ends all network faults. */
  async heal(): Promise<void> {
    if (this.#networkFaults.length > 0) this.affectAll()
    await Promise.all(this.#networkFaults.splice(0).map((end) => end()))
  }

  /** Waits until the expectation is decided, and throws if it is violated. Returns the seconds that it took to be met. */
  async expect(name: ExpectationName, ...members: readonly Member[]): Promise<number> {
    const fromS = this.mark(name, members)
    return this.#endExpectation(name, await this.#waitForVerdict(name, members, fromS)) - fromS
  }

  /** Expects the condition to hold throughout `action`, if given, and for `durationS` after it. */
  async expectFor(
    durationS: number,
    name: ExpectationName,
    members: readonly Member[] = [],
    action?: () => Promise<void>,
  ): Promise<void> {
    const fromS = this.mark(name, members)
    await action?.()
    this.#endExpectation(
      name,
      await this.#waitForVerdict(name, members, fromS, this.history().endS + durationS),
    )
  }

  /**
   * Waits until the condition is met or its deadline passes. Unlike with `expect`, a missed deadline is not a
   * violation.
   */
  async waitFor(name: ExpectationName, ...members: readonly Member[]): Promise<void> {
    await this.#waitForVerdict(name, members, this.history().endS)
  }

  async wait(durationS: number): Promise<void> {
    const untilS = this.history().endS + durationS
    while (this.#checkedHistory().endS < untilS) await this.stage.wait(POLL_MS)
  }

  /** Checks the invariants until `work` is done. */
  async watch(work: Promise<unknown>): Promise<void> {
    const done = work.then(() => true)
    while (!(await Promise.race([done, this.stage.wait(POLL_MS)]))) this.#checkedHistory()
  }

  /** Polls until the expectation is violated, or until it is met and `untilS` has been reached. */
  async #waitForVerdict(
    name: ExpectationName,
    members: readonly Member[],
    fromS: number,
    untilS = fromS,
  ): Promise<ExpectationResult> {
    for (;;) {
      const history = this.#checkedHistory()
      const toS = history.endS
      const verdict = EXPECTATIONS[name].judge(history, { members, fromS, toS }, this.limits)
      if (verdict.state === 'violated' || (verdict.state === 'met' && toS >= untilS)) return verdict
      await this.stage.wait(POLL_MS)
    }
  }

  #endExpectation(name: ExpectationName, { state, atS }: ExpectationResult): number {
    this.mark(MARKS.end)
    if (state === 'violated') throw new Violation(name)
    return atS
  }

  /** Returns the history so far. Throws if it is truncated or breaks an invariant. */
  #checkedHistory(): History {
    const history = this.history()
    if (history.isTruncated || this.#isBroken(history, this.limits)) throw new Violation()
    return history
  }

  /** Returns the time of the mark. */
  mark(name: string, members: readonly Member[] = []): number {
    this.stage.mark(name, members)
    const atS = this.history().endS
    this.#marks.push({ name, atS, members: [...members] })
    return atS
  }
}

/** Turns a case into a scenario by adding the steps that all cases share. */
export function caseScenario(
  testCase: Case,
  limits: Limits,
  exemption: string | undefined,
): Scenario {
  const ignoreIfExempt = (error: unknown) => {
    if (!(error instanceof Violation) || error.expectation === undefined) throw error
    const { reason } = EXPECTATIONS[error.expectation]
    if (exemptionFor(reason, limits, exemption) === undefined) throw error
    return false
  }
  return {
    summary: testCase.summary,
    needs: [
      ...(testCase.injectsNetworkFaults ? (['network'] as const) : []),
      'processes',
      'timeline',
    ],
    async run(stage) {
      const trial = new CaseDriver(stage, limits)
      // The run has already waited for the cluster to form.
      if (trial.history().reports.length === 0) return
      try {
        await trial.expect('formed')
        // The traffic of this fault-free period is the baseline for later comparisons.
        await trial.wait(limits.settleS)
        const hasPassed = await testCase.run(trial).then(() => true, ignoreIfExempt)
        await trial.heal()
        await trial.expect('quiet')
        await expectResponsive(trial).catch(ignoreIfExempt)
        if (hasPassed && !testCase.mayEndSplit)
          await trial.expect('still-converged').catch(ignoreIfExempt)
        await expectIsolatedResponsive(trial)
        stage.mark(MARKS.finished)
      } catch (error) {
        if (!(error instanceof Violation)) throw error
      }
    },
  }
}

/**
 * Checks that no member hangs. A hung member is as silent as a healthy member with nothing to report, so this kills a
 * member of the largest connected group and expects its peers to report the crash.
 */
export async function expectResponsive(trial: CaseDriver): Promise<void> {
  const views = trial.views()
  const peersOf = (member: string) => views.peersOf(member, trial.stage.members)
  const candidates = trial.membersExcept(...trial.victims)
  const peerCountMax = Math.max(...candidates.map((member) => peersOf(member).length))
  if (peerCountMax === 0) {
    // The cluster has fallen apart, so no member would have to report the crash.
    await trial.expect('converged')
    return expectResponsive(trial)
  }
  const victim = trial.pickVictim(
    candidates.filter((member) => peersOf(member).length === peerCountMax),
  )
  await trial.stage.crash(victim)
  await trial.expect('responsive', victim, ...peersOf(victim))
}

/**
 * A victim that has not rejoined cannot see the final crash. Instead a new member joins it, and it must report that
 * join.
 */
async function expectIsolatedResponsive(trial: CaseDriver): Promise<void> {
  const { stage, victims } = trial
  const views = trial.views()
  const isolated = stage.members.find(
    (member) => victims.has(member) && views.peersOf(member, stage.members).length === 0,
  )
  if (isolated === undefined) return
  await trial.expect(
    'admits',
    isolated,
    trial.pickVictim([await stage.join({ seeds: [isolated] })]),
  )
}
