/** Reads lists of latencies for `report`, in every form that `compare` accepts. */
import { existsSync } from 'node:fs'
import { layoutLine, tinySeriesNote } from '../../analysis/compare/samples/layout.ts'
import { pooledPeerNotes } from '../../analysis/compare/samples/pooled-peers.ts'
import type { Series } from '../../analysis/compare/samples/series.ts'
import { firstFew, plural } from '../../analysis/formatting/format.ts'
import type { Recording } from '../../analysis/report/recording-document.ts'
import {
  baseFactor,
  chosenSeries,
  everySeries,
  lossesOf,
  noSamples,
  type SourceSeries,
} from '../compare/samples/plain-samples.ts'
import { hasSeveral, openSamples, type SampleSource } from '../compare/samples/sample-source.ts'
import { UserError } from '../machine/errors.ts'
import { refuse } from '../machine/option.ts'

const NAMES_MAX = 5

export async function readRecordings(names: readonly string[], by?: string): Promise<Recording[]> {
  const recordings: Recording[] = []
  for (const name of names) {
    const source = await openSamples(name.replace(/(?<=^|=)-$/, '/dev/stdin'), {
      by,
      isRecording: true,
    })
    recordings.push(...recordingsIn(source, names.length > 1))
  }
  return recordings
}

/** Runs are never pooled, so each file of a pattern, and each list in JSON, is a recording. */
function recordingsIn(source: SampleSource, isOneOfSeveral: boolean): Recording[] {
  const {
    label,
    pattern,
    files: [file],
  } = source
  const isSuite = !source.isPattern && hasSeveral(file, source.name)
  // `compare` reduces such files to their medians.
  if (isSuite && !existsSync(pattern))
    refuse(`the files of ${pattern} have several series`, 'Omit the quotes around the pattern.')
  const all = isSuite ? everySeries(source) : [chosenSeries(source)]
  const series: SourceSeries[] = latenciesAmong(all, pattern)
  const leftOut = leftOutText(all, series)
  const division = tinySeriesNote(series)
  const losses = lossesOf(source, isSuite ? series : undefined)
  const layout = layoutLine(series)
  const [pooling] = pooledPeerNotes(series, true).map(({ message, advice }) => ({
    message: `${pattern}: ${message}`,
    advice,
  }))
  const recordings = series.flatMap((one) =>
    one.lists.map((list, index): Recording => {
      const inSuite = `${isOneOfSeveral ? `${label} ` : ''}${one.name ?? one.listedAs}`
      const name = isSuite ? inSuite : (one.shape === 'runs' && one.listNames?.[index]) || label
      const factor = baseFactor(one)
      const values = list.filter((value) => value >= 0).map((value) => value * factor)
      const negative = list.length - values.length
      const notes = [
        layout && `${layout}.`,
        leftOut,
        one.unit ? '' : 'The numbers have no unit. To give one: swimbench report latency:ms=FILE',
      ]
      const problems =
        negative > 0 ? [`${name}: ${plural(negative, 'negative value')} left out`] : []
      return {
        name,
        unit: one.unit ? 'seconds' : 'number',
        values,
        notes: notes.filter(Boolean),
        problems: [...losses.problems, ...problems],
        ...(pooling && { pooling }),
        ...(division && { division }),
      }
    }),
  )
  const filled = recordings.filter(({ values }) => values.length > 0)
  const count = filled.reduce((sum, { values }) => sum + values.length, 0)
  // A few numbers amid other text are no list.
  if (filled.length === 0 || (!layout && losses.unreadable > count))
    throw noSamples(source, { ...losses, problems: recordings[0]?.problems ?? [] })
  return filled
}

/** The layout line names the columns that are left out, but not the rows. */
function leftOutText(all: readonly Series[], shown: readonly Series[]): string {
  const groups = new Set(shown.map(({ group }) => group))
  const others = new Set(all.flatMap(({ group }) => (group && !groups.has(group) ? group : [])))
  if (others.size === 0) return ''
  return `Left out, because they do not seem to be times: ${firstFew([...others], NAMES_MAX)}. Choose one with FILE#NAME.`
}

/** The times, or else the numbers without a unit. */
function latenciesAmong(all: readonly Series[], path: string): Series[] {
  const main = all.filter(({ isMinor }) => !isMinor || all.length === 1)
  const hasTimes = main.some(({ unit }) => unit?.kind === 'seconds')
  const latencies = main.filter(({ unit, better, columnName = '' }) =>
    unit
      ? unit.kind === 'seconds'
      : better !== 'higher' && (!hasTimes || /latency|rtt/i.test(columnName)),
  )
  // Any listing with several columns of numbers looks like this, such as that of `ls -l`.
  const unnamed = latencies.filter(({ unit, column = '' }) => !unit && /^column \d+$/.test(column))
  if (new Set(unnamed.map(({ column }) => column)).size > 1)
    throw new UserError(
      `${path} has several columns of numbers, and no header or unit shows that any are latencies`,
      {
        suggestion: `Add a header, or choose a column: swimbench report '${path}#${unnamed[0]?.column}'`,
      },
    )
  if (latencies.length > 0) return latencies
  throw new UserError(
    `${path} has no latencies: its values are ${main[0]?.unit ? `in ${main[0].unit.name}` : 'rates'}`,
    {
      suggestion: `Choose a column of times with FILE#NAME. To chart other values: swimbench history ${path}`,
    },
  )
}
