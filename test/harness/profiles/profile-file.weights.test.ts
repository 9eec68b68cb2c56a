/** A weight is not a count of samples, in any format, and what a file does not state stays unknown. */
import assert from 'node:assert/strict'
import { readFileSync } from 'node:fs'
import { writeFile } from 'node:fs/promises'
import { join } from 'node:path'
import { describe, test } from 'node:test'
import { Profile as PprofProfile, StringTable } from 'pprof-format'
import { viewOf } from '../../../analysis/profiles/metrics/report-profiles.ts'
import { foldedStacks } from '../../../analysis/profiles/readers/folded.ts'
import { encodePprof } from '../../../analysis/profiles/readers/pprof.ts'
import { speedscopeJson } from '../../../analysis/profiles/readers/speedscope.ts'
import { diffProfiles } from '../../../analysis/stacks/diff-profiles.ts'
import { readProfileFile } from '../../../harness/profiles/profile-file.ts'
import { temporaryFolder } from '../../support/temporary-folder.ts'

const sample = (name) =>
  readFileSync(new URL(`../../fixtures/samples/${name}`, import.meta.url), 'utf8')

async function read(content, name = 'profile') {
  await using folder = await temporaryFolder()
  await writeFile(join(folder.path, name), content)
  const [profile] = await readProfileFile(join(folder.path, name))
  const view = viewOf(profile)
  const hot = view.functions.filter(({ self }) => self > 0)
  const shares = Object.fromEntries(
    hot.map(({ name, self }) => [name, Number((100 * self).toFixed(1))]),
  )
  return {
    ...view,
    profile,
    shares,
    size: [Number(view.busy.toPrecision(12)), view.unit, view.busySamples, view.counts],
  }
}

async function significance(before, after) {
  const { diff } = diffProfiles((await read(before)).profile, (await read(after)).profile, {
    title: '',
  })
  return diff.functions[0].self.isBeyondChance
}

const framesOf = (name) =>
  `\t          401200 ${name}+0x10 (/opt/gossipd)\n\t          401000 main (/opt/gossipd)\n\n`
const cycles = (name, period, count) =>
  `gossipd 41 50.25: ${period} cycles:u: \n${framesOf(name)}`.repeat(count)

/** `records` maps `name` or `name@file` to a sample's values. */
function pprofOf(types, periodNs, records) {
  const stringTable = new StringTable()
  const typeOf = (text) => {
    const [type, unit] = text.split('/').map((part) => stringTable.dedup(part))
    return { type, unit }
  }
  const entries = Object.entries(records).map(([place, value], at) => ({
    id: at + 1,
    place: place.split('@'),
    value,
  }))
  return new PprofProfile({
    stringTable,
    sampleType: types.map(typeOf),
    periodType: typeOf('cpu/nanoseconds'),
    period: periodNs,
    function: entries.map(({ id, place: [name, file = ''] }) => ({
      id,
      name: stringTable.dedup(name),
      filename: stringTable.dedup(file),
    })),
    location: entries.map(({ id }) => ({ id, line: [{ functionId: id }] })),
    sample: entries.map(({ id, value }) => ({ locationId: [id], value })),
  }).encode()
}

describe('perf script', () => {
  const UNEVEN = cycles('spin', 900, 30) + cycles('merge', 2_000_000, 10)

  test('is weighted by period, also after a conversion', async () => {
    const { size, shares, profile } = await read(UNEVEN)
    assert.deepEqual(size, [20_027_000, 'cycles', 40, 'samples'])
    assert.deepEqual(shares, { merge: 99.9, spin: 0.1 })
    assert.deepEqual((await read(encodePprof(profile))).size, size)
    for (const converted of [foldedStacks(profile), speedscopeJson('', [profile])])
      assert.deepEqual((await read(converted)).shares, shares)
  })

  test('is tested by the weights, not by the number of light samples', async () => {
    const heavy = (merges) => cycles('merge', 1e6, merges) + cycles('probe', 1e6, 200 - merges)
    assert.equal(await significance(heavy(100), heavy(104) + cycles('probe', 1, 500)), false)
    assert.equal(await significance(heavy(100), heavy(160)), true)
  })

  for (const [fields, head, size] of [
    ['comm,tid,event', 'gossipd   700 cpu-clock: \n', [3, 'samples']],
    [
      'comm,pid,tid,cpu,period,event',
      'my gossipd   700/701   [001]     250000 cpu-clock: \n',
      [0.00075, 'seconds'],
    ],
    ['comm,period,event', 'gossipd     250000 cycles:u: \n', [750_000, 'cycles']],
    ['comm,tid,time', 'gossipd   700  5000.000250: \n', [3, 'samples']],
    ['comm,tid', 'gossipd   700 \n', [3, 'samples']],
    ['period', '       900 \n', [2700, 'events']],
    ['none', '', [3, 'samples']],
  ]) {
    test(`is read with the header fields ${fields}`, async () => {
      const view = await read((head + framesOf('encode')).repeat(3))
      assert.deepEqual(
        [view.size, view.shares, view.problems],
        [[...size, 3, 'samples'], { encode: 100 }, []],
      )
    })
  }

  test('is read without times or call graphs', async () => {
    const line = (name) =>
      `         gossipd   700 cpu-clock:            401200 ${name} (/opt/gossipd)\n`
    assert.deepEqual((await read(line('encode').repeat(3) + line('decode'))).shares, {
      encode: 75,
      decode: 25,
    })
  })

  test('that starts within a sample skips those frames', async () => {
    const { size, problems } = await read(framesOf('cut') + UNEVEN)
    assert.deepEqual([size[2], problems], [40, [{ what: 'unrecognized lines', count: 2 }]])
  })
})

describe('the numbers of folded stacks', () => {
  const folded = (numbers) => numbers.map((number, at) => `main;f${at} ${number}\n`).join('')
  const series = (length, of) => Array.from({ length }, (_, at) => of(at))

  test('are samples if they can be', async () => {
    assert.deepEqual((await read(folded([300, 100]))).size, [400, 'samples', 400, 'samples'])
    assert.equal(await significance(folded([300, 100]), folded([100, 300])), true)
  })

  test('are divided by a period that many of them share', async () => {
    const { size } = await read(folded(series(12, (at) => (at + 2) * 10_101_010)))
    assert.deepEqual(size, [90, 'samples', 90, 'samples'])
  })

  test('are weights without a test if they are too large, or if no stack is rare', async () => {
    const before = folded([202_020_200, 181_818_180])
    assert.deepEqual((await read(before)).size, [383_838_380, 'unknown', 2, 'records'])
    assert.equal(await significance(before, folded([181_818_180, 212_121_210])), undefined)
    assert.equal((await read(folded(series(200, (at) => 40 + at)))).counts, 'records')
  })
})

describe('pprof', () => {
  test('without counts has samples only if its period explains the weights', async () => {
    const sizeAt = async (periodNs) =>
      (await read(pprofOf(['cpu/nanoseconds'], periodNs, { a: [3e7], b: [1e7] }))).size
    assert.deepEqual(await sizeAt(1e7), [0.04, 'seconds', 4, 'samples'])
    for (const periodNs of [0, 1, 7e6, 1e9])
      assert.deepEqual(await sizeAt(periodNs), [0.04, 'seconds', 2, 'records'])
  })

  test('keeps an unknown count unknown after a conversion', async () => {
    const { profile, size } = await read(pprofOf(['cpu/nanoseconds'], 1, { a: [3e7], b: [1e7] }))
    for (const converted of [encodePprof(profile), speedscopeJson('', [profile])])
      assert.deepEqual((await read(converted)).size, size)
  })

  test('of Node.js with file:function:line has idle time', async () => {
    const records = { ':(idle):0': [900, 9e9], './member.js:onPing:40': [100, 1e9] }
    const { size, functions } = await read(
      pprofOf(['samples/count', 'wall/nanoseconds'], 1e7, records),
    )
    const { name, file, line } = functions[0]
    assert.deepEqual(
      [size, name, file, line],
      [[1, 'seconds', 100, 'samples'], 'onPing', './member.js', 40],
    )
  })

  test('of Python with short paths is in Python', async () => {
    const { layers } = await read(pprofOf(['cpu/nanoseconds'], 1e7, { 'probe@member.py': [3e9] }))
    assert.deepEqual(layers, [{ layer: 'python', self: 1, total: 1 }])
  })
})

test('goroutines are counted under their own code, in each form of the profile', async () => {
  const { profile } = await read(sample('goroutines.txt'))
  const forms = [
    [sample('goroutines.txt')],
    [sample('goroutine-dump.txt')],
    [encodePprof(profile)],
    [foldedStacks(profile), 'goroutines.folded'],
  ]
  for (const [content, name] of forms) {
    const {
      kind,
      size,
      ownFunctions: [first],
      problems,
    } = await read(content, name)
    assert.deepEqual(
      [kind, size, first.name, first.share, problems],
      ['goroutines', [5, 'goroutines', 5, 'samples'], 'main.handleConn', 0.6, []],
    )
  }
})

test("V8's heap profile has bytes, and no count of objects", async () => {
  const { kind, size, shares } = await read(sample('member.heapprofile'))
  assert.deepEqual(
    [kind, size, shares],
    ['heap', [2 ** 20, 'bytes', 2, 'records'], { addMember: 75, encode: 25 }],
  )
})

test('a DevTools trace has the samples of its chunks, as an object or a list', async () => {
  const trace = sample('devtools-trace.json')
  for (const text of [trace, JSON.stringify(JSON.parse(trace).traceEvents)]) {
    const { size, shares } = await read(text)
    assert.deepEqual([size, shares], [[0.04, 'seconds', 40, 'samples'], { onPing: 75, merge: 25 }])
  }
})

test("a trace's ids may be nested too deeply to print", async () => {
  const nested = `${'['.repeat(50_000)}${']'.repeat(50_000)}`
  const { shares } = await read(sample('devtools-trace.json').replaceAll('"0x1"', nested))
  assert.deepEqual(shares, { onPing: 75, merge: 25 })
})
