import assert from 'node:assert/strict'
import { test } from 'node:test'
import { PRESETS } from '../../../agent/protocol/presets.ts'
import {
  failuresOfConduct,
  whyVoid,
  wrongViewIn,
} from '../../../analysis/judgement/failures/conduct.ts'
import { startCluster } from '../../../harness/cluster/start-cluster.ts'
import { NEVER } from '../../../harness/machine/wait.ts'
import { peersPlan } from '../../../harness/peers/peers-plan.ts'
import { fromAdapter } from '../../../harness/subjects/from-adapter.ts'
import { ADAPTER, play } from '../../support/virtual-machine/scenes.ts'

/** What the conduct of a cluster shows after 16 s. */
function findingsAfter(scene, spec, meanwhile = async (_cluster) => {}) {
  return play(scene, async () => {
    const common = {
      program: await fromAdapter(ADAPTER).open('lan', () => {}),
      protocol: PRESETS.lan,
      seed: 1,
      signal: NEVER,
      recipe: { network: 'virtual', basePort: undefined },
    }
    await using started = await startCluster({ ...common, ...spec })
    await meanwhile(started.cluster)
    await started.cluster.wait(16_000, NEVER)
    await started.cluster.stop()
    const conduct = started.conduct()
    return [
      ...failuresOfConduct(conduct).map(({ kind }) => kind),
      ...(wrongViewIn(conduct) ? ['dropped'] : []),
      ...(whyVoid(conduct) ? ['breakdown'] : []),
    ].join(' ')
  })
}

for (const [misconduct, amongMembers, amongPeers] of [
  [undefined, '', ''],
  ['exit', 'exit'],
  ['thread crash', 'thread-crash'],
  ['violation', 'violation'],
  ['freeze', 'dropped', 'probes-unanswered'],
  ['wrong list', 'dropped', 'wrong-member-list'],
  ['instrument', 'breakdown', 'breakdown'],
]) {
  test(`the conduct of a cluster with ${misconduct ?? 'healthy members'}`, async () => {
    assert.equal(await findingsAfter({ misconduct }, { nodes: 3 }), amongMembers)
    if (amongPeers === undefined) return
    assert.equal(
      await findingsAfter({ misconduct, instrument: 'peers' }, { nodes: 1, peers: peersPlan(8) }),
      amongPeers,
    )
  })
}

test('a member that we kill or pause has done nothing wrong', async () => {
  for (const fault of ['kill', 'pause'])
    assert.equal(
      await findingsAfter({}, { nodes: 3 }, (cluster) => cluster[fault](cluster.addresses[1])),
      '',
      fault,
    )
})

test('nothing counts against a member while it is excused, and everything does afterwards', async () => {
  for (const misconduct of ['exit', 'thread crash', 'violation', 'freeze']) {
    const excuse = (cluster) => void cluster.excuse()
    assert.equal(await findingsAfter({ misconduct }, { nodes: 3 }, excuse), '', misconduct)
  }
  const excuseBriefly = (cluster) => cluster.excuse()[Symbol.dispose]()
  assert.equal(await findingsAfter({ misconduct: 'exit' }, { nodes: 3 }, excuseBriefly), 'exit')
})

test('members that cannot form a cluster have failed', async () => {
  assert.match(
    await findingsAfter({ misconduct: 'exit', onsetMs: 0 }, { nodes: 3 }),
    /^exit not-formed$/,
  )
})
