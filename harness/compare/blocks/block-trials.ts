/** The trials of an interleaved measurement. A block is one run of each side, so that drift affects both. */

import type { PhasePosition } from '../../cluster/processes/probe-phases.ts'
import type { ToolLaunch } from '../../cluster/processes/tool-launch.ts'
import { networkOfSides } from '../../cluster/recipe/choose-network.ts'
import type { BlockRunOptions } from '../../measurements/block-run-options.ts'
import { balancedPairs, seedOf, type Trial } from '../../measurements/experiment/trial.ts'
import { SIDES, type SideName } from '../../measurements/side-names.ts'
import type { Build } from '../../measurements/sides/side.ts'
import { settingsOfSide } from '../../measurements/sides/side-settings.ts'
import { withCommonRttSource } from '../../subjects/common-rtt-source.ts'

export type Sides = {
  readonly builds: Readonly<Record<SideName, Build>>
  readonly runOptions: BlockRunOptions
}

export type BlockTrial = Trial & { readonly block: number; readonly arm: SideName }

/** `launches` start each side's members for the tools that will attach to them. */
export function blockTrials(
  { builds, runOptions }: Sides,
  count: number,
  seed: number,
  launches?: Readonly<Record<SideName, ToolLaunch>>,
): BlockTrial[][] {
  const programs = SIDES.map((side) => builds[side].program)
  const ownOptions = (side: SideName): Pick<Trial['options'], 'program' | 'protocol'> => {
    const { program, protocol } = settingsOfSide(builds, side, runOptions.protocol)
    return {
      protocol,
      program: withCommonRttSource(program, programs, runOptions.isRttFromPackets),
    }
  }
  return balancedPairs<SideName>(...SIDES, count, seed).map((order, index) =>
    order.map((arm, position) => ({
      name: `block-${String(index + 1).padStart(2, '0')}-${arm}`,
      label: `block ${index + 1}, ${arm}`,
      block: index + 1,
      arm,
      options: {
        ...runOptions,
        ...builds[arm].settings,
        ...networkOfSides(programs, runOptions),
        ...ownOptions(arm),
        ...(launches && { launch: launches[arm] }),
        seed: seedOf(seed, index + 1),
        ...(runOptions.isSized && {
          ...(runOptions.isDefaultWarmup && { warmsUpAtOnce: true }),
          phasePosition: runOptions.isDuet ? (((2 * index + position) % 8) as PhasePosition) : 0,
        }),
      },
    })),
  )
}

/** The sides whose lone member did not start after their build. If both failed, the program may only need peers. */
export function failedAlone({ builds }: Pick<Sides, 'builds'>): SideName[] {
  return SIDES.filter((side) => builds[side].source?.hasStarted === false)
}
