/** The fixtures are what Go's runtime/pprof wrote for a program that hashes in `probe` and keeps 8 MiB in `retain`. */
import assert from 'node:assert/strict'
import { readFileSync } from 'node:fs'
import { test } from 'node:test'
import { gunzipSync } from 'node:zlib'
import * as fc from 'fast-check'
import { Profile as PprofProfile, StringTable } from 'pprof-format'
import { viewOf } from '../../../../analysis/profiles/metrics/report-profiles.ts'
import { foldedStacks } from '../../../../analysis/profiles/readers/folded.ts'
import { parsePerfScript } from '../../../../analysis/profiles/readers/perf-script.ts'
import { encodePprof } from '../../../../analysis/profiles/readers/pprof.ts'
import {
  isPprof,
  namedFrame,
  parsePprof,
} from '../../../../analysis/profiles/readers/pprof-reader.ts'
import { diffProfiles } from '../../../../analysis/stacks/diff-profiles.ts'
import { arbitraryProfile } from '../../../support/arbitrary-profile.ts'

const sample = (name: string) =>
  readFileSync(new URL(`../../../fixtures/samples/${name}`, import.meta.url))
const CPU = gunzipSync(sample('cpu.pprof'))

function read(bytes: Uint8Array) {
  const parsed = parsePprof(bytes, '')
  assert.ok(parsed.ok)
  return parsed.profiles
}

/** One function, with a sample for each list of values. */
function pprofOf(types: readonly string[], ...values: number[][]): Uint8Array {
  const stringTable = new StringTable()
  return new PprofProfile({
    stringTable,
    sampleType: types.map((one) => {
      const [type = 0, unit = 0] = one.split('/').map((text) => stringTable.dedup(text))
      return { type, unit }
    }),
    function: [{ id: 1, name: stringTable.dedup('main.f') }],
    location: [{ id: 1, line: [{ functionId: 1 }] }],
    sample: values.map((value) => ({ locationId: [1], value })),
  }).encode()
}

test('a CPU profile of Go has its time, layers and inlined functions', () => {
  const [profile] = read(CPU)
  assert.ok(profile)
  const { kind, samples, busy, functions } = viewOf(profile)
  assert.deepEqual([kind, samples, Math.round(busy * 100)], ['on-cpu', 114, 114])
  assert.deepEqual([functions[0]?.name, functions[0]?.layer], ['main.checksum', 'own'])
  assert.equal(functions.find(({ name }) => name === 'runtime.main')?.layer, 'stdlib')
  assert.match(foldedStacks(profile), /;main\.\(\*Member\)\.probe [^;]+;main\.checksum /)
})

test('a heap profile is bytes, never time', () => {
  const views = read(gunzipSync(sample('heap.pprof'))).map(viewOf)
  assert.deepEqual(
    views.map(({ kind, unit, functions }) => [kind, unit, functions[0]?.name]),
    [
      ['heap', 'bytes', 'main.retain'],
      ['allocations', 'bytes', 'main.(*Member).probe'],
    ],
  )
})

test('block and mutex profiles are time off the CPU', () => {
  const [view] = read(pprofOf(['contentions/count', 'delay/milliseconds'], [3, 1500])).map(viewOf)
  assert.deepEqual([view?.kind, view?.samples, view?.busy], ['off-cpu', 3, 1.5])
})

test('other sample types are refused by name', () => {
  const parsed = parsePprof(pprofOf(['threadcreate/count'], [3]), '')
  assert.match(parsed.ok ? '' : parsed.problem, /threadcreate\/count/)
})

test('negative values are counted and left out', () => {
  const [view] = read(pprofOf(['samples/count', 'cpu/seconds'], [2, 2], [-1, -1])).map(viewOf)
  assert.deepEqual([view?.busy, view?.problems[0]?.count], [2, 1])
})

test('a file that is cut anywhere is refused', () => {
  for (let size = 0; size < CPU.length - 200; size += 37)
    assert.equal(parsePprof(CPU.subarray(0, size), '').ok, false, `${size} bytes`)
})

test('pprof is distinguished from text formats', () => {
  assert.ok(isPprof(CPU))
  for (const name of ['stacks.folded', 'perf-script.txt', 'main.cpuprofile'])
    assert.equal(isPprof(sample(name)), false, name)
  for (const encoding of ['utf8', 'utf16le'] as const)
    assert.equal(isPprof(Buffer.from('handle;probe 3\n', encoding)), false)
})

test('our own export reads back with every sample', async () => {
  await fc.assert(
    fc.property(arbitraryProfile(), (profile) => {
      const samples = read(encodePprof(profile)).map((one) => viewOf(one).samples)
      assert.equal(samples[0] ?? 0, viewOf(profile).samples)
    }),
    { seed: 1 },
  )
})

test('a function matches across pprof and perf, which name its file differently', () => {
  const [before] = read(CPU)
  const [after] = parsePerfScript('m 7 1.0: 1000 cpu-clock:\n\t10 main.checksum (/bin/m)\n', {
    title: '',
  })
  assert.ok(before && after)
  const result = diffProfiles(before, after, { title: '' })
  assert.equal(
    result.ok && result.diff.functions.filter(({ frame }) => frame.name === 'main.checksum').length,
    1,
  )
})

/** Every sample has its own root, and then `depth` times a location with `inlined` functions. */
function inlinedPprof({ samples = 1, depth = 1, inlined = 1, functions = 1, name = 'main.f' }) {
  const stringTable = new StringTable()
  const ids = (count: number) => Array.from({ length: count }, (_, index) => index + 2)
  const nameId = stringTable.dedup(name)
  return new PprofProfile({
    stringTable,
    sampleType: [{ type: stringTable.dedup('samples'), unit: stringTable.dedup('count') }],
    function: ids(Math.max(samples, functions)).map((id) => ({ id, name: nameId, startLine: id })),
    location: [
      { id: 1, line: Array(inlined).fill({ functionId: 2 }) },
      ...ids(samples).map((id) => ({ id, line: [{ functionId: id }] })),
    ],
    sample: ids(samples).map((id) => ({ locationId: [...Array(depth).fill(1), id], value: [1] })),
  }).encode()
}

test('a small file that expands to too many frames, call paths or characters is refused', () => {
  for (const shape of [
    { depth: 10_000, inlined: 10_000 },
    { samples: 3000, inlined: 10_000 },
    { depth: 1000, inlined: 2000 },
    { functions: 2000, name: 'f'.repeat(100_000) },
  ]) {
    assert.equal(parsePprof(inlinedPprof(shape), '').isOversized, true, Object.keys(shape).join())
  }
  const [profile] = read(inlinedPprof({ samples: 3, depth: 50, inlined: 20 }))
  assert.equal(profile.threads[0].tree.frames.length, 1 + 3 * 1001)
})

test("cgo's generated code is not taken for the program's own", () => {
  const layerOf = (path: string) => namedFrame('example.com/pcap._Cfunc_next', path, 0, 'a').layer
  assert.deepEqual(['_cgo_gotypes.go', '/srv/pcap/pcap.go'].map(layerOf), ['native', 'own'])
})
