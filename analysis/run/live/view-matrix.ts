/**
 * The membership views at one moment, with a row per observer and a column per peer. The background means alive, so
 * only the other states are drawn.
 */

import { titled } from '../../charts/axes.ts'
import {
  baseOption,
  type Chart,
  type ChartOption,
  color,
  fn,
  type Json,
  legend,
} from '../../charts/chart.ts'
import type { ColorName } from '../../charts/palette.ts'
import { CELL_MARKS, type CellMark } from '../../charts/revive.ts'
import { shortNames } from '../../charts/short-names.ts'
import { formatCount } from '../../formatting/format.ts'
import type { MemberStatus } from '../../records/run-record.ts'

export type Standing = {
  /** Every member seen so far. */
  readonly members: readonly { readonly address: string; readonly isRunning: boolean }[]
  /** Indexed by observer, then by peer; null if the observer does not know the peer. */
  readonly views: readonly (readonly (MemberStatus | null)[])[]
}

const ROWS_PX = 560
const [ROW_PX_MIN, ROW_PX_MAX] = [3, 34]
const HEAD_PX = 86
/** The table names at most this many observers per row, and otherwise counts them. */
const NAMED_OBSERVERS_MAX = 12
/** Above this many members, grid lines would hide the cells. */
const GRID_MEMBERS_MAX = 60
/** More column labels than this fit only at an angle. */
const HORIZONTAL_LABELS_MAX = 8

type CellStyle = { readonly name: string; readonly hue: ColorName; readonly mark: CellMark }
const UNKNOWN: CellStyle = { name: 'unknown', hue: 'faint', mark: 'none' }
const GONE: CellStyle = { name: 'left', hue: 'left', mark: 'dash' }
const CELL_STYLES: Readonly<Record<Exclude<MemberStatus, 'alive'>, CellStyle>> = {
  suspect: { name: 'suspect', hue: 'suspect', mark: 'question' },
  dead: { name: 'dead', hue: 'dead', mark: 'cross' },
  left: GONE,
  reaped: GONE,
}

export function viewMatrix({ members, views }: Standing): Chart {
  const shortName = shortNames(members.map(({ address }) => address))
  const names = members.map(({ address }) => shortName(address))
  const notAlive = members.flatMap(({ isRunning }, by) => {
    if (!isRunning) return []
    return members.flatMap((_, of) => {
      const state = views[by]?.[of]
      if (by === of || state === 'alive') return []
      return [{ by, of, shown: state ? CELL_STYLES[state] : UNKNOWN }]
    })
  })
  // Blank out each member's view of itself, and the rows of members that are not running.
  const blankCells = members.flatMap(({ isRunning }, by): Json[] =>
    isRunning ? [[by, by, 0]] : members.map((_, of) => [of, by, 0]),
  )
  const cells = (name: string, hue: ColorName, data: Json[]): ChartOption => ({
    type: 'custom',
    name,
    renderItem: fn('cell'),
    data,
    itemStyle: { color: color(hue) },
    encode: { x: 0, y: 1 },
  })
  const series = [
    { type: 'custom', name: 'alive', itemStyle: { color: color('alive') }, data: [] },
    // Every state has a series, even without cells, so that the legend is always complete.
    ...[...new Set([...Object.values(CELL_STYLES), UNKNOWN])].map(({ name, hue, mark }) =>
      cells(
        name,
        hue,
        notAlive
          .filter(({ shown }) => shown.name === name)
          .map(({ by, of }) => ({
            name: `${names[by]}: ${names[of]} is ${name}`,
            value: [of, by, CELL_MARKS.indexOf(mark)],
          })),
      ),
    ),
  ]
  const rowPx = Math.min(ROW_PX_MAX, Math.max(ROW_PX_MIN, ROWS_PX / members.length))
  const axis = {
    type: 'category',
    data: names,
    triggerEvent: true,
    axisLine: { show: false },
    axisTick: { show: false },
    axisLabel: { color: color('muted'), hideOverlap: true },
    splitLine: {
      show: members.length <= GRID_MEMBERS_MAX,
      interval: 0,
      lineStyle: { color: color('background'), width: 2 },
    },
  }
  return {
    id: 'view-matrix',
    title: 'Membership views',
    summary: 'Rows are observers, columns are peers. Click a member or a marked cell.',
    heightPx: Math.round(HEAD_PX + rowPx * members.length),
    option: baseOption({
      legend: legend(series),
      grid: {
        left: 4,
        right: 4,
        top: 54,
        bottom: 4,
        outerBoundsMode: 'same',
        show: true,
        borderWidth: 0,
        backgroundColor: color('alive'),
      },
      tooltip: { trigger: 'item', formatter: '{b}' },
      xAxis: titled('Peer', {
        ...axis,
        position: 'top',
        axisLabel: { ...axis.axisLabel, rotate: members.length > HORIZONTAL_LABELS_MAX ? 45 : 0 },
      }),
      yAxis: titled('Observer', { ...axis, inverse: true }),
      series: [...series, { ...cells('', 'background', blankCells), silent: true }],
    }),
    table: {
      columns: ['member', 'state', 'observers'],
      rows: [
        ...Map.groupBy(notAlive, ({ of, shown }) => `${names[of]} ${shown.name}`).values(),
      ].map((groupCells) => [
        names[groupCells[0]?.of ?? 0] ?? '',
        groupCells[0]?.shown.name ?? '',
        groupCells.length > NAMED_OBSERVERS_MAX
          ? formatCount(groupCells.length)
          : groupCells.map(({ by }) => names[by]).join(', '),
      ]),
    },
  }
}
