import assert from 'node:assert/strict'
import { test } from 'node:test'
import { inBaseCycles } from '../../../harness/cost/cost-trials.ts'

test("an idle cycle is the base's, unless the sides are different programs", () => {
  const build = (name, probeIntervalMs) => ({
    program: { name },
    settings: { protocol: { probeIntervalMs } },
  })
  const idleOf = (candidate) => {
    const setup = { builds: { base: build('mini', 200), candidate } }
    const [{ work, done }] = inBaseCycles([{ name: 'idle', work: 100 }], setup, 'candidate')
    return [work, done]
  }
  assert.deepEqual(idleOf(build('mini', 100)), [50, 2])
  assert.deepEqual(idleOf(build('mini', 400)), [200, 0.5])
  assert.deepEqual(idleOf(build('other', 100)), [100, undefined])
})
