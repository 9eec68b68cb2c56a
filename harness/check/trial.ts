/**
 * One run of a case. It marks each expectation in the record, and waits until the code that later judges the record
 * can decide it.
 */
import { EXPECTATIONS, type ExpectationName } from '../../analysis/conformance/expectations.ts'
import { brokenInvariant } from '../../analysis/conformance/invariants.ts'
import { exemptionFor } from '../../analysis/conformance/judge.ts'
import type { Limits } from '../../analysis/conformance/limits.ts'
import { type History, MARKS, type Verdict } from '../../analysis/conformance/verdict.ts'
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
  /** The network conditions that it injects. A simulator that lacks one does not run the case. */
  readonly conditions?: readonly (keyof Conditions)[]
  /** Its own expectation is about traffic, which not every simulation records. */
  readonly judgesTraffic?: boolean
  run(trial: Trial): Promise<void>
}

/** Ends a scenario whose next steps would be meaningless. */
class Violation extends Error {
  /** Undefined if an invariant was broken. */
  readonly expectation: ExpectationName | undefined

  constructor(expectation?: ExpectationName) {
    super(expectation)
    this.expectation = expectation
  }
}

export class Trial {
  readonly stage: Stage
  readonly limits: Limits
  /** The members that the case chose for its faults. */
  readonly victims = new Set<Member>()
  readonly #marks: Mark[] = []
  #networkFaults: End[] = []

  constructor(stage: Stage, limits: Limits) {
    this.stage = stage
    this.limits = limits
  }

  history(): History {
    const { nowS, ...timeline } = this.stage.timeline()
    return { ...timeline, marks: this.#marks, endS: nowS }
  }

  views(): Views {
    const history = this.history()
    return new Views(history, history.endS)
  }

  /** Chooses a member for a fault, at random. */
  victim(candidates = this.others(...this.victims)): Member {
    const [member] = this.stage.pick(candidates, 1)
    if (member === undefined) throw new Violation()
    this.victims.add(member)
    this.#mark(MARKS.affected, [member])
    return member
  }

  others(...members: readonly Member[]): Member[] {
    return this.stage.members.filter((member) => !members.includes(member))
  }

  /** Declares that no member is a bystander any more, because a victim's wrong view can now spread by gossip. */
  affectAll(): void {
    this.#mark(MARKS.affected, this.stage.members)
  }

  /** Injects network faults that last until `heal`. */
  async disturb(...faults: readonly Conditions[]): Promise<void> {
    this.#networkFaults.push(...(await Promise.all(faults.map((one) => this.stage.disturb(one)))))
  }

  /** Applies a fault in both directions between two groups. */
  separate(one: readonly Member[], other: readonly Member[], fault: Conditions): Promise<void> {
    return this.disturb({ ...fault, from: one, to: other }, { ...fault, from: other, to: one })
  }

  async heal(): Promise<void> {
    if (this.#networkFaults.length > 0) this.affectAll()
    await Promise.all(this.#networkFaults.splice(0).map((end) => end()))
  }

  /** Waits until the expectation is decided, and throws if it is violated. Returns the seconds that it took to be met. */
  async expect(name: ExpectationName, ...members: readonly Member[]): Promise<number> {
    const fromS = this.#mark(name, members)
    return this.#conclude(name, await this.#decision(name, members, fromS)) - fromS
  }

  /** Expects something to hold for a duration, which starts after the optional action. */
  async expectFor(
    durationS: number,
    name: ExpectationName,
    members: readonly Member[] = [],
    action?: () => Promise<void>,
  ): Promise<void> {
    const fromS = this.#mark(name, members)
    await action?.()
    this.#conclude(
      name,
      await this.#decision(name, members, fromS, this.history().endS + durationS),
    )
  }

  /** Like `expect`, but missing the deadline is no violation. */
  async allow(name: ExpectationName, ...members: readonly Member[]): Promise<void> {
    await this.#decision(name, members, this.history().endS)
  }

  async wait(durationS: number): Promise<void> {
    const untilS = this.history().endS + durationS
    while (this.#checkedHistory().endS < untilS) await this.stage.wait(POLL_MS)
  }

  async #decision(
    name: ExpectationName,
    members: readonly Member[],
    fromS: number,
    untilS = fromS,
  ): Promise<Verdict> {
    for (;;) {
      const history = this.#checkedHistory()
      const toS = history.endS
      const verdict = EXPECTATIONS[name].judge(history, { members, fromS, toS }, this.limits)
      if (verdict.state === 'violated' || (verdict.state === 'met' && toS >= untilS)) return verdict
      await this.stage.wait(POLL_MS)
    }
  }

  #conclude(name: ExpectationName, { state, atS }: Verdict): number {
    this.#mark(MARKS.end, [])
    if (state === 'violated') throw new Violation(name)
    return atS
  }

  #checkedHistory(): History {
    const history = this.history()
    if (history.isTruncated || brokenInvariant(history, this.limits)) throw new Violation()
    return history
  }

  #mark(name: string, members: readonly Member[]): number {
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
    needs: ['network', 'processes', 'timeline'],
    async run(stage) {
      const trial = new Trial(stage, limits)
      // The run has already waited for the cluster to form.
      if (trial.history().reports.length === 0) return
      try {
        await trial.expect('formed')
        // Gives the traffic baseline.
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

/** A hung member looks like one with nothing to report, so kill a member of the largest connected group. */
async function expectResponsive(trial: Trial): Promise<void> {
  const views = trial.views()
  const peersOf = (member: string) => views.peersOf(member, trial.stage.members)
  const candidates = trial.others(...trial.victims)
  const most = Math.max(...candidates.map((member) => peersOf(member).length))
  if (most === 0) {
    // The cluster has fallen apart, so no member would have to report the crash.
    await trial.expect('converged')
    return expectResponsive(trial)
  }
  const victim = trial.victim(candidates.filter((member) => peersOf(member).length === most))
  await trial.stage.crash(victim)
  await trial.expect('responsive', victim, ...peersOf(victim))
}

/** A victim that has not rejoined cannot see the final crash, so give it a new member to report. */
async function expectIsolatedResponsive(trial: Trial): Promise<void> {
  const { stage, victims } = trial
  const views = trial.views()
  const loner = stage.members.find(
    (member) => victims.has(member) && views.peersOf(member, stage.members).length === 0,
  )
  if (loner === undefined) return
  await trial.expect('admits', loner, trial.victim([await stage.join({ seeds: [loner] })]))
}
