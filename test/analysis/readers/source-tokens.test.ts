import assert from 'node:assert/strict'
import { test } from 'node:test'
import { isDeepStrictEqual } from 'node:util'
import { programTokens } from '../../../analysis/readers/source-tokens.ts'

type Edit = readonly [path: string, before: string, after: string]

const HARMLESS: readonly Edit[] = [
  [
    'a.go',
    'package a\nvar x = 1\n',
    '// About a.\n\npackage a\n\n/* x */ var x  =  1 //nolint:all\n',
  ],
  ['a.go', `var q = '"' // one "\n`, `var q = '"' // two "\n`],
  [
    'a.rs',
    'fn f() { g(1) }',
    '/// Docs.\n#[expect(clippy::all, reason = "a ]")]\nfn f() {\n  g(1)\n}',
  ],
  ['a.rs', '#![deny(a)] fn f() {}', '#![deny(\n a, // why\n b)] #[must_use] fn f() {}'],
  ['a.rs', "fn f<'a>(x: &'a u8) {}", "fn f<'a>(/* a /* b /* c */ */ \" */ x: &'a u8) {}"],
  ['a.rs', 'fn f() {}', 'fn f() {} #[cfg(test)] mod tests { fn t() { "}"; } }'],
  ['a.rs', 'fn f() {}', '#[cfg_attr(not(any(a, b)), allow(c, d), expect(e),)] fn f() {}'],
]

const CHANGING: readonly Edit[] = [
  ['a.go', 'var x = "a b"', 'var x = "ab"'],
  ['a.go', 'var x = "http://a"', 'var x = "http://b"'],
  ['a.go', 'var x = `\n// a\n`', 'var x = `\n// b\n`'],
  ['a.go', 'func f() {}', '//go:noinline\nfunc f() {}'],
  ['a.go', '// go:build a\npackage a', '//go:build a\npackage a'],
  ['a.go', 'return f()', 'return /*\n*/ f()'],
  ['a.go', '/* /* */ f() // */', '/* /* */ g() // */'],
  ['a.go', '// int n = 1;\nimport "C"', '// int n = 2;\nimport "C"'],
  ['a.rs', 'fn f() {}', '#[inline(never)] fn f() {}'],
  ['a.rs', 'fn f() {}', '#[cfg_attr(unix, allow(a), cold)] fn f() {}'],
  ['a.rs', 'a && b', 'a & &b'],
  ['a.rs', 'r#"" // a"#', 'r#"" // b"#'],
  ['a.rs', `('\\'', '"', "// a")`, `('\\'', '"', "// b")`],
  ['a.rs', 'sleep(line!())', '\nsleep(line!())'],
  ['a.rs', '#[cfg(not(test))] mod m { a }', '#[cfg(not(test))] mod m { b }'],
  ['a.rs', '#[cfg(test)] mod t {} fn a() {}', '#[cfg(test)] mod t {} fn b() {}'],
  ['a.rs', '#[cfg(a)] #[cfg(test)] mod t {} fn f() {}', '#[cfg(a)] fn f() {}'],
  ['a.py', 'x = 4 // 1', 'x = 4 // 2'],
]

function isSame([path, before, after]: Edit): boolean {
  const tokens = programTokens(path, before)
  return tokens !== undefined && isDeepStrictEqual(tokens, programTokens(path, after))
}

test('comments, layout, lints and modules of tests leave the tokens as they are', () => {
  assert.deepEqual(HARMLESS.filter(isSame), HARMLESS)
})

test('an edit that only looks like one of those changes them', () => {
  assert.deepEqual(CHANGING.filter(isSame), [])
})
