import assert from 'node:assert/strict'
import fs from 'node:fs'
import { syncBuiltinESMExports } from 'node:module'
import { availableParallelism } from 'node:os'
import { test } from 'node:test'
import { blockStartMs } from '../../../../harness/compare/blocks/admission.ts'
import { blocksAtOnceFor, hasRoomForUntimed } from '../../../../harness/compare/blocks/capacity.ts'
import {
  beforeSizing,
  chooseSurroundings,
  nextDurationMs,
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

test('the first round gets the samples for a median, at the rate that run has measured', () => {
  const firstMs = (intervalS: number, isDuet = true) =>
    withFirstDuration(sidesOf(FIXED_INTERVAL, { durationMs: 10_000, isDuet }), ['durationMs'], {
      perMember: { samplesPerS: 1 / intervalS },
    }).durationMs
  assert.deepEqual(
    [firstMs(1), firstMs(10), firstMs(10, false), firstMs(600)],
    [10_000, 25_000, 20_000, 110_000],
  )
})

test('a heavy start takes as long as that of the first block, and other work slows a light one', () => {
  const load = { startCpuS: 1, cores: 0, machineShare: 0 }
  const startMs = (more: object) => blockStartMs({ nodes: 4 }, { ...load, ...more }, 60_000)
  assert.deepEqual(
    [startMs({ machineShare: 1 }) / startMs({}), startMs({ startCpuS: 20 })],
    [2, 60_000],
  )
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

/** A run of 10 s whose median has this relative standard error. */
function run(samplesPerS: number, error: number) {
  const intervals = { p50: [Math.exp(-1.96 * error), Math.exp(1.96 * error)] }
  return { durationS: 10, rtt: { count: 10 * samplesPerS, intervals } }
}

const lengthAfter = (records, overheadMs, metrics = []) =>
  nextDurationMs({ durationMs: 10_000 }, records, overheadMs, metrics)

test('later runs have the length that reaches a given precision soonest', () => {
  const [overheadS, error] = [9, 0.05]
  const timeToPrecision = (lengthS) =>
    (0.03 ** 2 + (2 * error ** 2 * 10) / lengthS) * (overheadS + lengthS)
  const lengths = Array.from({ length: 60 }, (_, index) => index + 1)
  const [bestS] = lengths.sort((one, other) => timeToPrecision(one) - timeToPrecision(other))
  assert.equal(lengthAfter([run(8, error)], 1000 * overheadS), 1000 * bestS)
})

for (const [name, records, overheadMs, metrics, expectedMs] of [
  ['last 5 s at least', [run(400, 0.001)], 4000, [], 5000],
  ['keep the p99 of the slower side', [run(400, 0.001), run(47, 0.001)], 4000, [], 9000],
  ['last 30 s at most, however slow the start', [run(4, 0.05)], 90_000, [], 30_000],
  ['are long enough for a metric that the user named', [run(4, 0.001)], 4000, ['rtt.p99'], 115_000],
  ['keep enough probes to recognize them', [run(0.8, 0.001)], 4000, [], 30_000],
  ['ignore a run without samples', [run(4, 0.05), { rtt: null }], 90_000, [], 30_000],
  ['last 10 s without samples', [{ durationS: 10, rtt: null }], 4000, ['rtt.p99'], 10_000],
]) {
  test(`later runs ${name}`, () => {
    assert.equal(lengthAfter(records, overheadMs, metrics), expectedMs)
  })
}

const LIGHT = { cores: 0.001, bytes: 1, packetsPerS: 160, machineShare: 0.1 }
const using = (share: number) => ({ cores: share * availableParallelism() })
const LIBRARY = { program: { isBuiltIn: true } }
const JVM = { program: { isBuiltIn: true, warmupMs: 20_000 } }

for (const [name, load, blocks, options = {}, build = FIXED_INTERVAL] of [
  ['of light members', {}, 16],
  ['of large clusters', { packetsPerS: 32 }, 4, { nodes: 16 }],
  ['of members that send very many packets', { packetsPerS: 1000 }, 2],
  ['that each use 6 % of the machine', using(0.06), 4],
  ['that would not fit into memory', { bytes: 2 ** 50 }, 1],
  ['beside work that keeps every core busy', { machineShare: 1 }, 2],
  ['beside such work, if they are shielded', { machineShare: 1 }, 16, { shield: true }],
  ['of busy, shielded agents', using(0.12), 4, { shield: true }, AGENT],
  ['of a busy, shielded library', using(0.2), 2, { shield: true }, LIBRARY],
  ['of a busy, shielded JVM', using(0.2), 1, { shield: true }, JVM],
  ['of a busy, shielded program of the user', using(0.2), 1, { shield: true }],
]) {
  test(`a round has ${blocks} blocks ${name}`, () => {
    assert.equal(blocksAtOnceFor(sidesOf(build, options), { ...LIGHT, ...load }), blocks)
  })
}

test('the untimed trials start beside a round only if four further blocks would fit', () => {
  const hasRoom = (share) =>
    hasRoomForUntimed(sidesOf(FIXED_INTERVAL), { ...LIGHT, ...using(share) }, 8)
  assert.deepEqual([hasRoom(0.02), hasRoom(0.022)], [true, false])
})
