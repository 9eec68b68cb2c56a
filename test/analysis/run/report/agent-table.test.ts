import assert from 'node:assert/strict'
import { describe, test } from 'node:test'
import { plainText, type Table } from '../../../../analysis/documents/document.ts'
import { agentTable } from '../../../../analysis/run/report/agent-table.ts'
import { sampleRun } from '../../../support/sample-run.ts'
import { shownRun } from '../../../support/shown-run.ts'

const columnOf = ({ columns, rows }: Table, name: string) =>
  rows.map((row) => row[columns.findIndex((column) => column.name === name)] ?? '')

describe('the table of agents', () => {
  const { perAgent } = shownRun()

  test("has each agent's measurements, resource use and exit", () => {
    const table = agentTable(perAgent)
    const rowOf = (row: number) =>
      Object.fromEntries(
        table.columns.map(({ name }, index) => [name, plainText(table.rows[row]?.[index] ?? '')]),
      )
    assert.deepEqual(rowOf(1), {
      agent: '127.0.0.1:9001',
      probes: '40',
      'timed out': '1',
      p50: '600 µs',
      p99: '–',
      max: '2.00 ms',
      jitter: '140 µs',
      'sent late (max)': rowOf(1)['sent late (max)'],
      sent: '30',
      received: '30',
      CPU: '0.30 %',
      memory: '64.0 MiB',
      exit: '',
    })
    assert.match(rowOf(2)['exit'] ?? '', /^died at 30\.2 s \(code 0\)$/)
  })

  test('splits the cost of a process between its agents, as the headline numbers do', () => {
    const costsOf = (agents: typeof perAgent) => {
      const table = agentTable(agents)
      return ['CPU', 'memory'].map((name) => columnOf(table, name).map(plainText))
    }
    const [first] = perAgent
    assert.ok(first !== undefined)
    const process = { ...first, cpuCores: 0.046, rssBytes: 140 * 1024 ** 2 }
    const ten = Array.from({ length: 10 }, (_, at) => ({ ...process, agent: `a:${at}`, pid: 7 }))
    assert.deepEqual(costsOf(ten), [Array(10).fill('0.46 %'), Array(10).fill('14.0 MiB')])
    const foreign = ten.map((agent) => ({ ...agent, pid: null }))
    assert.deepEqual(costsOf(foreign)[0], Array(10).fill('4.60 %'))
  })

  test('has columns for rare events only if they occurred', () => {
    const named = (name: string, agents = perAgent) =>
      agentTable(agents).columns.some((column) => column.name === name)
    assert.ok(!named('refutations') && !named('local health max'))
    const [first, ...rest] = perAgent
    assert.ok(first !== undefined)
    assert.ok(named('refutations', [{ ...first, selfRefutations: 1 }, ...rest]))
  })

  test('sorts by value instead of by formatted text', () => {
    const keys = columnOf(agentTable(perAgent), 'p50').map((cell) =>
      typeof cell === 'string' ? undefined : cell.sortBy,
    )
    assert.deepEqual(
      keys,
      perAgent.map(({ rtt }) => rtt?.p50),
    )
  })

  test('of a large cluster begins with the slowest, and a terminal shows only those', () => {
    const table = agentTable(sampleRun({ agents: 40, durationS: 20 }).record.perAgent)
    const p50s = columnOf(table, 'p50').map((cell) =>
      typeof cell === 'string' ? 0 : (cell.sortBy ?? 0),
    )
    assert.equal(p50s.length, 40)
    assert.deepEqual(
      p50s,
      p50s.toSorted((one, other) => other - one),
    )
    assert.equal(table.rowsShort, 8)
    assert.equal(table.label, 'Agents, slowest first')
  })
})
