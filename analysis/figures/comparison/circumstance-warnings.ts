/** Warnings of a comparison in which more than the build differs. */

import type { Circumstances, Side } from '../../records/comparison.ts'
import type { Warning } from '../../records/run-record.ts'
import { plural } from '../format.ts'
import { circumstanceName, circumstanceText } from './circumstance-text.ts'
import { type Compared, named, when } from './compared.ts'

type Value = Circumstances[string]

const OF_MACHINE: readonly string[] = ['host', 'cpuModel', 'cores', 'memoryGiB', 'platform', 'arch']

/** Members that are measured in turns are asked for the same: in these they differ because the sides do. */
const OF_SIDES: readonly string[] = ['implementation', 'transport']

export function circumstanceWarnings({ base, candidate, options }: Compared): Warning[] {
  const isInTurns = options.design === 'interleaved'
  return [...differing(base, candidate, isInTurns), ...dirtyTrees(base), ...dirtyTrees(candidate)]
}

/** One side whose own runs differ is as bad as two sides that differ: it is noise that nobody asked for. */
function differing(base: Side, candidate: Side, isInTurns: boolean): Warning[] {
  const keys = new Set(
    [...base.runs, ...candidate.runs].flatMap(({ circumstances }) =>
      Object.keys(circumstances ?? {}),
    ),
  )
  return [...keys].flatMap((key) => {
    const [here, there] = [valuesOf(key, base), valuesOf(key, candidate)]
    const isOneEach = here.length === 1 && there.length === 1
    if (isInTurns && OF_SIDES.includes(key) && isOneEach) return []
    const listed = (values: readonly Value[]) =>
      values.map((value) => circumstanceText(key, value)).join(' and ') || 'nothing'
    return when(
      new Set([...here, ...there]).size > 1,
      OF_MACHINE.includes(key) ? 'different-machines' : `different-${kebabCase(key)}`,
      `${circumstanceName(key)} differs: ${base.label} has ${listed(here)}, ${candidate.label} has ${listed(there)}`,
      'This may explain the change. Compare runs that differ only in the build.',
    )
  })
}

/** Each once. */
function valuesOf(key: string, { runs }: Side): Value[] {
  return [...new Set(runs.flatMap(({ circumstances }) => circumstances?.[key] ?? []))]
}

/** `settings.probeIntervalS` → `settings-probe-interval-s`. */
function kebabCase(key: string): string {
  return key
    .replace('.', '-')
    .replace(/([a-z])([A-Z])/g, '$1-$2')
    .toLowerCase()
}

function dirtyTrees({ label, runs }: Side): Warning[] {
  const dirty = runs.filter((run) => run.dirty === true)
  return when(
    dirty.length > 0,
    'dirty-tree',
    `${plural(dirty.length, 'run')} of ${label} had uncommitted changes (${named(dirty)})`,
    'Commit first, so that the result can be reproduced.',
  )
}
