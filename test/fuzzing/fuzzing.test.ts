/** Replays every input that once broke a decoder or parser. */
import assert from 'node:assert/strict'
import { describe, test } from 'node:test'
import { FINDINGS } from './findings.ts'
import { takes } from './fuzz.ts'
import { slowness } from './growth.ts'
import { TARGETS } from './targets.ts'

describe('a known failing input stays fixed:', () => {
  for (const { name, what, input } of FINDINGS) {
    test(`${name}, ${what}`, () => {
      takes(TARGETS[name], typeof input === 'string' ? Buffer.from(input, 'latin1') : input)
    })
  }
})

test('the slowness check distinguishes slow readers from fast ones', () => {
  const input = (sizeBytes: number) => Buffer.alloc(sizeBytes, 'a')
  const reading = (times: (bytes: number) => number) => (bytes: Buffer) => {
    let sum = 0
    for (let at = 0; at < bytes.length * times(bytes.length); at++) sum += bytes[at & 511] ?? 0
    assert.ok(sum >= 0)
  }
  assert.equal(
    slowness(
      input,
      reading(() => 20),
    ),
    undefined,
  )
  assert.match(
    slowness(
      input,
      reading((bytes) => bytes / 10),
    ) ?? '',
    /^4 times as much takes/,
  )
  const capped = (sizeBytes: number) => input(Math.min(sizeBytes, 4000))
  assert.match(
    slowness(
      capped,
      reading(() => 1000),
    ) ?? '',
    /as long as to look at each byte$/,
  )
})
