import assert from 'node:assert/strict'
import fs from 'node:fs'
import { syncBuiltinESMExports } from 'node:module'
import { availableParallelism } from 'node:os'
import { test } from 'node:test'
import { blocksAtOnceFor } from '../../../../harness/compare/blocks/capacity.ts'
import {
  beforeSizing,
  chooseSurroundings,
  goalOf,
  withFirstDuration,
} from '../../../../harness/compare/blocks/sizing.ts'
import { shortRun } from '../../../support/short-run.ts'

const AGENT = { program: { isOurs: true } }
const FIXED_INTERVAL = { program: { isOurs: false } }

function sidesOf(candidate, options = {}, base = candidate) {
  const runOptions = {
    ...shortRun('.', { nodes: 4, bareRtt: false }),
    realtime: undefined,
    isDuet: true,
    ...options,
  }
  return { builds: { base, candidate }, runOptions }
}

test('options that the user set are never changed', () => {
  const given = shortRun('.', { bareRtt: true })
  assert.deepEqual(beforeSizing(given, []), { ...given, isSized: true })
  const open = beforeSizing({ ...given, isDefaultWarmup: true }, [
    'bareRtt',
    'isDuet',
    'durationMs',
  ])
  assert.deepEqual(
    [open.warmupMs, open.bareRtt, open.isDuet, open.durationMs],
    [1000, false, true, 10_000],
  )
})

test('the first round is shorter only if the probe interval that we set gives a p99 sooner', () => {
  const firstMs = (build, probeIntervalMs, options = {}, sizing = ['durationMs']) => {
    const sides = sidesOf(build, { durationMs: 10_000, protocol: { probeIntervalMs }, ...options })
    return withFirstDuration(sides, sizing).durationMs
  }
  assert.deepEqual(
    [20, 50, 70, 1000].map((intervalMs) => firstMs(AGENT, intervalMs)),
    [5000, 5000, 7000, 10_000],
  )
  assert.equal(firstMs(FIXED_INTERVAL, 50), 10_000)
  assert.equal(firstMs(AGENT, 50, { peers: { count: 100 } }), 10_000)
  assert.equal(firstMs(AGENT, 50, {}, []), 10_000)
})

test('background traffic is only for the median of members with a fixed interval, within a CPU quota', async (t) => {
  const { readFileSync } = fs
  const hasTraffic = async (sides, metrics = [], quota = 'max 100000') => {
    const read = t.mock.method(fs, 'readFileSync', (path, options) => {
      if (path === '/proc/self/cgroup') return '0::/\n'
      return String(path).endsWith('/cpu.max') ? quota : readFileSync(path, options)
    })
    syncBuiltinESMExports()
    try {
      return (await chooseSurroundings(sides, metrics, false)).backgroundTraffic
    } finally {
      read.mock.restore()
      syncBuiltinESMExports()
    }
  }
  assert.equal(await hasTraffic(sidesOf(FIXED_INTERVAL, {}, AGENT)), true)
  assert.equal(await hasTraffic(sidesOf(AGENT)), undefined)
  assert.equal(await hasTraffic(sidesOf(FIXED_INTERVAL, { isDuet: undefined })), undefined)
  assert.equal(await hasTraffic(sidesOf(FIXED_INTERVAL), ['rtt.p99']), undefined)
  assert.equal(await hasTraffic(sidesOf(FIXED_INTERVAL), [], '25000 100000'), undefined)
})

test('unshielded agents defer their telemetry, if both builds take a report interval', async () => {
  const recent = { ...AGENT, agent: { defaults: { '--report-ms': '5000' } } }
  const defers = async (base) =>
    (await chooseSurroundings(sidesOf(recent, {}, base), [], false)).defersTelemetry
  assert.deepEqual([await defers(recent), await defers(AGENT)], [true, undefined])
})

test('a window is short or left early only if the median is what is asked', () => {
  const goal = (state, fitting = {}, options = {}) => {
    const asked = { sizing: ['durationMs'], metrics: [], ...fitting }
    const found = goalOf({ durationMs: 10_000, ...options }, asked, state)
    return found && [found.leavesEarly, found.samplesEnough, found.samplesNeeded]
  }
  assert.deepEqual(goal('undecided'), [true, Infinity, 0])
  assert.deepEqual(goal('median'), [false, 100, 0])
  assert.deepEqual(goal('suspect'), [false, Infinity, 0])
  assert.deepEqual(goal('fixed-count'), [false, Infinity, 0])
  assert.deepEqual(goal('median', { metrics: ['rtt.p99'] }), [false, Infinity, 460])
  assert.deepEqual(goal('undecided', { metrics: ['cpu.perAgent'] }), [false, Infinity, 0])
  assert.equal(goal('undecided', { sizing: [] }), undefined)
  assert.equal(goal('undecided', {}, { defersTelemetry: true }), undefined)
})

const LIGHT = { cores: 0.001, bytes: 1, packetsPerS: 160 }
const using = (share: number) => ({ cores: share * availableParallelism() })
const LIBRARY = { program: { isBuiltIn: true } }
const JVM = { program: { isBuiltIn: true, warmupMs: 20_000 } }

for (const [name, load, blocks, options = {}, build = FIXED_INTERVAL] of [
  ['of light members', {}, 16],
  ['of large clusters', { packetsPerS: 32 }, 4, { nodes: 16 }],
  ['of members that send very many packets', { packetsPerS: 1000 }, 2],
  ['that each use 6 % of the machine', using(0.06), 4],
  ['that would not fit into memory', { bytes: 2 ** 50 }, 1],
  ['of busy, shielded agents', using(0.12), 4, { shield: true }, AGENT],
  ['of a busy, shielded library', using(0.2), 2, { shield: true }, LIBRARY],
  ['of a busy, shielded JVM', using(0.2), 1, { shield: true }, JVM],
  ['of a busy, shielded program of the user', using(0.2), 1, { shield: true }],
]) {
  test(`a round has ${blocks} blocks ${name}`, () => {
    const sides = { ...sidesOf(build, options), set: {} }
    assert.equal(blocksAtOnceFor(sides, { ...LIGHT, ...load }), blocks)
  })
}

test('with a bound, one or two rounds have the six blocks of a verdict where those fit', () => {
  const sides = { ...sidesOf(FIXED_INTERVAL, {}), set: { criteria: { bound: 0.1 } } }
  const blocksAt = (share) => blocksAtOnceFor(sides, { ...LIGHT, ...using(share) })
  assert.deepEqual([0.02, 0.08, 0.12, 0.16].map(blocksAt), [8, 6, 4, 3])
})
