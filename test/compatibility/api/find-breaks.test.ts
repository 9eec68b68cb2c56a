/** Planted changes of declarations, read by the real compiler. */
import assert from 'node:assert/strict'
import { writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { test } from 'node:test'
import { temporaryFolder } from '../../support/temporary-folder.ts'
import { findBreaks } from './find-breaks.ts'
import { readApi } from './read-api.ts'
import type { Api } from './shape.ts'

/** The type of an exported value before and after, and the breaks that this makes. */
// biome-ignore format: one change on each line
const CHANGES: Readonly<Record<string, readonly [before: string, after: string, ...breaks: string[]]>> = {
  'a renamed field of an argument': ['(plan: { isPlayedWith: boolean }) => void', '(plan: { isInteractive: boolean }) => void', '(0).isPlayedWith is missing', '(0).isInteractive is now required'],
  'a removed optional field': ['(options: { a?: 1; b?: 2 }) => void', '(options: { a?: 1 }) => void', '(0).b is missing'],
  'a field deep in a result': ['() => Promise<{ rows: { a?: number }[] }>', '() => Promise<{ rows: { b?: number }[] }>', '()<0>.rows[].a is missing'],
  'a result that may be null': ['() => { a: number }', '() => { a: number | null }', '().a can now be null'],
  'a result that may be absent': ['() => { a: number }', '() => { a?: number }', '().a is now optional'],
  'a result that is read-only': ['() => number[]', '() => readonly number[]', '() can no longer be Array'],
  'a lost choice': [`(mode: 'a' | 'b') => void`, `(mode: 'a' | 'c') => void`, '(0) can no longer be b'],
  'a lost variant': [`() => { kind: 'a' } | { kind: 'b' }`, `() => { kind: 'a' } | { kind: 'c' }`, '() can no longer be { kind: b }'],
  'a variant without a shared field': [`() => { kind: 'a'; n: 1 }`, `() => { kind: 'a'; n: 1 } | { kind: 'b' }`, '().n is missing'],
  'a required parameter': ['(a: 1, b?: 2) => void', '(a: 1, b: 2) => void', '(1) is now required'],
  'a callback that gets less': ['(on: (a: number) => void) => void', '(on: (a: number | null) => void) => void', '(0)(0) can now be null'],
  'a removed method': ['new () => { stop(): void }', 'new () => { end(): void }', '().stop is missing'],
  'another element of a tuple': ['[number, string]', '[number, number]', '[1] can no longer be string'],
  'another value of a record': ['Record<string, number>', 'Record<string, string>', '[key] can no longer be number'],
  'a recursive type': ['Tree<{ a: 1 }>', 'Tree<{ b: 1 }>', '.value.a is missing'],
  'optional additions': ['(a: { b: 1 }) => { c: 1 }', '(a: { b?: 1; d?: 1 }, e?: 1) => { c: 1; f: 1 }'],
  'unions that grow': [`(a: 'b') => 'c' | 'd'`, `(a: string | null) => 'c' | 'd' | 'e'`],
  'a callback that gets more': ['(on: (a: { b: 1 }) => void) => void', '(on: (a: { b: 1; c: 1 }, d: 1) => void) => void'],
  'another spelling': ['{ a: 1; b: 2 }', `Pick<{ a: 1; c: 3 }, 'a'> & { b: 2 }`],
  'another value of a constant': ['{ max: 5 }', '{ max: 6 }'],
}

/** The two sides lie in files of different names. */
async function apiOf(side: 0 | 1): Promise<Api> {
  await using folder = await temporaryFolder()
  const file = `side-${side}.d.ts`
  const lines = [
    'type Tree<T> = { children: Tree<T>[]; value: T }',
    `export type Options = ${['{ a: 1 }', '{ a: 1; b: 2 }'][side]}`,
    ...Object.values(CHANGES).map((types, index) => `export const value${index}: ${types[side]}`),
    'export {}',
  ]
  writeFileSync(join(folder.path, file), lines.join('\n'))
  writeFileSync(
    join(folder.path, 'package.json'),
    JSON.stringify({ name: 'p', exports: { '.': { types: file } } }),
  )
  return await readApi(folder.path)
}

const [before, after] = [await apiOf(0), await apiOf(1)]

for (const [index, [name, [, , ...breaks]]] of Object.entries(CHANGES).entries()) {
  test(`${name}: ${breaks.length > 0 ? 'a break' : 'no break'}`, () => {
    const key = `p value${index}`
    const released = { ...before, types: {}, values: { [key]: before.values[key] } }
    assert.deepEqual(
      findBreaks(released, after),
      breaks.map((text) => key + text),
    )
  })
}

test('an exported type stays, and gains no required field, because a program may build it', () => {
  const released = { ...before, values: {} }
  assert.deepEqual(findBreaks(released, after), ['p Options.b is now required'])
  assert.deepEqual(findBreaks(released, { ...after, types: {} }), ['p Options is missing'])
})
