/** The two sides of a comparison that one file holds, as hyperfine's export of several commands does. */

import {
  type FileSide,
  fileOf,
  type Series,
  sideRank,
} from '../../../analysis/compare/samples/series.ts'
import { refuse } from '../../machine/option.ts'
import type { Sources } from './pair-series.ts'
import { noSamples } from './plain-samples.ts'
import type { SampleSource } from './sample-source.ts'

/** The base is the first side, unless a name such as `old` says otherwise. Each of the others is compared with it. A parameter scan has a base for each setting. */
export function sidesOfFile(source: SampleSource): Sources {
  const { pattern } = source
  const [file] = source.files
  const sides = source.isPattern || source.name !== undefined ? [] : (file.sides?.() ?? [])
  const groups = [...Map.groupBy(sides, ({ setting }) => setting).values()].map((group) =>
    group.toSorted((a, b) => sideRank(a.label) - sideRank(b.label)),
  )
  const [base, ...others] = groups[0] ?? []
  if (base === undefined || others[0] === undefined) {
    // A file that cannot be read is refused with that reason.
    if (file.all().length === 0) throw noSamples(source)
    if (file.kind === 'command' && sides.length === 1)
      refuse(
        `${pattern} has only one command, so there is nothing to compare it with`,
        "Name a second export, or measure both commands: hyperfine --export-json FILE 'OLD' 'NEW'",
      )
    refuse(
      `${pattern} does not have exactly two sides to compare`,
      `Name a second file, or two of its series as FILE#NAME. To follow its values over time: swimbench history ${pattern}`,
    )
  }
  const sourceOf = ({ label, series }: FileSide): SampleSource => ({
    ...source,
    label,
    isWhole: false,
    files: [
      {
        path: pattern,
        ...fileOf(file.kind, series, series.length === 1 ? 0 : undefined),
        isPart: true,
      },
    ],
  })
  if (sides.length === 2) return { base: sourceOf(base), candidate: sourceOf(others[0]) }
  const pairs = groups.flatMap(pairsWithFirst)
  const label = others.length === 1 ? others[0].label : `${others.length} other commands`
  return {
    base: sourceOf({ label: base.label, series: pairs.flatMap((pair) => pair.base) }),
    candidate: sourceOf({ label, series: pairs.flatMap((pair) => pair.candidate) }),
  }
}

/** Both series of a pair get the candidate's name, by which they are matched later. */
function pairsWithFirst([first, ...others]: readonly FileSide[]): Record<
  keyof Sources,
  Series[]
>[] {
  return others.map(({ label, setting, series }) => {
    const name = setting ? `${label} ${setting}` : label
    const renamed = (one: Series): Series => ({ ...one, name, keys: [name] })
    return { base: first?.series.map(renamed) ?? [], candidate: series.map(renamed) }
  })
}
