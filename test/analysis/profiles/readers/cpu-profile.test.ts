import assert from 'node:assert/strict'
import { describe, test } from 'node:test'
import * as fc from 'fast-check'
import { viewOf } from '../../../../analysis/profiles/metrics/report-profiles.ts'
import { parseCpuProfile } from '../../../../analysis/profiles/readers/cpu-profile.ts'
import { foldedStacks } from '../../../../analysis/profiles/readers/folded.ts'
import { summarizeProfile } from '../../../../analysis/stacks/hottest.ts'
import { sampledCluster } from '../../../support/sampled-cluster.ts'

const frame = (functionName: string, url = '', lineNumber = -1) => ({
  functionName,
  url,
  lineNumber,
  columnNumber: 0,
  scriptId: '0',
})
const NODES = [
  { id: 1, callFrame: frame('(root)'), children: [2, 3, 6] },
  { id: 2, callFrame: frame('(idle)') },
  {
    id: 3,
    callFrame: frame('run', 'file:///srv/agent/runtime/agent-host.ts', 9),
    children: [4, 5],
  },
  { id: 4, callFrame: frame('handle', 'file:///srv/agent/protocol/swim.ts', 19) },
  { id: 5, callFrame: frame('wait', 'file:///srv/agent/transport/linux/epoll.ts', 43) },
  { id: 6, callFrame: frame('(garbage collector)') },
]
const TIMES = { startTime: 1_000_000, endTime: 1_010_000 }
const parse = (value: unknown) =>
  parseCpuProfile(JSON.stringify(value), { thread: 'protocol', tid: 7 })

describe('a V8 CPU profile', () => {
  test('weighs each sample by the time until the next', () => {
    const profile = parse({
      nodes: NODES,
      ...TIMES,
      samples: [3, 4, 4, 2, 5, 6],
      timeDeltas: [0, 1000, 2000, 3000, 500, 500],
    })
    assert.equal(profile.unit, 'seconds')
    assert.equal(profile.durationS, 0.01)
    const { functions, busy, waiting } = summarizeProfile(profile)
    assert.deepEqual(
      functions.map(({ frame, self, total }) => [frame.name, frame.layer, ms(self), ms(total)]),
      [
        ['handle', 'protocol', 5, 5],
        ['(garbage collector)', 'v8', 3, 3],
        ['run', 'runtime', 1, 6],
      ],
    )
    assert.deepEqual([ms(busy), ms(waiting)], [9, 1])
  })

  test("takes the samples of the wait's caller for idle, and those of its other callees for busy", () => {
    const loop = 'file:///srv/agent/transport/linux/native-loop.ts'
    const nodes = [
      { id: 1, callFrame: frame('#wait', loop), children: [2] },
      { id: 2, callFrame: frame('#dueMs', loop) },
    ]
    const profile = parse({ nodes, ...TIMES, samples: [1, 1, 2], timeDeltas: [0, 1, 1] })
    const { samples, busySamples, functions } = summarizeProfile(profile)
    assert.deepEqual([samples, busySamples, functions[0]?.frame.name], [3, 1, '#dueMs'])
  })

  test('counts no dependency on Windows, module of an old Node or debugger as own code', () => {
    const files = [
      'c:\\app\\main.js',
      'c:\\app\\node_modules\\a\\a.js',
      'fs.js',
      '/opt/code/extensions/ms-vscode.js-debug/src/bootloader.js',
    ]
    const nodes = files.map((file, id) => ({ id, callFrame: frame(`f${id}`, file), hitCount: 1 }))
    const { ownFunctions = [] } = viewOf(parse({ nodes, ...TIMES }))
    assert.deepEqual(
      ownFunctions.map(({ name }) => name),
      ['f0'],
    )
  })

  test('can count a streak of one stack as one heavy sample', () => {
    const samples = [4, 4, 4, 2, 3, 2, 4, 2]
    const text = JSON.stringify({ nodes: NODES, ...TIMES, samples, timeDeltas: samples })
    const view = viewOf(parseCpuProfile(text, { thread: '', joinsStreaks: true }))
    // The weights 3, 1 and 1 are worth 5² / 11 equal samples.
    assert.deepEqual([view.busySamples, view.effectiveSamples?.toFixed(2)], [5, '2.27'])
    assert.equal(ms(view.busy), 6.25)
  })

  test('warns that (program) may be idle time only if it is large and no sample is idle', () => {
    const nodes = [...NODES, { id: 7, callFrame: frame('(program)') }]
    const warned = (...samples: number[]) =>
      parse({ nodes, ...TIMES, samples, timeDeltas: samples }).problems.map(({ count }) => count)
    assert.deepEqual([warned(7, 7, 4), warned(7, 7, 2), warned(7, 4, 4, 4)], [[2], [], []])
  })

  test('has file names relative to the project, and line numbers that start at 1', () => {
    const { frames } = parse({ nodes: NODES, ...TIMES, samples: [4], timeDeltas: [0] })
    const handle = frames.find(({ name }) => name === 'handle')
    assert.equal(`${handle?.file}:${handle?.line}`, 'agent/protocol/swim.ts:20')
  })

  test('from an older V8 is read from parent links and hit counts', () => {
    const nodes = [
      { id: 1, callFrame: frame('(root)') },
      { id: 2, callFrame: frame('f', 'f.js', 0), parent: 1, hitCount: 3 },
      { id: 3, callFrame: frame('g', 'g.js', 0), parent: 2, hitCount: 1 },
    ]
    const profile = parse({ nodes, ...TIMES })
    assert.equal(
      foldedStacks(profile),
      'protocol-7;f (f.js:1) 3\nprotocol-7;f (f.js:1);g (g.js:1) 1\n',
    )
    assert.equal(ms(summarizeProfile(profile).busy), 10)
    assert.equal(parse({ nodes }).unit, 'samples')
  })

  test('is also read from an inspector response', () => {
    const profile = { nodes: NODES, ...TIMES, samples: [4], timeDeltas: [0] }
    assert.deepEqual(parse({ id: 3, result: { profile } }), parse(profile))
  })

  test('counts samples that refer to a missing node', () => {
    const { problems } = parse({
      nodes: [...NODES, { callFrame: frame('lost') }],
      ...TIMES,
      samples: [4, 3, 99],
      timeDeltas: [10, -5, 10],
    })
    assert.deepEqual(problems, [
      { what: 'nodes without an id', count: 1 },
      { what: 'samples that refer to a missing stack', count: 1 },
    ])
  })

  test('puts samples in time order, so that no time counts twice', () => {
    // `late` is sampled at 30 µs, but listed before `early`, at 10 µs.
    const profile = parse({
      nodes: ['early', 'late'].map((name, id) => ({ id, callFrame: frame(name) })),
      startTime: 0,
      endTime: 35,
      samples: [1, 0],
      timeDeltas: [30, -20],
    })
    const times = summarizeProfile(profile).functions.map((one) => [one.frame.name, ms(one.self)])
    assert.deepEqual(times, [
      ['early', 0.02],
      ['late', 0.005],
    ])
  })

  test('with a cycle among its nodes is parsed without looping forever', () => {
    const nodes = [
      { id: 1, callFrame: frame('f'), children: [2], hitCount: 1 },
      { id: 2, callFrame: frame('g'), children: [1], hitCount: 1 },
    ]
    assert.equal(summarizeProfile(parse({ nodes })).samples, 2)
  })

  test('is parsed without an exception for any input', async () => {
    await fc.assert(
      fc.property(fc.oneof(fc.string(), fc.json()), (text) => {
        assert.equal(parseCpuProfile(text, { thread: 'x' }).kind, 'wall')
      }),
    )
    const odd = fc.oneof(fc.jsonValue(), fc.integer({ min: 0, max: 3 }))
    const node = fc.record({ id: odd, callFrame: odd, children: fc.array(odd), hitCount: odd })
    const value = { nodes: fc.array(node), samples: fc.array(odd), timeDeltas: fc.array(odd) }
    await fc.assert(
      fc.property(fc.record({ ...value, endTime: odd }), (given) => void parse(given)),
    )
  })

  test('of our own code shows its functions and layers by name', async () => {
    const profile = parseCpuProfile(await sampledCluster(), { thread: 'test' })
    assert.deepEqual(profile.problems, [])
    const { functions, layers, busySamples } = summarizeProfile(profile)
    assert.ok(busySamples > 50, `${busySamples} samples`)
    const seen = new Set(functions.map((hot) => `${hot.frame.layer}: ${hot.frame.file}`))
    assert.ok(seen.has('protocol: agent/protocol/swim.ts'), [...seen].join('\n'))
    assert.ok(seen.has('wire: agent/wire/codec.ts'), [...seen].join('\n'))
    assert.ok(functions.some(({ frame }) => frame.name === 'handle'))
    const protocol = layers.find(({ layer }) => layer === 'protocol')
    assert.ok(protocol !== undefined && protocol.selfSamples > 0)
    assert.ok(protocol.totalSamples >= protocol.selfSamples)
  })
})

function ms(seconds: number): number {
  return Math.round(seconds * 1e6) / 1000
}

test('calls through koffi are named by their caller instead of by V8', () => {
  const frame = (functionName: string, url: string) => ({ functionName, url, lineNumber: 1 })
  const at = (file: string) => `file:///srv/agent/transport/linux/${file}`
  const text = JSON.stringify({
    nodes: [
      { id: 1, callFrame: frame('(root)', ''), children: [2] },
      { id: 2, callFrame: frame('#sendOne', at('send-batch.ts')), children: [3, 4] },
      { id: 3, callFrame: frame('setpriority', '') },
      { id: 4, callFrame: frame('(garbage collector)', '') },
    ],
    startTime: 0,
    endTime: 2000,
    samples: [3, 4],
    timeDeltas: [0, 1000],
  })
  const { frames } = parseCpuProfile(text, { thread: 'protocol' })
  assert.deepEqual(frames.map(({ name }) => name).sort(), [
    '#sendOne',
    '(garbage collector)',
    'sendto',
    'setpriority',
  ])
})
