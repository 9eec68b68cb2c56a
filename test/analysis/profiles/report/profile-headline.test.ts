import assert from 'node:assert/strict'
import { test } from 'node:test'
import { Profile, StringTable } from 'pprof-format'
import { viewOf } from '../../../../analysis/profiles/metrics/report-profiles.ts'
import { parseFolded } from '../../../../analysis/profiles/readers/folded.ts'
import { parsePprof } from '../../../../analysis/profiles/readers/pprof-reader.ts'
import { headlineOf, probableWaits } from '../../../../analysis/profiles/report/profile-headline.ts'

const MIB = 1024 ** 2

function heapView(bytes, period) {
  const stringTable = new StringTable()
  const space = { type: stringTable.dedup('space'), unit: stringTable.dedup('bytes') }
  const pprof = new Profile({
    stringTable,
    sampleType: [space],
    periodType: space,
    period,
    sample: [{ value: [bytes] }],
  })
  return viewOf(parsePprof(pprof.encode(), '').profiles[0])
}

test('a heap has shares only if enough samples are behind its sizes', () => {
  const views = [heapView(2 * MIB, MIB / 2), heapView(50 * MIB, MIB / 2), heapView(10, 1)]
  const [handful, rough, exact] = views.map((view) => headlineOf(view).join())
  assert.deepEqual(
    views.map(({ memorySamples }) => memorySamples),
    [4, 100, undefined],
  )
  assert.doesNotMatch(handful, /%/)
  assert.match(rough, /100 %.* 10 percentage points/)
  assert.doesNotMatch(exact, /sample/)
})

const viewWith = (leaf, count) =>
  viewOf(
    parseFolded(`run;merge 100\nrun;${leaf} ${count}\n`, {
      title: '',
      kind: 'on-cpu',
      counts: 'samples',
    }),
  )

for (const leaf of [
  'wait (threading.py:320)',
  'select (selectors.py:468)',
  'jdk/internal/misc/Unsafe.park',
  'runtime.gopark',
]) {
  test(`${leaf} is pointed out as waiting, unless it is rare`, () => {
    assert.match(headlineOf(viewWith(leaf, 900)).join(), /waiting: 90 %.*: merge \(10 %\)/)
    assert.deepEqual(probableWaits(viewWith(leaf, 5)), [])
  })
}

test('a program’s own join is work', () => {
  assert.deepEqual(probableWaits(viewWith('join (member.py:3)', 900)), [])
})
