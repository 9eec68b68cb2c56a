import assert from 'node:assert/strict'
import { test } from 'node:test'
import { failuresOfConduct, whyVoid } from '../../../analysis/judgement/failures/conduct.ts'
import { completeRecipe } from '../../../harness/cluster/recipe/choose-network.ts'
import { startCluster } from '../../../harness/cluster/start-cluster.ts'
import { ownAgent } from '../../../harness/subjects/own-agent.ts'
import { shortRun } from '../../support/short-run.ts'

/** The seed only listens, and the second member ends with a fatal error of this code. */
async function judgedAfter(code: string) {
  const ready = `echo '{"event":"ready"}'`
  const error = `echo '{"event":"error","code":"${code}","message":"no answer","fatal":true}'`
  const start = ({ addresses, join }) => {
    const isSeed = join.every((seed) => addresses.includes(seed))
    return { file: 'sh', args: ['-c', `${ready}; ${isSeed ? 'read line' : `${error}; exit 1`}`] }
  }
  const { protocol, seed, signal } = shortRun('unused')
  const program = { ...ownAgent(), start }
  const recipe = await completeRecipe({ program, nodes: 2 })
  await using started = await startCluster({ program, protocol, recipe, seed, signal, nodes: 2 })
  await started.cluster.stop()
  const conduct = started.conduct()
  return {
    isBlamed: failuresOfConduct(conduct).some(({ kind }) => kind === 'exit'),
    isBreakdown: whyVoid(conduct) !== undefined,
  }
}

test("an exit that follows a failure of the adapter is a breakdown, and not the member's", async () => {
  assert.deepEqual(await judgedAfter('adapter'), { isBlamed: false, isBreakdown: true })
  assert.deepEqual(await judgedAfter('join-failed'), { isBlamed: true, isBreakdown: false })
})
