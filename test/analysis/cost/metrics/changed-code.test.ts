import assert from 'node:assert/strict'
import { test } from 'node:test'
import {
  differsOutsideFunctions,
  ExecutedSource,
  editsOf,
  isCompiledSource,
  isNamedAs,
  isOnlyReworded,
  isOtherSource,
} from '../../../../analysis/cost/metrics/changed-code.ts'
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
      ['probe', [3, 4, 5]],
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

test('a function that was entered has not run unless a changed statement has', () => {
  const ranWith = (before, after, lines) => {
    const text = (body) => `func f() {\n${body}\nlast()\n}`
    const { candidate } = editsOf([{ path: 'a.go', base: text(before), candidate: text(after) }])
    const functions = [counted('p.f', 9, {}, { lines: { 'a.go': lines } })]
    return new ExecutedSource(
      { paths: new Set(['a.go']), edits: candidate },
      functions,
    ).changed()[0].ran
  }
  for (const [before, after, ofStatement, last] of [
    ['if a {\nwork(1)\n}', 'if a {\nwork(2)\n}', 3, 5],
    ['if a {\ncontinue\n}', 'if a {\nbreak\n}', 3, 5],
    ['if a {\nreturn 1\n}', 'if a {\nreturn 2\n}', 3, 5],
    ['if a {\nwork(\n1,\n)\n}', 'if a {\nwork(\n2,\n)\n}', 3, 7],
  ]) {
    assert.equal(ranWith(before, after, [1, 2, last]), false, after)
    assert.equal(ranWith(before, after, [1, 2, ofStatement, last]), true, after)
  }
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
    assert.deepEqual(ran([counted('f', 9, {}, { lines: { [path]: [3] } })]), [true, false])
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

/** Each side is the lines of one function's body, and the numbers of those that ran. The body begins in line 2. */
function unreachedAfter(base, candidate) {
  const text = ([body]) => `func f() {\n${body.join('\n')}\n}`
  const all = editsOf([{ path: 'a.go', base: text(base), candidate: text(candidate) }])
  const executed = (side, [, lines]) =>
    new ExecutedSource({ paths: new Set(['a.go']), edits: all[side] }, [
      counted('p.f', 9, {}, { lines: { 'a.go': lines } }),
    ])
  const [{ ran, line, unreachedLines }] = executed('candidate', candidate).changed(
    executed('base', base),
  )
  return ran ? unreachedLines : [line]
}

test('a statement that was copied or moved into a branch that did not run is unreached', () => {
  const base = [
    ['if key {', 'seal()', '}', 'sort()'],
    [2, 5],
  ]
  assert.deepEqual(
    unreachedAfter(base, [
      ['if key {', 'sort()', 'seal()', '}', 'sort()'],
      [2, 6],
    ]),
    [3],
  )
  assert.deepEqual(unreachedAfter(base, [['if key {', 'sort()', 'seal()', '}'], [2]]), [3])
})

test('a removed statement is unreached unless the base ran it', () => {
  const body = ['if key {', 'seal()', 'release()', '}']
  const candidate = [['if key {', 'seal()', '}'], [2]]
  assert.deepEqual(unreachedAfter([body, [2]], candidate), [4])
  assert.equal(unreachedAfter([body, [2, 3, 4]], candidate), undefined)
})

test('a function is not mistaken for a namesake of another type', () => {
  const cases = [
    ['a.org/p.(*Node).Len', '(*Node).Len', true],
    ['a.org/p.(*NodeList).Len', '(*Node).Len', false],
    ['a.org/p.encode.func1', 'encode', true],
    ['a.org/p.(*Encoder).encode', 'encode', false],
    ['a.org/p.list.encode', 'encode', false],
    ['foca::Foca<T,C>::new', 'Foca::new', true],
    ['foca::wire::read', 'read', true],
    ['n::swim::gossip::<alloc::string::String>::{closure#0}', 'gossip', true],
    ['<n::Node<[u8; 4]>>::probe::<&[u8]>', 'Node::probe', true],
    ['foca::wire::Reader::read', 'read', false],
    ['<a::B as c::D>::read', 'read', false],
    ['swim::merge(Peer)', 'merge', true],
  ]
  assert.deepEqual(
    cases.map(([name, edit]) => [name, edit, isNamedAs(name, { name: edit })]),
    cases,
  )
  const source = { paths: new Set(), edits: [{ ...edits[0], name: 'Foca::new' }] }
  assert.equal(new ExecutedSource(source, [counted('alloc::Vec<T>::new', 9)]).changed(), undefined)
})

test('of several changed functions that were inlined into one, only that with the hottest line has its cost', () => {
  const executed = (line) => {
    const main = counted(
      'main',
      9,
      {},
      { lines: { 'net.go': [2, 8, 12] }, file: '/tmp/x/tree/net.go', line },
    )
    return new ExecutedSource({ paths: new Set(['net.go']), edits }, [main]).editIn(main)?.name
  }
  assert.deepEqual([8, 12].map(executed), ['seal', undefined])
})

test('constants and dependencies are changes outside functions, and imports and documents are not', () => {
  const base = 'import (\n"net"\n)\nconst size = 1\nfunc f() {\n}'
  const differs = ([from, to]) =>
    differsOutsideFunctions({ path: 'a.go', base, candidate: base.replace(from, to) })
  const changes = [
    ['= 1', '= 2'],
    ['"net"', '"net"\n"time"'],
    ['{\n', '{\ng()\n'],
    ['= 1', '= 1 // One.'],
  ]
  assert.deepEqual(changes.map(differs), [true, false, false, false])
  const paths = ['go.mod', 'a.py', 'a.go', 'README.md', '.github/ci.yml', 'tests/a.py']
  assert.deepEqual(paths.filter(isOtherSource), ['go.mod', 'a.py'])
})

test('an inlined call has run if a later statement of its block has', () => {
  const unreachedIn = (body, ran) =>
    unreachedAfter([body.filter((line) => line !== 'added()'), ran], [body, ran])
  assert.equal(unreachedIn(['added()', 'if key {', 'seal()', '}'], [4]), undefined)
  assert.deepEqual(unreachedIn(['if key {', 'added()', '} else {', 'seal()', '}'], [5]), [3])
  assert.deepEqual(unreachedIn(['case 1:', 'added()', 'case 2:', 'seal()'], [5]), [3])
  // The loop may have been running since start-up, unless the function was entered.
  assert.deepEqual(unreachedIn(['added()', 'for {', 'serve()', '}'], [4]), [2])
  assert.equal(unreachedIn(['added()', 'for {', 'serve()', '}'], [1, 4]), undefined)
  assert.deepEqual(unreachedIn(['if (key)', 'added()', 'seal()'], [4]), [3])
})

test('a statement that moved above a running loop has run, unless it is in a branch', () => {
  const base = [
    ['for {', 'buf := make()', 'read(buf)', 'send(buf)', '}'],
    [3, 4, 5],
  ]
  const loop = ['for {', 'read(buf)', 'send(copy(buf))', '}']
  assert.equal(
    unreachedAfter(base, [
      ['buf := make()', ...loop],
      [4, 5],
    ]),
    undefined,
  )
  assert.deepEqual(
    unreachedAfter(base, [
      ['if key {', 'grow()', '}', ...loop],
      [6, 7],
    ]),
    [3],
  )
})

test('an inlined call that is the whole body has run if the function was entered', () => {
  assert.equal(unreachedAfter([['old()'], [1]], [['added()'], [1]]), undefined)
  assert.deepEqual(unreachedAfter([['old()'], [1]], [['move || added()'], [1]]), [2])
  assert.deepEqual(unreachedAfter([['old()'], [9]], [['added()'], [9]]), [2])
})

test('only the words of a message can change without changing the code', () => {
  const template = (words, code) => `log(\`${words} \${${code}}\`)`
  for (const [path, base, candidate, expected] of [
    ['a.go', 'log("Failed to decode: %s", e)', 'log("Could not decode: %s", e)', true],
    ['a.go', 'log("Failed to decode: %s", e)', 'log("Could not decode: %s", dump(e))', false],
    ['a.go', 'parse("1s")', 'parse("9s")', false],
    ['a.rs', 'send("two words")', `send("${'two words '.repeat(50)}")`, false],
    ['agent/a.ts', template('no ack', 'n'), template('lost ack', 'n'), true],
    ['agent/a.ts', template('no ack', 'n'), template('no ack', 'dump(n)'), false],
  ])
    assert.equal(isOnlyReworded({ path, base, candidate }), expected, candidate)
})

test('lint attributes change no function, and other attributes and literals do', () => {
  const isChanged = (line: string): boolean => {
    const [base, candidate] = ['', line].map((one) => `fn f() {\n${one}\nwork();\n}`)
    return editsOf([{ path: 'a.rs', base, candidate }]).candidate.length > 0
  }
  const lints = [
    '#[allow(dead_code)]',
    '#![warn(\nclippy::all, // Too many (for now).\n)]',
    '#[expect(unused, reason = "see f()")]',
    '#[cfg_attr(\nnot(any(test, feature = "log")),\nallow(unused, clippy::all)\n)]',
  ]
  const others = [
    '#[cfg(test)]',
    '#[inline]',
    '#[cfg_attr(unix, inline, allow(unused))]',
    '"#[allow(a)]"',
  ]
  assert.deepEqual([...lints, ...others].filter(isChanged), others)
})

test('a new constant is no change outside functions, and a new value is', () => {
  const differs = (line: string): boolean =>
    differsOutsideFunctions({
      path: 'a.go',
      base: 'const (\na = 1\n)',
      candidate: `const (\n${line}\n)`,
    })
  assert.deepEqual(['a = 1\nb = 2', 'a = 2', 'a int = 2', 'a = 2\nb = 2'].map(differs), [
    false,
    true,
    true,
    true,
  ])
})

test('a new Go variable is no change outside functions, and a new type for an old one is', () => {
  const differs = (candidate) =>
    differsOutsideFunctions({ path: 'a.go', base: 'var buffer [8]byte', candidate })
  const candidates = ['var buffer [8]byte\nvar lock sync.Mutex', 'var buffer [9]byte']
  assert.deepEqual(candidates.map(differs), [false, true])
})

test('a field has run if its struct literal has, unless that line also runs without the literal', () => {
  const hasRun = (opening, executed) => {
    const [base, candidate] = ['', 'peers: Vec::new(),'].map(
      (field) => `fn new() {\nprepare();\n${opening}\nid,\n// Empty.\n${field}\n}\n}`,
    )
    const { candidate: edits } = editsOf([{ path: 'a.rs', base, candidate }])
    const functions = [counted('new', 9, {}, { lines: { 'a.rs': executed } })]
    return new ExecutedSource({ paths: new Set(['a.rs']), edits }, functions).changed()?.[0].ran
  }
  assert.equal(hasRun('Self {', [2, 3]), true)
  assert.equal(hasRun('Self {', [2]), false)
  assert.equal(hasRun('let make = || Self {', [2, 3]), false)
  assert.equal(hasRun('Some(id) => Self {', [2, 3]), false)
})
