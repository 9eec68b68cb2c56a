import assert from 'node:assert/strict'
import { test } from 'node:test'
import {
  ExecutedSource,
  editsOf,
  isCompiledSource,
} from '../../../../analysis/metrics/cost/changed-code.ts'
import { counted } from '../../../support/counted-functions.ts'

const BASE = `func probe() {
	send()
}
func seal() {
	grow(1)
}
func quiet() {
	wait()
}`
const CANDIDATE = `func probe() {
	send()
	if hasKey {
		mix()
	}
}
func seal() {
	grow(2)
}
func quiet() {
	// Only a comment.
	wait( )
}`
const edits = editsOf([{ path: 'net.go', base: BASE, candidate: CANDIDATE }]).candidate
const changedIn = (functions, paths = ['net.go']) =>
  new ExecutedSource({ paths: new Set(paths), edits }, functions).changed()
const ran = (functions) => changedIn(functions)?.map((one) => one.ran)

test('a function is changed by its code, and not by comments, spaces or a move', () => {
  assert.deepEqual(
    edits.map(({ name, editedLines }) => [name, editedLines]),
    [
      ['probe', [3, 4, 6]],
      ['seal', [8]],
    ],
  )
  const moved = [
    { path: 'a.go', base: BASE, candidate: '' },
    { path: 'b.go', base: '', candidate: BASE },
  ]
  assert.deepEqual(editsOf(moved), { base: [], candidate: [] })
})

test('a changed function that ran has its statements that did not', () => {
  assert.deepEqual(changedIn([counted('p.probe', 9, {}, { lines: { 'net.go': [1, 2, 3] } })]), [
    { name: 'probe', file: 'net.go', line: 3, ran: true, unreachedLines: [4] },
    { name: 'seal', file: 'net.go', line: 8, ran: false },
  ])
})

test('an inlined function has run, and one that was only called before the phase has not', () => {
  const inlined = counted('main.loop', 9, {}, { lines: { 'net.go': [8] } })
  const earlier = counted('p.probe', 0, {}, { lines: { 'net.go': [2] } })
  assert.deepEqual(ran([inlined, earlier]), [false, true])
})

test("a dependency's file of the same name is not the repository's", () => {
  const own = counted('p.quiet', 9, {}, { lines: { 'net.go': [12] } })
  for (const path of ['/cache/pkg/mod/x@v1/net.go', '/opt/sdk/net/net.go'])
    assert.deepEqual(ran([counted('x.dial', 9, {}, { lines: { [path]: [2, 8] } }), own]), [
      false,
      false,
    ])
})

test('paths from a build folder and trimmed paths are recognized', () => {
  for (const path of [
    '/tmp/x/tree/build/../net.go',
    '/tmp/x/tree/./net.go',
    '/example.com/mine/net.go',
  ])
    assert.deepEqual(ran([counted('f', 9, {}, { lines: { [path]: [2] } })]), [true, false])
})

test('without line numbers, nothing is said unless every changed function ran', () => {
  assert.equal(ran([counted('probe', 9)]), undefined)
  assert.deepEqual(ran([counted('probe', 9), counted('seal.constprop.0', 9)]), [true, true])
})

test('tests, and languages without counted lines, are left out', () => {
  const paths = [
    'a_test.go',
    'tests/a.rs',
    'src/tests.rs',
    'test_a.c',
    'a.py',
    'latest.go',
    'src/attest.c',
  ]
  assert.deepEqual(paths.filter(isCompiledSource), ['latest.go', 'src/attest.c'])
})
