/** `compare` and `bisect` with --updates, on a project whose runs come from the mock executor. */
import assert from 'node:assert/strict'
import { join } from 'node:path'
import { after, before, describe, test } from 'node:test'
import { seededRandom } from '../../../../agent/runtime/random.ts'
import { storedComparisonDocument } from '../../../../analysis/compare/report/comparison-document.ts'
import type { Bisection } from '../../../../analysis/records/bisection.ts'
import type { Comparison } from '../../../../analysis/records/comparison.ts'
import type { RunRecord } from '../../../../analysis/records/run-record.ts'
import type { Updates } from '../../../../analysis/records/updates.ts'
import { cliInProcess } from '../../../support/cli-in-process.ts'
import { mockContext } from '../../../support/mock-executor.ts'
import { noVirtualNetwork, useMocks } from '../../../support/mocks.ts'
import { measurePlanted } from '../../../support/planted-cluster.ts'
import { sampleRun } from '../../../support/sample-run.ts'
import { temporaryFolder } from '../../../support/temporary-folder.ts'
import { TinyRepository } from '../../../support/tiny-repository.ts'

useMocks(noVirtualNetwork)

const { implementation } = sampleRun({ agents: 2, durationS: 2 }).record
const { updates: DELIVERED } = await measurePlanted({ delaysS: () => [0.1] })
const LOAD = ['--updates', '20']

/** How a commit behaves. Times and allocations are factors. */
type Behaviour = {
  latency?: number | null
  cpu?: number
  missed?: number
  allocations?: number
  verdict?: Updates['verdict']
}

function loaded(
  { latency = 1, cpu = 1, missed = 0, allocations = 1, verdict }: Behaviour,
  random: () => number,
): Partial<RunRecord> {
  const noisy = (value: number) => value * (1 + 0.01 * random())
  const p50 = latency === null ? null : noisy(0.1 * latency)
  const percentiles = { p50, p99: missed > 0.01 || p50 === null ? null : 2 * p50 }
  const perUpdate = noisy(50 * allocations)
  return {
    updates: {
      ...DELIVERED,
      verdict: verdict ?? (missed > 0 ? 'missed' : 'delivered'),
      latency: { count: 1e4, missing: missed * 1e4, ...percentiles, rough: percentiles },
      missed: Math.min(1, noisy(missed)),
      cpuPerUpdate: noisy(1e-4 * cpu),
    },
    counters: {
      values: [{ name: 'allocations', total: 1, perSecond: 1, perCycle: 1, perUpdate }],
      gauges: [],
    },
  }
}

describe('with --updates', () => {
  let base: Awaited<ReturnType<typeof temporaryFolder>>
  let repository: TinyRepository
  let calls = 0
  before(async () => {
    base = await temporaryFolder()
    repository = await TinyRepository.create(base.path)
    repository.commit({}, {}, {})
  })
  after(() => base[Symbol.asyncDispose]())

  /** `commits` has the behaviour of each commit. */
  async function swimbench<Result>(
    args: readonly string[],
    commits: readonly Behaviour[],
    { out = `${calls++}`, stopsAt = 0 } = {},
  ) {
    let interrupt = () => {}
    const { executor, measured } = mockContext(({ program, seed, updates }) => {
      if (measured().length === stopsAt && stopsAt > 0) interrupt()
      const index = repository.shas.indexOf(program?.commit?.sha ?? '')
      return {
        commit: program?.commit ?? null,
        implementation: { ...implementation, updates: 'each' },
        ...(updates && loaded(commits[index] ?? {}, seededRandom(seed, index))),
      }
    })
    const project = args.includes('--resume')
      ? []
      : ['--start', 'true {address} {seeds} {probeIntervalMs}', '--seed', '1']
    const { code, stdout, stderr } = await cliInProcess(
      [...args, ...project, '--json', '--out', join(base.path, out)],
      {
        cwd: repository.path,
        executor,
        environment: { XDG_CACHE_HOME: join(base.path, 'cache') },
        onOutput(_, kill) {
          interrupt = () => kill('SIGINT')
        },
      },
    )
    assert.notEqual(stdout, '', stderr)
    return { code, result: JSON.parse(stdout) as Result, runs: measured() }
  }
  const COMPARE = ['compare', 'HEAD~2', 'HEAD~1', '--fail-on', 'regression']
  const BISECT = ['bisect', 'HEAD~2', 'HEAD', ...LOAD]
  const changesOf = ({ changes = [] }: Comparison) =>
    changes.map(({ kind, name, verdict }) => `${kind} ${name} ${verdict}`)
  const SATURATED = { verdict: 'saturated' } as const

  for (const [name, before, after, verdict, code, change] of [
    ['the same behaviour', {}, {}, 'equivalent', 0],
    ['the same few misses', { missed: 0.005 }, { missed: 0.005 }, 'equivalent', 0],
    [
      'slower updates',
      {},
      { latency: 1.2 },
      'regression',
      99,
      'metric updates.latency.p50 regression',
    ],
    ['more CPU time', {}, { cpu: 1.2 }, 'regression', 99, 'metric updates.cpuPerUpdate regression'],
    [
      'more allocations',
      {},
      { allocations: 1.03 },
      'regression',
      99,
      'counter allocations regression',
    ],
    [
      'a faster candidate that misses more',
      {},
      { latency: 0.5, missed: 0.004 },
      'regression',
      99,
      'failure updates regression',
    ],
    [
      'a candidate that misses even more',
      { missed: 0.02 },
      { missed: 0.1 },
      'regression',
      99,
      'failure updates regression',
    ],
    [
      'a candidate without a median',
      {},
      { latency: null, missed: 0.6 },
      'regression',
      99,
      'failure updates regression',
    ],
    ['a saturated candidate', {}, SATURATED, 'regression', 99, 'failure updates regression'],
    [
      'a base that misses more',
      { missed: 0.004 },
      {},
      'improvement',
      0,
      'failure updates improvement',
    ],
    ['a saturated base', SATURATED, {}, 'improvement', 0, 'failure updates improvement'],
    ['two saturated sides', SATURATED, SATURATED, 'inconclusive', 1],
    ['two sides without a p99', { missed: 0.02 }, { missed: 0.02 }, 'inconclusive', 1],
    ['too few deliveries for a median', { latency: null }, { latency: null }, 'inconclusive', 1],
  ] as const) {
    test(`compare gives the verdict ${verdict} for ${name}`, async () => {
      const compared = await swimbench<Comparison>(
        [...COMPARE, ...LOAD, '--blocks', '8'],
        [before, after],
      )
      assert.deepEqual([compared.result.verdict, compared.code], [verdict, code])
      const changes = changesOf(compared.result)
      assert.ok(change ? changes.includes(change) : changes.length === 0, `${changes}`)
    })
  }

  test('--primary hides neither misses nor another regression', async () => {
    const args = [...COMPARE, ...LOAD, '--primary', 'updates.cpuPerUpdate']
    assert.equal((await swimbench(args, [{ missed: 0.02 }, { missed: 0.02, latency: 2 }])).code, 99)
    assert.equal((await swimbench(args, [{}, { missed: 0.02 }])).code, 99)
    const silent = { latency: null, missed: 1 }
    assert.equal((await swimbench(args, [silent, silent])).code, 1)
  })

  test('equivalent sides get a ✓ only if at most 1 % of the deliveries were missed', async () => {
    for (const [missed, tone] of [
      [0.005, 'good'],
      [0.02, 'attention'],
    ] as const) {
      const { result } = await swimbench<Comparison>(
        [...COMPARE, ...LOAD],
        [{ missed }, { missed }],
      )
      assert.equal(storedComparisonDocument(result).verdict?.tone, tone)
    }
  })

  test('members keep their probe interval, and only a verdict without load is marked as idle', async () => {
    const [idle, busy] = [
      await swimbench<Comparison>(COMPARE, []),
      await swimbench<Comparison>([...COMPARE, ...LOAD], []),
    ]
    assert.deepEqual(
      [idle, busy].map(({ result, runs: [run] }) => [
        result.isIdle,
        run?.protocol.probeIntervalMs,
        run?.nodes,
      ]),
      [
        [true, 50, idle.runs[0]?.nodes],
        [undefined, 1000, 4],
      ],
    )
  })

  test('a resumed comparison keeps its workload', async () => {
    const commits = [{}, { latency: 1.2 }]
    const first = await swimbench([...COMPARE, ...LOAD, '--update-bytes', '100'], commits, {
      out: 'resumed',
      stopsAt: 5,
    })
    const second = await swimbench<Comparison>(['compare', '--resume', 'latest'], commits, {
      out: 'resumed',
    })
    assert.deepEqual([first.code, second.result.verdict], [130, 'regression'])
    assert.deepEqual(second.runs.at(-1)?.updates, { rate: 20, bytes: 100 })
  })

  for (const [name, bad, metric] of [
    ['latency', { latency: 1.3 }, 'updates.latency.p50'],
    ['CPU time', { cpu: 1.3 }, 'updates.cpuPerUpdate'],
    ['misses', { missed: 0.004 }, 'updates.latency.p50'],
    ['a missing median', { latency: null, missed: 0.6 }, 'updates.latency.p50'],
  ] as const) {
    test(`bisect finds the commit that changed ${name}, also when it is resumed`, async () => {
      const [out, commits] = [name, [{}, {}, bad]]
      const first = await swimbench(BISECT, commits, { out, stopsAt: 15 })
      const { result } = await swimbench<Bisection>(['bisect', '--resume', 'latest'], commits, {
        out,
      })
      assert.deepEqual(
        [first.code, result.culprit?.sha, result.metric],
        [130, repository.shas[2], metric],
      )
    })
  }

  test('bisect does not call two saturated commits the same', async () => {
    const { result } = await swimbench<Bisection>(
      [...BISECT, '--blocks', '6'],
      [SATURATED, SATURATED, SATURATED],
    )
    assert.equal(result.outcome, 'undecided')
  })
})
