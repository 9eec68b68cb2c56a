/** The two sides of a comparison that one file holds, as hyperfine's export of several commands does. */

import { type FileSide, fileOf, sideRank } from '../../../analysis/compare/samples/series.ts'
import { refuse } from '../../machine/option.ts'
import type { Sources } from './pair-series.ts'
import { chosenSeries } from './plain-samples.ts'
import type { SampleSource } from './sample-source.ts'

/** The base is the first side, unless a name such as `old` says otherwise. Each of the others is compared with it. */
export function sidesOfFile(source: SampleSource): Sources {
  const {
    pattern,
    files: [file],
  } = source
  const sides = source.isPattern || source.name !== undefined ? [] : (file?.sides?.() ?? [])
  const [base, ...others] = sides.toSorted((a, b) => sideRank(a.label) - sideRank(b.label))
  if (file === undefined || base === undefined || others[0] === undefined) {
    // A file that cannot be read is refused with that reason.
    if (file?.all().length === 0) chosenSeries(source)
    refuse(
      `${pattern} does not have exactly two sides to compare`,
      `Name a second file, or two of its series as FILE#NAME. To follow its values over time: swimbench history ${pattern}`,
    )
  }
  const sourceOf = ({ label, series }: FileSide): SampleSource => ({
    ...source,
    label,
    files: [
      {
        path: pattern,
        ...fileOf(file.kind, series, series.length === 1 ? 0 : undefined),
        isPart: true,
      },
    ],
  })
  if (others.length === 1) return { base: sourceOf(base), candidate: sourceOf(others[0]) }
  const candidates = others.flatMap(({ label, series }) =>
    series.map((one) => ({ ...one, keys: [label] })),
  )
  const bases = candidates.flatMap(({ name, keys }) =>
    base.series.map((one) => ({ ...one, name, keys })),
  )
  return {
    base: sourceOf({ label: base.label, series: bases }),
    candidate: sourceOf({ label: `${others.length} other commands`, series: candidates }),
  }
}
