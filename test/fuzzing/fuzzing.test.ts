/** Replays every input that once broke a decoder or parser. */
import { describe, test } from 'node:test'
import { takes } from './fuzz.ts'
import { KNOWN_INPUTS } from './known-inputs.ts'
import { TARGETS } from './targets.ts'

describe('a known failing input stays fixed:', () => {
  for (const { name, what, input } of KNOWN_INPUTS) {
    test(`${name}, ${what}`, () => {
      takes(TARGETS[name], typeof input === 'string' ? Buffer.from(input, 'latin1') : input)
    })
  }
})
