import assert from 'node:assert/strict'
import fs from 'node:fs'
import { syncBuiltinESMExports } from 'node:module'
import { availableParallelism } from 'node:os'
import { describe, type TestContext, test } from 'node:test'
import { beforeSizing, durationFor, sizeRuns } from '../../../../harness/compare/blocks/sizing.ts'
import { UserError } from '../../../../harness/machine/errors.ts'
import { mockContext } from '../../../support/mock-executor.ts'
import { sampleRun } from '../../../support/sample-run.ts'
import { shortRun } from '../../../support/short-run.ts'
import { temporaryFolder } from '../../../support/temporary-folder.ts'

const { record: SAMPLE } = sampleRun({ agents: 2, durationS: 2 })
const BUILD = {
  program: { isOurs: true },
  revision: { name: 'main', commit: null, checkout: 'main', subject: '' },
}

/** How one cluster behaves. `cpuShare` is its share of all cores. */
type Cluster = { samplesPerS?: number; cpuShare?: number; setupMs?: number; convergenceS?: null }

/** Sizes a duet of four members on a virtual clock, which each base run advances. */
async function sized(
  t: TestContext,
  cluster: (options) => Cluster,
  open = ['durationMs', 'nodes'],
  { base = BUILD, build = BUILD, metrics = [], overlaps = false } = {},
) {
  await using folder = await temporaryFolder()
  let nowMs = 0
  const clock = t.mock.method(performance, 'now', () => nowMs)
  const context = mockContext((options) => {
    const { nodes, name, partner } = options
    const { samplesPerS = 100, cpuShare = 0, setupMs = 0, ...rest } = cluster(options)
    if (name.includes('base')) nowMs += setupMs + (partner ? 3000 : 6000)
    return {
      durationS: 2,
      rtt: { ...SAMPLE.rtt, count: 2 * samplesPerS },
      ...rest,
      config: { ...SAMPLE.config, nodes },
      cpu: { ...SAMPLE.cpu, perAgent: (cpuShare * availableParallelism()) / nodes },
    } as never
  })
  const runOptions = {
    ...shortRun(folder.path, { nodes: 4, warmupMs: 1000, durationMs: 30_000 }),
    isDuet: true,
  }
  const sides = { builds: { base, candidate: build }, runOptions }
  const result = await sizeRuns(sides as never, open as never, metrics, context, overlaps)
  clock.mock.restore()
  const { blockMs, blocksAtOnce } = result
  return { ...result.runOptions, blockMs, blocksAtOnce, notes: context.notes.join('\n') }
}

describe('sizing', () => {
  test('keeps a duet while both clusters together use at most a quarter of the cores', async (t) => {
    const light = await sized(t, () => ({ cpuShare: 0.125, setupMs: 700 }))
    const busy = await sized(t, () => ({ cpuShare: 0.126, setupMs: 700 }))
    assert.deepEqual([light.isDuet, light.blockMs], [true, 700 + 6000])
    assert.deepEqual([busy.isDuet, busy.blockMs], [undefined, 700 + 2 * 6000])
    assert.deepEqual(
      [light, busy].map(({ notes }) => /too much CPU/.test(notes)),
      [false, true],
    )
  })

  for (const [name, small, large, nodes] of [
    ['for slow probes', { samplesPerS: 19, setupMs: 4999 }, { samplesPerS: 39 }, 16],
    ['at 20 samples per second', { samplesPerS: 20 }, {}, 4],
    ['for a slow start', { samplesPerS: 4, setupMs: 5000 }, {}, 4],
    ['if more would only double the samples', { samplesPerS: 4 }, { samplesPerS: 8 }, 4],
    ['if more would be too busy', { samplesPerS: 4 }, { cpuShare: 0.2 }, 4],
    ['if more do not converge', { samplesPerS: 4 }, { convergenceS: null }, 4],
    ['if more cannot start', { samplesPerS: 4 }, undefined, 4],
  ] as const) {
    test(`chooses ${nodes} members ${name}`, async (t) => {
      const cluster = (options): Cluster => {
        if (options.nodes === 4) return small
        if (large === undefined) throw new UserError('out of ports')
        return large
      }
      assert.equal((await sized(t, cluster)).nodes, nodes)
    })
  }

  test('times both sides from packets if only one prints its probes', async (t) => {
    const forced = []
    for (const rttSource of ['events', 'inferred', undefined]) {
      const runOptions = await sized(t, ({ name }) =>
        name.includes('base')
          ? ({ measuredUnder: { rttSource: 'events' } } as never)
          : ({ measuredUnder: { rttSource } } as never),
      )
      forced.push(runOptions.isRttFromPackets)
    }
    assert.deepEqual(forced, [undefined, true, undefined])
  })

  test('times both sides from packets if one no longer logs its RTT', async (t) => {
    const forced = []
    for (const candidate of [
      { measuredUnder: { rttSource: 'log' } },
      { measuredUnder: { rttSource: 'inferred' } },
      { measuredUnder: {}, rttWithheld: 'too few messages' },
    ]) {
      const base = { measuredUnder: { rttSource: 'log' } }
      const runOptions = await sized(t, ({ name }) => (name.includes('base') ? base : candidate))
      forced.push(runOptions.isRttFromPackets)
    }
    assert.deepEqual(forced, [undefined, true, true])
  })

  test('lengthens runs that lack samples to the time of their start, up to 20 s', () => {
    assert.deepEqual(
      [3000, 17_500, 90_000].map((startMs) => durationFor(4, [], startMs)),
      [10_000, 17_000, 20_000],
    )
  })

  test('adds background traffic only for the median of members with a fixed interval, with CPU to spare', async (t) => {
    const fixed = { ...BUILD, program: { isOurs: false } }
    const hasTraffic = async (isShort, more) =>
      (await sized(t, () => ({ cpuDelay: { isShort, delays: [] } }) as never, [], more))
        .backgroundTraffic
    assert.equal(await hasTraffic(false, { build: fixed }), true)
    assert.equal(await hasTraffic(false, {}), undefined)
    assert.equal(await hasTraffic(true, { build: fixed }), undefined)
    assert.equal(await hasTraffic(false, { build: fixed, metrics: ['rtt.p99'] }), undefined)
  })

  test('adds background traffic only if it fits into the share of the CPU or of its quota', async (t) => {
    const build = { ...BUILD, program: { isOurs: false } }
    const { readFileSync } = fs
    const hasTraffic = async (cpuShare: number, quota: string) => {
      const read = t.mock.method(fs, 'readFileSync', (path, options) => {
        if (path === '/proc/self/cgroup') return '0::/\n'
        return String(path).endsWith('/cpu.max') ? quota : readFileSync(path, options)
      })
      syncBuiltinESMExports()
      try {
        const cluster = () => ({ cpuShare, cpuDelay: { isShort: false } })
        return (await sized(t, cluster, [], { build })).backgroundTraffic
      } finally {
        read.mock.restore()
        syncBuiltinESMExports()
      }
    }
    assert.equal(await hasTraffic(0, '100000 100000'), true)
    assert.equal(await hasTraffic(0, '25000 100000'), undefined)
    assert.equal(await hasTraffic(0.125, 'max 100000'), undefined)
  })

  test('defers the telemetry of unshielded agents, if both builds take a report interval', async (t) => {
    const agent = { defaults: { '--report-ms': '5000' }, nodeFlags: [], protocolFrom: (own) => own }
    const build = { ...BUILD, agent }
    const defers = async (realtime: boolean, base) =>
      (await sized(t, () => ({ measuredUnder: { realtime } }) as never, [], { base, build }))
        .defersTelemetry
    assert.equal(await defers(false, build), true)
    assert.equal(await defers(false, BUILD), undefined)
    assert.equal(await defers(true, build), undefined)
  })

  test('overlaps busy shielded blocks only of programs that are known to start lightly', async (t) => {
    const cluster = () => ({ cpuShare: 0.1, measuredUnder: { realtime: true } })
    const counts = []
    for (const program of [{ isBuiltIn: true }, { isBuiltIn: true, warmupMs: 20_000 }, {}]) {
      const adapted = { adapter: { settings: ['probeIntervalMs'] } }
      const build = { ...BUILD, program: { ...program, adapted } }
      counts.push((await sized(t, cluster, [], { build, overlaps: true })).blocksAtOnce)
    }
    assert.deepEqual(counts, [2, 1, 1])
    const lighter = () => ({ ...cluster(), cpuShare: 0.06 })
    const adapted = { adapter: { settings: ['probeIntervalMs'] } }
    const build = { ...BUILD, program: { isBuiltIn: true, adapted } }
    assert.equal((await sized(t, lighter, [], { build, overlaps: true })).blocksAtOnce, 2)
    assert.equal((await sized(t, lighter, [], { overlaps: true })).blocksAtOnce, 4)
  })

  test('fits the duration to the side with fewer samples, in the cluster that it chose', async (t) => {
    const uneven = await sized(t, ({ name }) => ({ samplesPerS: name.includes('base') ? 100 : 47 }))
    const grown = await sized(t, ({ nodes }) => ({ samplesPerS: nodes === 4 ? 15 : 60 }))
    assert.deepEqual([uneven.durationMs, grown.durationMs], [9000, 7000])
  })

  test('never changes options that the user set', async (t) => {
    const { nodes, durationMs } = await sized(t, ({ nodes }) => ({ samplesPerS: nodes }), [])
    assert.deepEqual([nodes, durationMs], [4, 30_000])
    const given = shortRun('.', { bareRtt: true })
    assert.deepEqual(beforeSizing(given, []), { ...given, isSized: true })
    const open = beforeSizing({ ...given, isDefaultWarmup: true }, ['bareRtt', 'isDuet'])
    assert.deepEqual([open.warmupMs, open.bareRtt, open.isDuet], [1000, false, true])
  })

  test('does not hide a bug in a trial run', async (t) => {
    const broken = ({ partner }): Cluster => {
      if (partner) throw new TypeError('a bug')
      return {}
    }
    await assert.rejects(sized(t, broken), TypeError)
  })

  test('lasts ten seconds without samples, even for a named metric', () => {
    assert.equal(durationFor(0, ['rtt.p99']), 10_000)
  })
})
