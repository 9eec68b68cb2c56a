/** Fuzzes each decoder and parser for a few seconds. */
import assert from 'node:assert/strict'
import { describe, test } from 'node:test'
import { fuzz } from './fuzz.ts'
import { TARGETS, type TargetName } from './targets.ts'

const SECONDS_EACH = 2
/** Fixed, so that a commit that passes keeps passing. `npm run fuzz` tries other seeds. */
const SEED = 1

describe('a short search finds no failing input for', () => {
  for (const name of Object.keys(TARGETS) as TargetName[]) {
    test(`${name}: npm run fuzz -- --target ${name} --seed ${SEED}`, () => {
      assert.ok(fuzz(TARGETS[name], SEED, SECONDS_EACH * 1000) > 0)
    })
  }
})
