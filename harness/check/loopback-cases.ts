/** Which cases of a check can run where its members share a loopback interface. */

import type { CheckResult } from '../../analysis/check/result.ts'
import { type CaseName, RANDOM } from '../../analysis/conformance/guarantees.ts'
import {
  chooseCommonNetwork,
  isLoopbackAccepted,
  isLoopbackChosen,
  noteFallback,
} from '../cluster/recipe/choose-network.ts'
import { UserError } from '../machine/errors.ts'
import { namespaceObstacle } from '../network/network-access.ts'
import type { MemberProgram } from '../subjects/implementation.ts'
import { CASES } from './cases/registry.ts'

export type LoopbackPlan = {
  readonly loopback: NonNullable<CheckResult['loopback']>
  /** The cases that were asked for and cannot run, with the reasons. They are inconclusive, so the check cannot pass. */
  readonly unrunnable: Partial<Record<CaseName, string>>
}

type Request = {
  /** The programs of the subject and, with `--against`, of the base. */
  readonly programs: readonly MemberProgram[]
  readonly network: 'loopback' | 'virtual' | undefined
  readonly cases: readonly (CaseName | typeof RANDOM)[]
  /** Those of `cases` that the user named one by one. */
  readonly named: readonly string[]
}

/** Undefined if the members get the virtual network. Refuses a check that has no case left. */
export async function planLoopback(
  { programs, network, cases, named }: Request,
  observer: { note(text: string): void },
): Promise<LoopbackPlan | undefined> {
  const isChosen = isLoopbackChosen(programs, network)
  const obstacle = await namespaceObstacle()
  if (network === 'virtual' || (!isChosen && obstacle === undefined)) return undefined
  const choice = await chooseCommonNetwork(programs, isChosen ? 'loopback' : undefined)
  const { loopback: kind = 'uncaptured' } = choice
  const reasons = cases.flatMap((name) => {
    const reason = whyNot(name, kind === 'uncaptured')
    return reason === undefined ? [] : [[name, reason] as const]
  })
  const refused = reasons.find(([name]) => name === RANDOM || reasons.length === cases.length)
  if (refused !== undefined) {
    const remedy = network
      ? 'Leave out --network loopback.'
      : 'If the program can listen on {address} and join {seeds}, add --network virtual.'
    throw new UserError(
      `case ${refused[0]} ${refused[1]}${obstacle ? ` (${obstacle.reason})` : ''}`,
      {
        suggestion: obstacle ? obstacle.advice : remedy,
      },
    )
  }
  noteFallback({ ...choice, ...(obstacle && { obstacle }) }, observer)
  const isAccepted = isLoopbackAccepted(programs, network)
  const isLeftOut = ([name]: (typeof reasons)[number]): boolean =>
    isAccepted && !named.includes(name)
  const remedy = isAccepted ? '' : '. To pass without it, add --network loopback'
  const unrunnable = reasons
    .filter((one) => !isLeftOut(one))
    .map(([name, reason]) => [name, `Not run: it ${reason}${remedy}`])
  return {
    loopback: { kind, leftOut: reasons.filter(isLeftOut).map(([name]) => name) },
    unrunnable: Object.fromEntries(unrunnable),
  }
}

function whyNot(name: CaseName | typeof RANDOM, isUncaptured: boolean): string | undefined {
  if (name === RANDOM || CASES[name].injectsNetworkFaults)
    return 'injects network faults, which need the virtual network'
  return CASES[name].judgesTraffic && isUncaptured
    ? 'judges traffic, which cannot be counted here'
    : undefined
}
