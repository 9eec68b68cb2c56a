/** Counts our agent's instructions under Valgrind. */
import assert from 'node:assert/strict'
import { join } from 'node:path'
import { test } from 'node:test'
import { PRESETS } from '../../agent/protocol/presets.ts'
import { COST_PHASES } from '../../analysis/records/cost.ts'
import { countAgent } from '../../harness/cost/agent/count-agent.ts'
import { findProgram } from '../../harness/machine/command.ts'
import { temporaryFolder } from '../../harness/machine/files/temporary-folder.ts'
import { editedAgent } from '../support/edited-agent.ts'

const isExpected = process.env['CI'] === 'true' || findProgram('valgrind') !== undefined
const skip = isExpected ? false : 'Valgrind is not installed: sudo apt-get install valgrind'

test('a slower state sync shows in its own phase, and in no other', {
  skip,
  timeout: 600_000,
}, async ({ signal }) => {
  await using folder = await temporaryFolder()
  const plain = editedAgent(join(folder.path, 'plain'))
  const slower = editedAgent(join(folder.path, 'slower'), {
    file: 'agent/protocol/state-sync.ts',
    from: 'const state = this.#membership.state()',
    to: '$&; JSON.parse(JSON.stringify(state))',
  })
  const work = { protocol: PRESETS.default, members: 300, signal }
  const [base, candidate] = await Promise.all([
    countAgent({ ...work, build: plain, seed: 1 }),
    countAgent({ ...work, build: slower, seed: 2 }),
  ])
  assert.deepEqual(
    base.map(({ name }) => name),
    COST_PHASES,
  )
  const changeIn = (phase: string): number => {
    const [before, after] = [base, candidate].map(
      (phases) => phases.find(({ name }) => name === phase)?.totals.instructions,
    )
    return Number(after) / Number(before) - 1
  }
  assert.ok(changeIn('sync') > 0.2, `sync: ${changeIn('sync')}`)
  for (const phase of ['join', 'idle', 'updates', 'turnover'])
    assert.ok(Math.abs(changeIn(phase)) < 0.02, `${phase}: ${changeIn(phase)}`)
})
