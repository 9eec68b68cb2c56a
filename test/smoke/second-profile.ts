/** One run of a library's second profile of `compare --cost`, among few scripted peers and without Valgrind. */
import assert from 'node:assert/strict'
import { judgeOutcome } from '../../analysis/cost/judgement/cost-failures.ts'
import { COST_PHASES } from '../../analysis/records/cost.ts'
import { attemptCostRun } from '../../harness/cost/attempt.ts'
import { costCluster, NO_OWN_SYNCS } from '../../harness/cost/cost-cluster.ts'
import { peerWork } from '../../harness/cost/peer-work.ts'
import { optionalFeaturesOf } from '../../harness/cost/second-profile.ts'
import { NEVER } from '../../harness/machine/wait.ts'
import { openSubject } from '../../harness/subjects/subject.ts'
import { temporaryFolder } from '../support/temporary-folder.ts'

export async function runSecondProfile(subject: string): Promise<void> {
  await using folder = await temporaryFolder()
  const { program, protocol } = await openSubject(subject, { preferred: NO_OWN_SYNCS })
  const features = optionalFeaturesOf(program)
  const { format, members } = costCluster([program], { peers: 20 })
  assert.ok(features !== undefined && format !== undefined)
  const attempt = await attemptCostRun({
    program,
    protocol,
    members,
    features,
    peerWork: peerWork(format, members, program.facts?.hasSideCall),
    phases: COST_PHASES,
    stopsTimers: true,
    isCounted: false,
    seed: 1,
    tracesDir: folder.path,
    signal: NEVER,
  })
  assert.deepEqual(judgeOutcome({ name: 'run', isCounted: false }, attempt), {})
  assert.deepEqual(
    attempt.phases.map(({ name }) => name),
    COST_PHASES,
  )
}
