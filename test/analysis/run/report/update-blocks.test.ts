import assert from 'node:assert/strict'
import { describe, it } from 'node:test'
import { allCharts } from '../../../../analysis/documents/document.ts'
import { checkThresholds, parseThreshold } from '../../../../analysis/metrics/thresholds.ts'
import { updateWarnings, withCosts } from '../../../../analysis/metrics/updates.ts'
import { parseRunRecord, type RunRecord } from '../../../../analysis/records/run-record.ts'
import { runDocument } from '../../../../analysis/run/report/run-document.ts'
import { decidedSurvey } from '../../../../analysis/sweep/report/sweep-document.ts'
import { measuredPoints } from '../../../../analysis/sweep/survey.ts'
import { capacities, tallyText } from '../../../../analysis/sweep/update-capacity.ts'
import { measurePlanted, type Plant } from '../../../support/planted-cluster.ts'
import { sampleRun } from '../../../support/sample-run.ts'

const IDLE: RunRecord = sampleRun({ agents: 5, durationS: 30 }).record
const loaded = async (plant: Plant): Promise<RunRecord> => ({
  ...IDLE,
  updates: (await measurePlanted(plant)).updates,
})
const RUNS = {
  delivered: await loaded({ rate: 5, delaysS: () => [0.2] }),
  oneMiss: await loaded({ rate: 10, delaysS: ({ id }) => (id === 7 ? [] : [0.2]) }),
  queueing: await loaded({ rate: 12, delaysS: () => [0.2], queue: (atS) => 9 * atS }),
  lossy: await loaded({ rate: 15, delaysS: ({ id }) => (id % 4 === 0 ? [] : [0.2]) }),
  saturated: await loaded({ rate: 20, delaysS: ({ atS }) => [atS / 4] }),
  silent: await loaded({ rate: 1, delaysS: () => [] }),
  unmeasured: await loaded({ rate: 1e-6, delaysS: () => [] }),
}
type RunName = keyof typeof RUNS
const forEach = <T>(of: (record: RunRecord) => T) => Object.values(RUNS).map(of)
const pointOf = (...names: RunName[]) => {
  const records = names.map((name) => RUNS[name])
  return { side: 'mine', settings: { updates: `${records[0]?.updates?.rate}` }, records }
}

describe('a run with updates', () => {
  it('is good only if all of them were delivered without a backlog', () => {
    assert.deepEqual(
      forEach((record) => runDocument(record).verdict?.tone),
      ['good', 'attention', 'attention', 'bad', 'bad', 'bad', 'attention'],
    )
  })

  it('has a warning for each problem', () => {
    assert.deepEqual(
      forEach((record) =>
        updateWarnings(record)
          .map(({ code }) => code.replace('updates-', ''))
          .join(),
      ),
      [
        '',
        'missed,unreceived',
        'queueing',
        'missed,unreceived',
        'saturated',
        'missed,unreceived',
        '',
      ],
    )
  })

  it('charts only what happened', () => {
    const idsOf = (record: RunRecord) =>
      allCharts(runDocument(record).blocks).flatMap(({ id }) => /^update-(.*)/.exec(id)?.[1] ?? [])
    assert.deepEqual([IDLE, RUNS.delivered, RUNS.lossy, RUNS.silent].map(idsOf), [
      [],
      ['reach', 'latency'],
      ['reach', 'latency', 'misses'],
      ['misses'],
    ])
  })

  it('is stored whole', () => {
    for (const record of Object.values(RUNS)) {
      const parsed = parseRunRecord(JSON.stringify(record))
      assert.deepEqual(parsed.ok && parsed.record.updates, record.updates)
    }
  })

  it('fails thresholds that fall on missing deliveries, and all of them if a backlog grew', () => {
    const parsed = parseThreshold('updates.latency.p99<1m')
    assert.ok(parsed.ok)
    assert.deepEqual(
      forEach((record) => checkThresholds(record, [parsed.threshold])[0]?.isMet),
      [true, true, false, false, false, false, false],
    )
  })

  it('meets no threshold on them if a member exited under the load', () => {
    const parsed = parseThreshold('updates.missed<1%')
    assert.ok(parsed.ok)
    const exit = { members: ['a'], code: 3, signal: null, afterS: 6, lastLines: [] }
    assert.deepEqual(
      [[], [exit], [{ ...exit, isOnStop: true as const }]].map(
        (exits) => checkThresholds({ ...RUNS.delivered, exits }, [parsed.threshold])[0]?.isMet,
      ),
      [true, false, true],
    )
  })

  it('can require a number of updates, and meets no cost threshold without a delivery', () => {
    const isMet = (text: string, { updates, ...record }: RunRecord) => {
      const parsed = parseThreshold(text)
      assert.ok(parsed.ok && updates)
      const costly = { ...record, updates: { ...updates, cpuPerUpdate: 0.001 } }
      return checkThresholds(costly, [parsed.threshold])[0]?.isMet
    }
    for (const text of ['updates.published>100', 'updates.cpuPerUpdate<2ms'])
      assert.deepEqual([isMet(text, RUNS.delivered), isMet(text, RUNS.silent)], [true, false])
  })

  it('divides its costs by the updates, and leaves unknown costs unknown', () => {
    const updates = { ...(RUNS.delivered.updates as Required<RunRecord>['updates']), published: 10 }
    const sent = { packets: 1, bytes: 500 }
    const traffic = {
      packetsPerMemberPerSecond: 1,
      bytesPerMemberPerSecond: 1,
      members: [{ member: 'a', udp: sent, tcp: sent }],
    }
    const messages = {
      sentPerMemberPerSecond: 1,
      bytesPerMemberPerSecond: 1,
      malformed: {},
      byType: { gossip: { count: 10, bytes: 20 } },
    }
    const costs = [
      withCosts(updates, { traffic, messages }, 2),
      withCosts(updates, { messages }, 0),
      withCosts(updates, { messages: null }, 0),
      withCosts(updates, { messages, network: { unobserved: 1 } }, 0),
      withCosts(updates, { traffic, messages, network: { unobserved: 1 } }, 0),
    ]
    assert.deepEqual(
      costs.map((one) => [one.cpuPerUpdate, one.bytesPerUpdate]),
      [
        [0.2, 100],
        [null, 30],
        [null, null],
        [null, null],
        [null, 100],
      ],
    )
  })
})

describe('a sweep over rates', () => {
  const ratesOf = (...names: RunName[]) =>
    capacities(names.map((name) => pointOf(name))).map(({ highest, exceeded }) => [
      highest?.rate,
      exceeded?.rate,
    ])
  const toneOf = (...points: ReturnType<typeof pointOf>[]) =>
    decidedSurvey({ command: 'simulate', id: 'sweep', points }).document.verdict?.tone

  it('names the highest rate that kept up along with all lower ones', () => {
    assert.deepEqual(ratesOf('saturated', 'delivered', 'queueing', 'oneMiss'), [[10, 12]])
    assert.deepEqual(ratesOf('saturated', 'oneMiss'), [[10, 20]])
    assert.deepEqual(ratesOf('delivered', 'lossy'), [[5, 15]])
    assert.deepEqual(ratesOf('silent', 'delivered'), [[undefined, 1]])
    assert.deepEqual(ratesOf('delivered'), [[5, undefined]])
    assert.deepEqual(ratesOf('unmeasured', 'delivered', 'lossy'), [[5, 15]])
  })

  it('says why a rate was not kept up, and blames no subject for a short run', async () => {
    const small = { nodes: 3, rate: 4, durationS: 10, delaysS: () => [0.1] }
    const damaged = await loaded({ ...small, echo: (payload) => `${payload}X` })
    const short = await loaded({ ...small, delaysS: () => [4] })
    const repeating = await loaded({ ...small, delaysS: () => [0.1, 0.1] })
    assert.deepEqual(
      [RUNS.saturated, damaged, RUNS.lossy, RUNS.queueing, short, repeating].map((record) => {
        const point = { side: 'mine', settings: {}, records: [record] }
        return [capacities([point])[0]?.exceeded?.problem, toneOf(point)]
      }),
      [
        ['saturated', 'bad'],
        ['damaged', 'bad'],
        ['missed', 'bad'],
        ['backlog', 'bad'],
        ['unjudged', 'attention'],
        [undefined, 'attention'],
      ],
    )
    const parsed = parseThreshold('updates.missed<1%')
    assert.equal(
      parsed.ok && checkThresholds(damaged, [parsed.threshold])[0]?.reason !== null,
      true,
    )
  })

  it('judges each combination of the other settings separately', () => {
    const points = [
      pointOf('delivered'),
      { ...pointOf('saturated'), settings: { updates: '20', loss: '5%' } },
    ]
    assert.deepEqual(
      capacities(points).map(({ settings, highest }) => [settings, highest?.rate]),
      [
        [{}, 5],
        [{ loss: '5%' }, undefined],
      ],
    )
  })

  it('counts the configurations that kept up with one rate', () => {
    const points = (['delivered', 'oneMiss', 'lossy'] as const).map((name) => ({
      ...pointOf(name),
      settings: { name },
    }))
    assert.match(tallyText(capacities(points)), /^2 of 3 .*; 2 of them missed/)
  })

  it('is good only if every run was', () => {
    assert.equal(toneOf(pointOf('delivered', 'delivered')), 'good')
    assert.equal(toneOf(pointOf('delivered', 'oneMiss')), 'attention')
    assert.equal(toneOf(pointOf('delivered'), pointOf('saturated')), 'attention')
    assert.equal(toneOf(pointOf('saturated')), 'bad')
  })

  it('has the metrics of updates in its first columns', () => {
    const points = [pointOf('delivered'), pointOf('saturated')]
    const [table] = decidedSurvey({ command: 'simulate', id: 'sweep', points }).document.blocks
    assert.ok(table?.kind === 'table')
    assert.deepEqual(
      table.columns.slice(1, 3).map(({ name }) => name),
      ['saturated', 'latency p50'],
    )
  })

  it('has no percentile if one run has none', () => {
    const [{ figures } = { figures: {} }] = measuredPoints([pointOf('delivered', 'lossy')])
    assert.equal(figures.updateLatency?.mean.toFixed(2), '0.20')
    assert.equal(figures.updateLatencyP99, undefined)
  })
})
