import assert from 'node:assert/strict'
import { test } from 'node:test'
import {
  profiledFunctions,
  withCountedFunctions,
} from '../../../../analysis/cost/judgement/profiled-functions.ts'
import { editsOf } from '../../../../analysis/cost/metrics/changed-code.ts'
import { newNamesIn } from '../../../../analysis/cost/metrics/renames.ts'
import { ProfileBuilder } from '../../../../analysis/stacks/profile-builder.ts'

const UP = { phase: 'join', sign: 1 }

/** `weights` is by the name of a function of the program. */
function profileOf(weights, { unit = 'bytes', samples = 100, frame } = {}) {
  const builder = new ProfileBuilder(unit === 'seconds' ? 'on-cpu' : 'allocations')
  const thread = builder.thread('main')
  for (const [name, weight] of Object.entries(weights)) {
    const own = builder.frame({ name, file: 'src/state.go', line: 3, layer: 'own', ...frame })
    thread.hit(thread.stack([own]), weight, samples)
  }
  return builder.build({ title: '', unit, ...(unit !== 'seconds' && { counts: 'records' }) })
}
const found = (base, candidate, { sign = 1, source, ...options } = {}) =>
  profiledFunctions(
    { base: profileOf(base, options), candidate: profileOf(candidate, options) },
    10,
    { ...UP, sign },
    source,
  )
const named = (...given) =>
  found(...given)
    .map(({ name }) => name)
    .join()

test('a function has its values per unit of work, in either direction', () => {
  const common = { name: 'a', phase: 'join', unit: 'goroutines', file: 'state.go', line: 3 }
  const [few, many] = [
    { a: 20, b: 5 },
    { a: 50, b: 5 },
  ]
  assert.deepEqual(found(few, many, { unit: 'goroutines' }), [{ ...common, base: 2, candidate: 5 }])
  assert.deepEqual(found(many, few, { unit: 'goroutines', sign: -1 }), [
    { ...common, base: 5, candidate: 2 },
  ])
  assert.deepEqual([found(many, few), found(few, few)], [[], []])
  assert.equal(found(few, many, { frame: { line: 0 } })[0].file, undefined)
})

test('at most five functions are named, the largest first, down to a quarter of it', () => {
  assert.equal(named({}, { a: 24, b: 25, c: 100 }), 'c,b')
  assert.equal(named({}, { a: 30, b: 80, c: 40, d: 70, e: 50, f: 60 }), 'b,d,f,e,c')
})

test('sampled time needs twenty samples and a doubling', () => {
  const namedWith = (a, samples) => named({ a: 10 }, { a }, { unit: 'seconds', samples })
  assert.deepEqual([namedWith(20, 20), namedWith(19, 20), namedWith(20, 19)], ['a', '', ''])
})

test('time outside the program is not named', () => {
  assert.equal(named({}, { a: 5 }, { frame: { layer: 'stdlib' } }), '')
})

test('a changed function comes first from 30 % of the whole change, or of the largest', () => {
  const text = (call) => `func edited() {\n\t${call}\n}`
  const edits = editsOf([{ path: 'state.go', base: text('once()'), candidate: text('always()') }])
  const source = { base: { edits: edits.base }, candidate: { edits: edits.candidate } }
  for (const [edited, other, lost, expected] of [
    [30, 70, 0, 'p.edited,p.other'],
    [29, 71, 0, 'p.other,p.edited'],
    [29, 100, 120, 'p.other,p.edited'],
  ]) {
    const [cheap, dear] = [
      { 'p.kept': 200 },
      { 'p.kept': 200 - lost, 'p.edited': edited, 'p.other': other },
    ]
    assert.equal(named(cheap, dear, { source }), expected)
    assert.equal(named(dear, cheap, { source, sign: -1 }), expected)
  }
})

test('a changed function of a forked dependency is named, and its namesake in another library is not', () => {
  const candidate = 'func NewDecoder() {\n\tgrow()\n}'
  const edits = editsOf([{ path: 'third_party/pack/codec/decode.go', base: '', candidate }])
  const source = { base: { edits: [] }, candidate: { edits: edits.candidate } }
  const namedIn = (file: string) =>
    named({}, { 'p.NewDecoder': 9 }, { source, frame: { layer: 'library', file } })
  assert.deepEqual(['a.org/go-pack/v2/codec/decode.go', 'b.org/yaml/decode.go'].map(namedIn), [
    'p.NewDecoder',
    '',
  ])
})

test('a changed function that only the counts have found comes before the caller that the profile names', () => {
  const caller = { name: 'caller', phase: 'join' }
  const edited = { name: 'edited', phase: 'join', isChanged: true }
  const firstOf = (profiled, counted) => withCountedFunctions(profiled, [counted])[0].name
  assert.equal(firstOf([caller], edited), 'edited')
  assert.equal(firstOf([caller], { ...edited, phase: 'idle' }), 'caller')
  assert.equal(firstOf([caller, edited], edited), 'caller')
  assert.equal(firstOf([{ ...caller, isChanged: true }], edited), 'caller')
})

test('a renamed method and its closure are not blamed for a regression beside them', () => {
  const newNames = newNamesIn({
    path: 'state.go',
    base: 'func (m *M) pack() {\n g()\n}\n',
    candidate: 'func waste() {\n h()\n}\nfunc (m *M) deflate() {\n g()\n}\n',
  })
  const source = { base: { edits: [], newNames }, candidate: { edits: [] } }
  const base = { 'p.(*M).pack': 900, 'p.(*M).pack.func1': 500 }
  const candidate = { 'p.(*M).deflate': 900, 'p.(*M).deflate.func1': 500, 'p.waste': 90 }
  assert.equal(named(base, candidate, { source }), 'p.waste')
})

test('a function that moved to another file is not blamed', () => {
  const base = profileOf({ a: 900 }, { frame: { file: 'src/util.go' } })
  const functions = profiledFunctions({ base, candidate: profileOf({ a: 900, b: 90 }) }, 10, UP)
  assert.deepEqual(
    functions.map(({ name }) => name),
    ['b'],
  )
})
