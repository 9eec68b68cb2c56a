import assert from 'node:assert/strict'
import { test } from 'node:test'
import { seriesBlocks } from '../../../../analysis/compare/report/series-table.ts'
import { shortSeriesNames } from '../../../../analysis/compare/samples/sample-runs.ts'
import { plainText, type Table } from '../../../../analysis/documents/document.ts'
import { shortNames } from '../../../../analysis/formatting/short-names.ts'
import { table } from '../../../../harness/cli/terminal/table.ts'
import { compareTexts, goLines } from '../../../support/compared-texts.ts'

const go = (name: string, timeNs: number, measures = ''): string =>
  goLines(name, new Array(8).fill(timeNs), measures)

async function tablesOf(base: string, candidate: string): Promise<Table[]> {
  return (
    seriesBlocks(await compareTexts(base, candidate))?.filter((one) => one.kind === 'table') ?? []
  )
}

test('at 80 columns, a long name keeps what tells it apart, and leaves room for both values', async () => {
  const suite = (timeNs: number): string =>
    [10, 20]
      .map((count) =>
        go(
          `Merge${'RemoteState'.repeat(6)}/members=${count}/payload=small/compression=enabled`,
          timeNs,
        ),
      )
      .join('')
  const [{ columns, rows } = assert.fail()] = await tablesOf(suite(100), suite(200))
  const lines = table(
    columns.map((column) => ({ ...column, header: column.name, align: 'left' })),
    rows,
    { columns: 80 },
  )
  assert.match(lines[1] ?? '', /^Merge\w+…\w+\/members=10\S* +100 ns +200 ns .*regression$/)
  assert.ok(lines.every(({ length }) => length <= 80))
})

test('shortened names are distinct, wherever they differ', () => {
  const names = Array.from({ length: 90 }, (_, at) => `${'a'.repeat(at)}b`.padEnd(90, 'a'))
  const shorts = [...shortNames(names, 30).values()]
  assert.equal(new Set(shorts).size, names.length)
  assert.ok(shorts.every(({ length }) => length <= 30))
})

test('a long suite lists the changes of each unit, and counts the rest', async () => {
  const same = Array.from({ length: 20 }, (_, at) => go(`B${at}`, 50, '8 B/op')).join('')
  const tables = await tablesOf(
    same + go('Slow', 10, '8 B/op') + go('Large', 10, '8 B/op'),
    same + go('Slow', 20, '8 B/op') + go('Large', 10, '80 B/op'),
  )
  assert.deepEqual(
    tables.map(({ columns, rows, more }) => [
      columns[0]?.name,
      ...rows.map(([name = '']) => plainText(name)),
      more?.match(/\d+/)?.[0],
    ]),
    [
      ['time', 'Slow', '21'],
      ['B/op', 'Large', '21'],
    ],
  )
})

test('long names lose the words that they share first', () => {
  const names = ['JoinBenchmarks.small', 'SyncBenchmarks.large'].map(
    (one) => `org.example.gossip.${one}`,
  )
  assert.deepEqual([...shortSeriesNames(names, 30).values()], ['…Join…small', '…Sync…large'])
})

test('a name keeps every word that tells it from another', () => {
  const names = ['broadcast 16', 'broadcast 256', 'sync 16', 'sync 256'].flatMap((task) =>
    ['plain', 'packed and then encrypted as'].flatMap((mode) =>
      ['mean', 'median'].map((column) => `${task} ${mode} frames ${column}`),
    ),
  )
  for (const [name, short] of shortSeriesNames(names, 30)) {
    const words = name.split(' ')
    assert.match(short, new RegExp(`^${words.slice(0, 3).join(' ')} .*… ${words.at(-1)}$`))
  }
})

test('names that differ in two distant words keep both', () => {
  const names = ['udp', 'tcp'].flatMap((transport) =>
    ['lan', 'wan'].map(
      (pool) =>
        `gossip_between_members_${transport}_with_full_state_sync_${pool}_until_all_have_converged`,
    ),
  )
  for (const [name, short] of shortNames(names, 30))
    assert.deepEqual(short.match(/udp|tcp|[lw]an/g), name.match(/udp|tcp|[lw]an/g))
})
