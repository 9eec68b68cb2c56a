import assert from 'node:assert/strict'
import { test } from 'node:test'
import { slowness } from './growth.ts'

const input = (sizeBytes: number) => Buffer.alloc(sizeBytes, 'a')

/** `msOf` gives the time of a reading from the size of its input, and the number of earlier readings of that size. */
function slownessOf(msOf: (bytes: number, earlier: number) => number): string | undefined {
  const sizes: number[] = []
  return slowness(
    input,
    () => {},
    (_, { length }) => {
      const earlier = sizes.filter((size) => size === length).length
      sizes.push(length)
      return msOf(length, earlier)
    },
  )
}

test('quadratic growth is found, and linear growth is not', () => {
  assert.equal(
    slownessOf((bytes) => bytes ** 2 / 1e7),
    '4 times as much takes 16.0 times as long',
  )
  assert.equal(
    slownessOf((bytes) => bytes / 1e4),
    undefined,
  )
})

test('one steep step is not growth, even if a reading of the next size is disturbed', () => {
  const stepped = (bytes: number) => (bytes < 2 ** 20 ? 1 : 3) * (bytes / 1e4)
  assert.equal(
    slownessOf((bytes, earlier) => stepped(bytes) * (bytes === 2 ** 21 && earlier === 0 ? 2 : 1)),
    undefined,
  )
})

test('real readers are told apart by their cost per byte', () => {
  const reading = (times: number) => (bytes: Buffer) => {
    let sum = 0
    for (let at = 0; at < bytes.length * times; at++) sum += bytes[at & 511] ?? 0
    assert.ok(sum >= 0)
  }
  // Both are a factor of 25 from the limit.
  assert.equal(slowness(input, reading(20)), undefined)
  assert.match(
    slowness(() => input(1024), reading(12_500)) ?? '',
    /as long as to look at each byte$/,
  )
})
