import assert from 'node:assert/strict'
import { test } from 'node:test'
import { UserError } from '../../../../harness/machine/errors.ts'
import { runUntimed } from '../../../../harness/measurements/experiment/untimed.ts'
import { mockContext } from '../../../support/mock-executor.ts'
import { shortRun } from '../../../support/short-run.ts'
import { temporaryFolder } from '../../../support/temporary-folder.ts'

/** One trial, whose attempts each yield what `attempt` returns. A reading other than `fine` is unusable. */
async function tried(attempt: () => string) {
  await using folder = await temporaryFolder()
  const { program, protocol, nodes, resultsDir, tracesDir } = shortRun(folder.path)
  const problems: unknown[] = []
  let attempts = 0
  const plan = {
    groups: [[{ name: 'trial', label: 'trial', cluster: { program, protocol, nodes } }]],
    resultsDir,
    tracesDir,
    width: 1,
    stored: async () => [],
    expectedMs: () => 0,
    async perform() {
      attempts++
      return attempt()
    },
    whyUnusable: (reading: string) => (reading === 'fine' ? undefined : reading),
    finished: (results) => void problems.push(...results.map(({ problem }) => problem?.message)),
  }
  await runUntimed(plan, mockContext())
  return [attempts, ...problems]
}

test('a trial that throws or is unusable is repeated, and then keeps its problem', async () => {
  const refuse = (): never => {
    throw new UserError('no tracer')
  }
  assert.deepEqual(await tried(() => 'fine'), [1, undefined])
  assert.deepEqual(await tried(() => 'no samples'), [2, 'no samples'])
  assert.deepEqual(await tried(refuse), [2, 'no tracer'])
})
