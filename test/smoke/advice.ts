/** `--advise` and `check --simulate` on each library's simulator. A library whose toolchain is missing is skipped. */
import assert from 'node:assert/strict'
import { openSimulated } from '../../harness/cluster/simulation/library/simulated-subject.ts'
import { check, simulate } from '../../harness/library/api.ts'
import { messageOf } from '../../harness/machine/errors.ts'
import { BuildError } from '../../harness/subjects/building/build-failure.ts'
import { temporaryFolder } from '../support/temporary-folder.ts'

const NODES = 5
/**
 * The usual result of the `short-pause` case, which is the same as with real processes (docs/evidence/bugs.md).
 * memberlist fails about one run in a hundred, and a seed does not repeat its runs, so the majority decides:
 * four failures in seven runs have a probability below 1e-6.
 */
const SHORT_PAUSE = { memberlist: 'passed', foca: 'failed' }
const SHORT_PAUSE_RUNS = 7

const wanted = process.argv.slice(2)
for (const [name, shortPause] of Object.entries(SHORT_PAUSE)) {
  if (wanted.length > 0 && !wanted.includes(name)) continue
  try {
    await openSimulated(name, { nodes: NODES })
    await verify(name, shortPause)
    console.log(`passed  advice and simulated check of ${name}`)
  } catch (error) {
    const isSkipped =
      error instanceof BuildError && !['incompatible-api', 'other'].includes(error.kind)
    console.log(`${isSkipped ? 'skipped' : 'failed '} advice for ${name}: ${messageOf(error)}`)
    if (!isSkipped) process.exitCode = 1
  }
}

async function verify(implementation: string, shortPause: string): Promise<void> {
  await using out = await temporaryFolder()
  const common = { implementation, seed: 1, out: out.path }
  const runs = SHORT_PAUSE_RUNS
  const { cases } = await check({ ...common, simulate: true, runs, case: 'short-pause' })
  const results = cases[0]?.runs.map(({ result }) => result) ?? []
  const usual = results.filter((result) => result === shortPause)
  assert.ok(usual.length > runs / 2, `short-pause gave ${results.join(', ')}`)

  // The defaults need over 5 s for every crash.
  const { advice } = await simulate({ ...common, nodes: NODES, advise: '4s', duration: '40s' })
  assert.ok((advice?.metrics?.detectionP95S ?? Infinity) < 4)
  assert.equal(advice?.metrics?.falseDeaths, 0)
  assert.ok((advice?.defaults?.detectionMedianS ?? 0) > 4)
}
