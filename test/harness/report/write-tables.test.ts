/** Checks the exported tables against the queries and columns in the documentation. */
import assert from 'node:assert/strict'
import { mkdir, readFile } from 'node:fs/promises'
import { join } from 'node:path'
import { before, describe, test } from 'node:test'
import { DuckDBInstance } from '@duckdb/node-api'
import { parseRunRecord, type RunRecord } from '../../../analysis/records/run-record.ts'
import { runTables } from '../../../analysis/report/tables/run-tables.ts'
import { writeTables } from '../../../harness/report/write-tables.ts'
import { temporaryFolder } from '../../support/temporary-folder.ts'

const PAGE = new URL('../../../docs/reference/formats.md', import.meta.url)
const FOLDER = 'results/reference-crash'
const ACCUSERS = `SELECT run, coalesce(accuser, agent) AS who, count(DISTINCT (member, incarnation)) AS accusations,
  count(DISTINCT member) AS members FROM 'results/*/tables/views.parquet'
  WHERE status = 'suspect' GROUP BY ALL ORDER BY accusations DESC, who`
const NEWS = `SELECT members, status, median(p50_s) AS p50_s FROM 'results/*/tables/news.parquet'
  WHERE heard > 0 GROUP BY ALL ORDER BY members, status`

describe('a run as tables', () => {
  let page: string
  let record: RunRecord

  before(async () => {
    page = await readFile(PAGE, 'utf8')
    const read = parseRunRecord(await readFile(join(FOLDER, 'record.json'), 'utf8'))
    assert.ok(read.ok)
    record = read.record
  })

  /** The run as if its packets had been observed, with this many members. */
  function seen(nodes: number): RunRecord {
    const { rtt, config } = record
    assert.ok(rtt !== null)
    const newsAge = { alive: { ...rtt, count: 0 }, suspect: rtt, dead: rtt, left: rtt }
    const witnessed = { answerTime: rtt, newsAge, ackedByStream: 0, unread: {} }
    return { ...record, id: `${nodes}-members`, config: { ...config, nodes }, witnessed }
  }

  test('answers DuckDB queries, including the documented one', async () => {
    await using base = await temporaryFolder()
    for (const one of [record, seen(10), seen(50)]) {
      const to = join(base.path, one.id, 'tables')
      const { problems } = await writeTables(
        { id: one.id, folder: FOLDER, record: one },
        'parquet',
        to,
      )
      assert.deepEqual(problems, [])
    }
    const connection = await (await DuckDBInstance.create()).connect()
    const long = join(base.path, 'long', 'tables')
    await mkdir(long, { recursive: true })
    await connection.run(
      `COPY (SELECT 'long' AS run, 'crash' AS kind, 5.0 AS started_s) TO '${long}/faults.parquet'`,
    )
    // Nine quick cycles in one row, and two slow ones.
    await connection.run(
      `COPY (SELECT 'long' AS run, 'acked' AS outcome, 4.0 AS sent_s, unnest([0.001, 0.2, 0.3]) AS answer_s,
        unnest([9, 1, 1]) AS cycles) TO '${long}/probes.parquet'`,
    )
    const answers = []
    const [, documented = ''] = /```sql\n(.*?)```/s.exec(page) ?? []
    for (const sql of [ACCUSERS, documented, NEWS]) {
      const read = await connection.runAndReadAll(sql.replaceAll('results/', `${base.path}/`))
      answers.push(read.getRowObjectsJson())
    }
    const [accusers, faults, news] = answers
    assert.equal(accusers?.filter(({ run }) => run === record.id)[0]?.['members'], '1')
    assert.deepEqual(
      faults?.filter(({ run }) => run === record.id).map(({ kind }) => kind),
      record.faults.map(({ kind }) => kind),
    )
    assert.equal(faults?.find(({ run }) => run === 'long')?.['before_s'], 0.001)
    for (const { before_s, after_s } of faults ?? []) assert.ok(Number(before_s ?? after_s) > 0)
    assert.deepEqual(
      news?.map(({ members, status, p50_s }) => [members, status, p50_s]),
      ['10', '50'].flatMap((members) =>
        ['dead', 'left', 'suspect'].map((status) => [members, status, record.rtt?.p50]),
      ),
    )
  })

  test('tells partial cuts and misconfigurations apart', async () => {
    await using base = await temporaryFolder()
    const common = { from: null, to: ['a'], amount: null, startedAtS: 1, endedAtS: 2, agreedAtS: 3 }
    const faults: RunRecord['faults'] = [
      { ...common, kind: 'cut', protocol: 'udp' },
      { ...common, kind: 'cut', largerThanBytes: 256 },
      { ...common, kind: 'wrong-name', value: 'b' },
    ]
    const run = { id: 'r', folder: FOLDER, record: { ...record, faults } }
    const connection = await (await DuckDBInstance.create()).connect()
    for (const format of ['csv', 'parquet'] as const) {
      await writeTables(run, format, base.path)
      const read = await connection.runAndReadAll(
        `SELECT protocol, larger_than_bytes::INT, value FROM '${base.path}/faults.${format}'`,
      )
      assert.deepEqual(read.getRows(), [
        ['udp', null, null],
        [null, 256, null],
        [null, null, 'b'],
      ])
    }
  })

  test('has the documented columns', () => {
    const tables = runTables({ record, probes: undefined, views: [], unanswered: [] })
    for (const { name, columns } of tables) {
      const row = page.split('\n').find((line) => line.startsWith(`| \`${name}\` |`)) ?? ''
      const lacking = columns.slice(1).filter((column) => !row.includes(`\`${column.name}\``))
      assert.deepEqual(lacking, [], name)
    }
  })

  test('exports the metrics that thresholds use as OpenMetrics', async () => {
    await using base = await temporaryFolder()
    await writeTables({ id: record.id, folder: FOLDER, record }, 'openmetrics', base.path)
    const text = await readFile(join(base.path, 'metrics.txt'), 'utf8')
    assert.match(
      text,
      /^swimbench_rtt_p50_seconds\{run="reference-crash",.*\} 0\.000186496 \d+\.\d+$/m,
    )
    assert.match(text, /\n# EOF\n$/)
  })
})
