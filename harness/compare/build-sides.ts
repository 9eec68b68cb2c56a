/** Builds the two sides of a comparison, and checks that their members can be measured. */
import { join } from 'node:path'
import { inParallel } from '../cluster/processes/in-parallel.ts'
import type { CostSize } from '../cost/cost-cluster.ts'
import { type OpenedCost, openCost } from '../cost/cost-setup.ts'
import { storedCost } from '../cost/cost-store.ts'
import { SIDES } from '../measurements/side-names.ts'
import { buildPair } from '../measurements/sides/build-pair.ts'
import { checkContract } from '../measurements/sides/check-contract.ts'
import { requireNetworkOfRuns } from '../measurements/sides/network-needs.ts'
import { clusterNeeds } from '../run/scenarios/planned-scenario.ts'
import type { Sides } from './blocks/block-trials.ts'
import type { Pairing } from './blocks/round.ts'
import { beforeSizing, withFastProbes } from './blocks/sizing.ts'
import type { Plan } from './plan.ts'

export type BuiltSides = Pick<Pairing, 'builds'> &
  Pick<Plan, 'settings'> & {
    /** Only with `--cost`. Its cluster is chosen while building, because the settings of the builds depend on it. */
    readonly costSetup?: OpenedCost
  }

export function isSelfComparison({ builds }: Sides): boolean {
  return builds.base.revision.checkout === builds.candidate.revision.checkout
}

export async function checkContracts(sides: Sides, signal: AbortSignal): Promise<void> {
  const distinct = isSelfComparison(sides) ? SIDES.slice(0, 1) : SIDES
  await inParallel(distinct, distinct.length, (side) =>
    checkContract(sides.builds[side], sides.runOptions, signal),
  )
}

export async function buildSides(plan: Plan): Promise<BuiltSides> {
  const { question, repositoryFolder, revisions, settings, signal, observer, runOptions } = plan
  if (question.kind === 'cost') {
    const costSetup = await openCounts(plan, '.', question.size)
    return { builds: costSetup.builds, settings, costSetup }
  }
  const { project, hosts, peers } = runOptions
  const needs = { ...(await clusterNeeds(runOptions)), prefersHosts: question.kind === 'all' }
  const building = {
    signal,
    observer,
    project,
    needs,
    isRemote: Boolean(hosts),
    startsAlone: !hosts && !peers,
    skipsIdentical: !plan.measuresIdentical,
  }
  await requireNetworkOfRuns(Object.values(revisions), runOptions, plan)
  if (plan.sizing !== undefined) {
    const fast = withFastProbes(runOptions, settings)
    const builds = await buildPair(repositoryFolder, revisions, building, fast)
    const commonOptions = beforeSizing(runOptions, [], fast)
    const [one, other] = SIDES.map(
      (side) => (builds[side].settings ?? commonOptions).protocol.probeIntervalMs,
    )
    // Faster probes have shorter RTTs, so they are used only if both sides support them.
    if (one === other) return { builds, settings: fast }
  }
  return { builds: await buildPair(repositoryFolder, revisions, building, settings), settings }
}

/** Builds the sides for the counted runs in this subfolder of the comparison. */
export async function openCounts(plan: Plan, subfolder: string, size: CostSize) {
  const { project, network, tracesDir } = plan.runOptions
  const stored = await storedCost(join(plan.folder, subfolder))
  const subjects = { ...plan, size, project, network, seed: stored?.seed ?? plan.seed }
  return await openCost(plan.revisions, subjects, join(tracesDir, plan.id, subfolder), stored)
}
