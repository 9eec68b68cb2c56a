/** Turns a case into a scenario by adding the steps that all cases share. */
import { EXPECTATIONS } from '../../analysis/conformance/expectations.ts'
import { exemptionFor } from '../../analysis/conformance/judge.ts'
import type { Limits } from '../../analysis/conformance/limits.ts'
import { MARKS } from '../../analysis/conformance/verdict.ts'
import type { Scenario } from '../run/scenarios/scenario.ts'
import type { Case } from './cases/case.ts'
import { Trial, Violation } from './trial.ts'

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
        await expectLonerResponsive(trial)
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
async function expectLonerResponsive(trial: Trial): Promise<void> {
  const { stage, victims } = trial
  const views = trial.views()
  const loner = stage.members.find(
    (member) => victims.has(member) && views.peersOf(member, stage.members).length === 0,
  )
  if (loner === undefined) return
  await trial.expect('admits', loner, trial.victim([await stage.join({ seeds: [loner] })]))
}
