/** Performs a schedule on a cluster, heals everything, and states what must hold afterwards. */

import { EXPECTATIONS } from '../../../analysis/check/expectations.ts'
import type { Limits } from '../../../analysis/check/limits.ts'
import { excessAfterHealing, hasSubsided } from '../../../analysis/check/random/aftermath.ts'
import { floodIn, hasDiedSinceHealing } from '../../../analysis/check/random/judge-run.ts'
import { RANDOM_MARKS } from '../../../analysis/check/random/marks.ts'
import {
  isAmong,
  MEMBERS,
  misleads,
  type Schedule,
  type Step,
} from '../../../analysis/check/random/schedule.ts'
import { type History, MARKS } from '../../../analysis/check/verdict.ts'
import type { CaseName, Guarantees } from '../../../analysis/conformance/guarantees.ts'
import type { DrivenStage, Member, Scenario } from '../../run/scenarios/scenario.ts'
import { CaseDriver, expectResponsive, Violation } from '../trial.ts'
import { Performer } from './performer.ts'

export type Rules = {
  readonly limits: Limits
  readonly notGuaranteed: Guarantees['notGuaranteed']
  readonly paceMs: number
}

/** The fixed cases whose guarantees a member's return relies on. */
const CASE_OF_RETURN = {
  restart: 'restart',
  move: 'restart-new-address',
  replace: 'address-reuse',
} as const satisfies Record<string, CaseName>
const REJOINS_MAX = 3
const POLL_S = 0.25

export function scheduleScenario(schedule: Schedule, rules: Rules, isBrief = false): Scenario {
  const { limits } = rules
  // Programs end with code 0 or 1 on purpose, and the others may then go on.
  const isBroken = (history: History): boolean =>
    floodIn(history, limits) !== undefined ||
    excessAfterHealing(history, schedule, limits) !== undefined ||
    hasDiedSinceHealing(history) ||
    history.lives.some(({ exit }) => exit?.outcome === 'died' && exit.code !== 0 && exit.code !== 1)
  return {
    summary: 'Random faults, updates and API calls.',
    needs: ['network', 'processes', 'timeline'],
    async run(publicStage) {
      const stage = publicStage as DrivenStage
      const trial = new CaseDriver(stage, limits, isBroken)
      if (trial.history().reports.length === 0) return
      try {
        await trial.expect('formed')
        // The traffic and CPU use between these samples are the baseline.
        await stage.sampleLevels()
        await trial.wait(limits.settleS)
        await stage.sampleLevels()
        trial.affectAll()
        const performer = new Performer(stage, schedule)
        await trial.watch(performer.performAll())
        trial.mark(RANDOM_MARKS.healed)
        if (isBrief) await trial.wait(limits.settleS)
        else await observeAftermath(trial, stage, schedule, [...performer.done], rules)
        stage.mark(MARKS.finished)
      } catch (error) {
        if (!(error instanceof Violation)) throw error
      }
    },
  }
}

/** `done` are the steps that took effect. */
async function observeAftermath(
  trial: CaseDriver,
  stage: DrivenStage,
  schedule: Schedule,
  done: readonly Step[],
  rules: Rules,
): Promise<void> {
  const isExempt = (...names: CaseName[]): boolean =>
    names.some((name) => rules.notGuaranteed?.[name] !== undefined)
  const isMisled = misleads(schedule)
  const returns = done.flatMap((step) => (step.returns ? CASE_OF_RETURN[step.returns] : []))
  const changesMembers = done.some(({ kind }) => isAmong(['crash', 'leave', 'join'], kind))
  const judgesViews = !isMisled && !isExempt('crash', ...returns)
  await whileSampling(stage, async () => {
    if (isMisled) await trial.wait((2 * rules.paceMs) / 1000)
    else if (stage.members.length < MEMBERS.min) await stage.join()
    // No guarantee covers a member that starts or stops during a partition.
    if (judgesViews && (changesMembers || isExempt('long-partition', 'short-partition')))
      await rejoin(trial, rules, isExempt('restart'))
    else if (judgesViews) await trial.expect('recovered')
    while (!hasSubsided(trial.history(), schedule, rules.limits)) await trial.wait(POLL_S)
    if (!isMisled) await trial.expect('released')
  })
  if (judgesViews) await expectResponsive(trial)
}

/** Samples the members' levels once a second until `work` is done. */
async function whileSampling(stage: DrivenStage, work: () => Promise<void>): Promise<void> {
  let isSampling = true
  const sample = async (): Promise<void> => {
    for (; isSampling; await stage.wait(1000)) await stage.sampleLevels()
  }
  await Promise.race([work(), sample()]).finally(() => {
    isSampling = false
  })
}

/** Expects convergence, but first restarts members that stay split off, with the largest group as their seeds. */
async function rejoin(
  trial: CaseDriver,
  { limits, paceMs }: Rules,
  needsNewName: boolean,
): Promise<void> {
  const { stage } = trial
  for (let rejoins = 0; rejoins < REJOINS_MAX; rejoins++) {
    const fromS = trial.mark('recovered')
    let [wholeAtS, group] = [fromS, stage.members]
    // Each rejoin gets longer to take effect, up to the full deadline.
    const patienceS = rejoins === 0 ? (2 * paceMs) / 1000 : limits.repairS / (REJOINS_MAX - rejoins)
    for (;;) {
      const history = trial.history()
      const period = { members: [], fromS, toS: history.endS }
      const { state } = EXPECTATIONS.recovered.judge(history, period, limits)
      group = largestGroup(trial)
      if (group.length === stage.members.length) wholeAtS = history.endS
      const isSplit = wholeAtS < history.endS
      const isLate = history.endS + 1 > fromS + limits.detectionS + limits.repairS
      if (isSplit && (isLate || history.endS - wholeAtS > patienceS)) break
      if (state === 'pending') await trial.wait(POLL_S)
      else if (state === 'violated') throw new Violation('recovered')
      else return void trial.mark(MARKS.end)
    }
    trial.mark(MARKS.end)
    const outsiders = trial.membersExcept(...group)
    const restarts = await Promise.all(outsiders.map((member) => stage.crash(member)))
    for (const restart of restarts) await (needsNewName ? stage.join({ seeds: group }) : restart())
  }
  await trial.expect('recovered')
}

/** Members that all list each other. The search is greedy, and starts with those that have the most peers. */
function largestGroup(trial: CaseDriver): Member[] {
  const { members } = trial.stage
  const views = trial.views()
  const group: Member[] = []
  const peerCount = (member: Member): number => views.peersOf(member, members).length
  for (const member of members.toSorted((a, b) => peerCount(b) - peerCount(a)))
    if (views.peersOf(member, group).length === group.length) group.push(member)
  return group
}
