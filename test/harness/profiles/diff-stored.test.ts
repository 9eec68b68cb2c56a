/** Compares two stored profiles, and checks the files that are written. */
import assert from 'node:assert/strict'
import { mkdir, readFile, writeFile } from 'node:fs/promises'
import { join } from 'node:path'
import { test } from 'node:test'
import { Profile, Sample, StringTable, ValueType } from 'pprof-format'
import { reportProfiles } from '../../../analysis/profiles/metrics/report-profiles.ts'
import { parseFolded } from '../../../analysis/profiles/readers/folded.ts'
import { encodePprof } from '../../../analysis/profiles/readers/pprof.ts'
import { UserError } from '../../../harness/machine/errors.ts'
import { diffStored } from '../../../harness/profiles/diff-stored.ts'
import { rowsIn } from '../../support/in-document.ts'
import { sampleProfile } from '../../support/sample-profile.ts'
import { temporaryFolder } from '../../support/temporary-folder.ts'

async function diff(
  before: string | Uint8Array,
  after: string | Uint8Array,
  names = ['a.folded', 'b.folded'],
) {
  await using folder = await temporaryFolder()
  const [a = '', b = ''] = names.map((name) => join(folder.path, name))
  await writeFile(a, before)
  await writeFile(b, after)
  const to = join(folder.path, 'diff')
  const folders = { resultsDir: folder.path, tracesDir: folder.path, to, isPerSecond: false }
  const { files, ...diffed } = await diffStored(a, b, folders)
  return { ...diffed, files, texts: await Promise.all(files.map((path) => readFile(path, 'utf8'))) }
}

test('functions that grew or shrank are in the page and in the Markdown list', async () => {
  const { diffs, files, texts } = await diff(
    'main;one 900\nmain;two 100\n',
    'main;one 500\nmain;two 500\n',
  )
  assert.match(texts[0] ?? '', /^<!doctype html>/i)
  assert.match(texts[1] ?? '', /### Grew\n\n.*\n.*\n.*two/)
  assert.deepEqual(
    diffs[0]?.functions.map(({ frame, self }) => [frame.name, self.before, self.after]),
    [
      ['one', 0.9, 0.5],
      ['two', 0.1, 0.5],
      // Has no time of its own, before or after.
      ['main', 0, 0],
    ],
  )
  assert.match(files[0] ?? '', /flamegraph-diff\.html$/)
})

test('on-CPU and off-CPU profiles are not compared', async () => {
  const names = ['on-cpu.folded', 'off-cpu.folded']
  await assert.rejects(diff('t-1;one 5\n', 't-1;one 5\n', names), (error: UserError) => {
    assert.match(error.message, /on-cpu\.folded.*off-cpu\.folded/)
    assert.equal(error.exitCode, 2)
    return error instanceof UserError
  })
})

test('goroutines are compared by number, so a leak in one function shrinks no other', async () => {
  const stack = (count: number, name: string) => `${count} @ 0x1\n#\t0x1\t${name}+0x1\t/m.go:1\n\n`
  const dump = (handlers: number) =>
    `goroutine profile: total ${handlers + 10}\n${stack(handlers, 'main.handle')}${stack(10, 'main.tick')}`
  const { diffs } = await diff(dump(90), dump(9000), ['a.txt', 'b.txt'])
  assert.deepEqual(
    diffs[0]?.functions.map(({ frame, self }) => [frame.name, self.before, self.after]),
    [
      ['main.handle', 90, 9000],
      ['main.tick', 10, 10],
    ],
  )
})

test("Go's heap profiles of a period keep their released shares, and are also compared in bytes", async () => {
  const stringTable = new StringTable()
  const sampleType = ['alloc_space', 'inuse_space'].map(
    (type) => new ValueType({ type: stringTable.dedup(type), unit: stringTable.dedup('bytes') }),
  )
  const sample = [new Sample({ value: [900, 100] })]
  const bytes = new Profile({ stringTable, sampleType, sample, durationNanos: 30e9 }).encode()
  const { diffs, inBytes } = await diff(bytes, bytes, ['a.pprof', 'b.pprof'])
  assert.deepEqual(
    diffs.map(({ kind, measure }) => `${kind} ${measure}`),
    ['heap share', 'allocations share'],
  )
  assert.deepEqual(
    inBytes.map(({ measure, functions }) => [measure, functions[0].self.after]),
    [
      ['work', 100],
      ['second', 30],
    ],
  )
})

test('live memory is compared by size, also if a capture saw no allocation', async () => {
  await using folder = await temporaryFolder()
  const [resultsDir, tracesDir] = [join(folder.path, 'results'), join(folder.path, 'traces')]
  for (const [id, text] of Object.entries({ a: ';table 100\n', b: ';table 100\n;leak 900\n' })) {
    const heap = parseFolded(text, { title: id, kind: 'heap', counts: 'bytes', hasThreads: true })
    const profile = { ...reportProfiles([heap], 1), intervalBytes: 1 }
    for (const parent of [resultsDir, tracesDir]) await mkdir(join(parent, id), { recursive: true })
    await writeFile(
      join(resultsDir, id, 'capture.json'),
      JSON.stringify(sampleProfile({ id, profile })),
    )
    await writeFile(join(tracesDir, id, 'heap.folded'), text)
  }
  const { diffs } = await diffStored('a', 'b', { resultsDir, tracesDir, isPerSecond: false })
  assert.deepEqual(
    diffs[0]?.functions.map(({ frame, self }) => [frame.name, self.before, self.after]),
    [
      ['leak', 0, 900],
      ['table', 100, 100],
    ],
  )
})

test('captures whose samples came in streaks are not tested against sampling error', async () => {
  await using folder = await temporaryFolder()
  const [resultsDir, tracesDir] = [join(folder.path, 'results'), join(folder.path, 'traces')]
  const store = async (id: string, text: string, effectiveSamples: number) => {
    const wall = parseFolded(text, { title: id, kind: 'wall', counts: 'samples', hasThreads: true })
    const views = reportProfiles([wall], 1).views.map((view) => ({ ...view, effectiveSamples }))
    for (const parent of [resultsDir, tracesDir]) await mkdir(join(parent, id), { recursive: true })
    const record = sampleProfile({ id, profile: { frequencyHz: 1, views } })
    await writeFile(join(resultsDir, id, 'capture.json'), JSON.stringify(record))
    await writeFile(join(tracesDir, id, 'wall.folded'), text)
  }
  await store('a', ';f 200\n;g 200\n', 400)
  await store('even', ';f 50\n;g 350\n', 400)
  await store('streaks', ';f 50\n;g 350\n', 3)
  const significanceOf = async (id: string) => {
    const { diffs } = await diffStored('a', id, { resultsDir, tracesDir, isPerSecond: false })
    return diffs[0]?.functions[0]?.self.isBeyondChance
  }
  assert.deepEqual(
    [await significanceOf('even'), await significanceOf('streaks')],
    [true, undefined],
  )
})

test('memory that shrank is not reported as grown, although its share rose', async () => {
  const heap = (text) =>
    encodePprof(parseFolded(text, { title: '', kind: 'heap', counts: 'bytes' }))
  const { documents } = await diff(heap('encode 100\ncopy 900\n'), heap('encode 50\ncopy 50\n'), [
    'a.pprof',
    'b.pprof',
  ])
  const rows = rowsIn(documents[0], 'Functions that shrank')
  assert.deepEqual(
    rows.map((row) => [row[0], row.find((cell) => cell.startsWith('−'))]),
    [
      ['copy', '−850 B'],
      ['encode', '−50 B'],
    ],
  )
})
