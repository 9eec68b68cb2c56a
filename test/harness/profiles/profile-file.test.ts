/** Saved profiles are recognised by content and mapped to their sources. */
import assert from 'node:assert/strict'
import { mkdir, readFile, utimes, writeFile } from 'node:fs/promises'
import { join } from 'node:path'
import { test } from 'node:test'
import { gunzipSync, gzipSync } from 'node:zlib'
import { findProgram } from '../../../harness/machine/command.ts'
import { UserError } from '../../../harness/machine/errors.ts'
import { drawProfileFile } from '../../../harness/profiles/draw-profile-file.ts'
import { temporaryFolder } from '../../support/temporary-folder.ts'

async function draw(content: string | Buffer) {
  await using folder = await temporaryFolder()
  const path = join(folder.path, 'profile')
  await writeFile(path, content)
  const {
    views: [view],
    folder: written,
  } = await drawProfileFile(path, folder.path)
  assert.ok(view)
  const pages = await Promise.all(
    ['html', 'md'].map((type) => readFile(join(written, `flamegraph.${type}`), 'utf8')),
  )
  return {
    ...view,
    pages,
    counts: Object.fromEntries(view.functions.map(({ name, samples }) => [name, samples])),
  }
}

const sample = (symbol: string, tid = 7, event = 'cpu-clock') =>
  `      dd ${tid} 1.000000: 1000000 ${event}:  4a10 ${symbol} (/bin/dd)\n`

function cpuProfile(callFrames: readonly object[], timeDeltas: readonly number[]): string {
  const nodes = callFrames.map((callFrame, id) => ({ id, callFrame }))
  return JSON.stringify({
    nodes,
    samples: [...nodes.keys()],
    timeDeltas,
    startTime: 0,
    endTime: 1e6,
  })
}

test('reads folded stacks that are gzipped, UTF-16 or padded', async () => {
  for (const content of [
    gzipSync('a;b 3\na 1'),
    Buffer.from('\ufeffa;b\t3 \r\n a  1\r\n', 'utf16le'),
  ])
    assert.deepEqual((await draw(content)).counts, { b: 3, a: 1 })
})

test('recognizes a renamed wall-clock profile', async () => {
  assert.equal((await draw('main-7;(idle) 90\r\nmain-7;work 10\r\n')).kind, 'wall')
  assert.equal((await draw('main-7;work 10\n')).kind, 'on-cpu')
})

test('reads perf samples without call graphs, merges a thread pool and keeps events apart', async () => {
  const { counts, problems } = await draw(
    sample('fault', 7, 'page-faults') + sample('copy', 7) + sample('copy', 8),
  )
  assert.deepEqual(counts, { copy: 2 })
  assert.deepEqual(
    problems.map(({ count }) => count),
    [1],
  )
})

test('rejects logs, empty files and truncated archives', async () => {
  for (const content of ['agent listening on port 9000\n', '', gzipSync('a;b 3\n').subarray(0, 14)])
    await assert.rejects(draw(content), UserError)
})

test('text and page give the exact sample count when samples differ in length', async () => {
  const frames = Array.from({ length: 60 }, (_, index) => ({ functionName: `f${index}` }))
  const { pages } = await draw(cpuProfile(frames, [...frames.keys()]))
  assert.deepEqual(
    pages.map((page) => /(\d+) busy samples/.exec(page)?.[1]),
    ['60', '60'],
  )
})

test('maps the frames of an installed package to .ts lines, unless it was rebuilt since', async () => {
  await using folder = await temporaryFolder()
  const built = join(folder.path, 'node_modules/swimbench/dist/agent/protocol')
  const script = join(built, 'probing.js')
  await mkdir(built, { recursive: true })
  await writeFile(script, 'function probe() {}\n//# sourceMappingURL=probing.js.map')
  // AASA maps line 1 to line 10.
  await writeFile(
    `${script}.map`,
    JSON.stringify({
      version: 3,
      sources: ['../../../agent/protocol/probing.ts'],
      names: [],
      mappings: 'AASA',
    }),
  )
  const framesIn = async (text: string) =>
    (await draw(text)).functions.map(({ file, line, layer }) => [file, line, layer])
  const perf = sample(`JS:*probe file://${script}:1:15`)
  const v8 = cpuProfile(
    [{ functionName: 'probe', url: `file://${script}`, lineNumber: 0, columnNumber: 14 }],
    [0],
  )
  for (const text of [perf, v8])
    assert.deepEqual(await framesIn(text), [['agent/protocol/probing.ts', 10, 'protocol']])
  const later = new Date(Date.now() + 3_600_000)
  await utimes(script, later, later)
  assert.deepEqual(await framesIn(v8), [['agent/protocol/probing.js', 1, 'protocol']])
})

test('reads pprof whether it is gzipped once, twice or not at all', async () => {
  const written = await readFile(new URL('../../fixtures/samples/cpu.pprof', import.meta.url))
  for (const content of [written, gzipSync(written), gunzipSync(written)])
    assert.equal((await draw(content)).counts['main.checksum'], 50)
  await assert.rejects(draw(gunzipSync(written).subarray(0, 2000)), /truncated pprof/)
  await assert.rejects(draw('heap profile: 1: 8 [1: 8] @ heap/1048576\n'), /text form/)
})

test('reads pprof that is followed by other bytes, but not one that is damaged', async () => {
  const written = await readFile(new URL('../../fixtures/samples/cpu.pprof', import.meta.url))
  for (const rest of ['\n', '\r\nDefaulted container "app"\n', '\0\0']) {
    const content = Buffer.concat([written, Buffer.from(rest)])
    for (const bytes of [content, gzipSync(content)])
      assert.equal((await draw(bytes)).counts['main.checksum'], 50)
  }
  const wrongChecksum = Buffer.concat([written.subarray(0, -8), Buffer.from('12345678\n')])
  for (const bytes of [
    wrongChecksum,
    written.subarray(0, -20),
    Buffer.concat([written, written.subarray(0, 50)]),
  ])
    await assert.rejects(draw(bytes), /damaged or truncated/)
})

test('reads speedscope, with the keys in any order', async () => {
  const profiles = [{ type: 'sampled', name: '', unit: 'none', samples: [[0]], weights: [9] }]
  const json = JSON.stringify({ profiles, shared: { frames: [{ name: 'f' }] } }, null, 2)
  assert.deepEqual((await draw(`\ufeff${json}`)).counts, { f: 9 })
})

test('demangles Rust and C++ names that the profiler left mangled', {
  skip: findProgram('c++filt') === undefined,
}, async () => {
  const mangled = [
    '_ZN44_$LT$T$u20$as$u20$member..codec..Encoder$GT$6encode17h0123456789abcdefE',
    '_RNvNtCs1234_6member5codec6decode',
    '_ZN4swim5QueueIiE3popEv',
  ]
  const { counts } = await draw(mangled.map((symbol) => sample(symbol)).join(''))
  assert.deepEqual(Object.keys(counts), [
    '<T as member::codec::Encoder>::encode',
    'member::codec::decode',
    'swim::Queue<int>::pop',
  ])
})

test('a profile of any format that would take gigabytes is refused', async () => {
  const chain = Array.from({ length: 20_000 }, (_, id) => ({
    id,
    callFrame: { functionName: `function${id}` },
    hitCount: 1,
    children: [id + 1],
  }))
  for (const content of [
    JSON.stringify({ nodes: chain }),
    `{"nodes": [{"id": 1}], "samples": [${'{},'.repeat(4_000_000)}1]}`,
    `a;b 1${'\n'.repeat(8_000_001)}`,
    `a;b 1\n${`${';'.repeat(1_000_000)}a 1\n`}`,
    `node 1 1.000: 1 cpu-clock:\n${'\t1 f+0x1 (/a)\n'.repeat(70_000)}`,
  ]) {
    await assert.rejects(draw(content), { exitCode: 2, message: /too many or too deep stacks/ })
  }
})
