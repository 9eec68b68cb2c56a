/** Builds the two sides of a comparison, and checks that their members can be measured. */
import { inParallel } from '../cluster/processes/in-parallel.ts'
import { SIDES } from '../measurements/side-names.ts'
import { buildPair } from '../measurements/sides/build-pair.ts'
import { checkContract } from '../measurements/sides/check-contract.ts'
import { requireNetworkOfRuns } from '../measurements/sides/network-needs.ts'
import { clusterNeeds } from '../run/scenarios/planned-scenario.ts'
import type { Sides } from './blocks/block-trials.ts'
import type { Pairing } from './blocks/round.ts'
import { beforeSizing, withFastProbes } from './blocks/sizing.ts'
import type { Plan } from './plan.ts'

export type BuiltSides = Pick<Pairing, 'builds'> & Pick<Plan, 'settings'>

export function isSelfComparison({ builds }: Sides): boolean {
  return builds.base.revision.checkout === builds.candidate.revision.checkout
}

export async function checkContracts(sides: Sides, signal: AbortSignal): Promise<void> {
  const distinct = isSelfComparison(sides) ? SIDES.slice(0, 1) : SIDES
  await inParallel(distinct, distinct.length, (side) =>
    checkContract(sides.builds[side], sides.runOptions, signal),
  )
}

/** Faster probes have shorter RTTs, so fast probes are used only if both sides support them. */
export async function buildSides(
  plan: Plan,
  prefersFastProbes = plan.sizing !== undefined,
): Promise<BuiltSides> {
  const { repositoryFolder, revisions, signal, observer, runOptions } = plan
  const { project, hosts, peers } = runOptions
  const needs = { ...(await clusterNeeds(runOptions)), prefersHosts: plan.question.kind === 'all' }
  const building = {
    signal,
    observer,
    project,
    needs,
    isRemote: Boolean(hosts),
    startsAlone: !hosts && !peers,
    skipsIdentical: !plan.measuresIdentical,
  }
  const settings = prefersFastProbes ? withFastProbes(runOptions, plan.settings) : plan.settings
  await requireNetworkOfRuns(Object.values(revisions), runOptions, plan)
  const builds = await buildPair(repositoryFolder, revisions, building, settings)
  const commonOptions = beforeSizing(runOptions, [], settings)
  const [one, other] = SIDES.map(
    (side) => (builds[side].settings ?? commonOptions).protocol.probeIntervalMs,
  )
  return prefersFastProbes && one !== other ? buildSides(plan, false) : { builds, settings }
}
