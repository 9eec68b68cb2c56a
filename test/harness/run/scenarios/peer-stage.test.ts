import assert from 'node:assert/strict'
import { test } from 'node:test'
import { configFrom } from '../../../../agent/protocol/presets.ts'
import { NEVER } from '../../../../harness/machine/wait.ts'
import { DepartedHosts } from '../../../../harness/peers/departed-hosts.ts'
import { ScriptedPeers } from '../../../../harness/peers/scripted-peers.ts'
import { amongPeers } from '../../../../harness/run/scenarios/peer-stage.ts'

/** Four peers without a process, and a member that lists them all. Every wait ends at once. */
function staged() {
  const [changes, warnings, protocol] = [[], [], configFrom('lan')]
  const send = ({ change, peer }) => change && changes.push([change, peer])
  const peers = new ScriptedPeers(
    { send },
    { count: 4, port: 9000, protocol },
    new DepartedHosts({}),
  )
  const report = (peer, state) => peers.take({ event: 'member', agent: 'member', peer, state })
  for (const peer of peers.running) report(peer, 'alive')
  const cluster = { until: async (condition) => condition() }
  const warn = ({ code }) => warnings.push(code)
  const stage = amongPeers({}, peers, {
    cluster,
    protocol,
    signal: NEVER,
    warn,
    act: (operation) => operation(),
  })
  return { stage, peers, report, changes, warnings }
}

test('a member that misses a join or a death is reported', async () => {
  const { stage, peers, report, warnings } = staged()
  const [first] = stage.members
  await stage.crash(first)
  const joiner = await stage.join()
  report(first, 'suspect')
  assert.deepEqual([await stage.agreed(), await stage.declaredDead(first)], [false, false])
  report(first, 'dead')
  report(joiner, 'alive')
  assert.deepEqual([await stage.agreed(), await stage.declaredDead(first)], [true, true])
  assert.deepEqual(warnings, ['peers-unknown', 'peers-unknown'])
  assert.deepEqual([joiner, peers.known, peers.changes.crashes], ['10.77.64.4:9000', 4, 1])
})

test('a partition silences one side until both directions have healed', async () => {
  const { stage, changes } = staged()
  const [a, b, ...others] = stage.members
  const heal = await stage.disturb({ from: [b, a], to: others, cut: true })
  const healBack = await stage.disturb({ from: others, to: [b, a], cut: true })
  await heal()
  assert.deepEqual(changes.splice(0), [
    ['pause', a],
    ['pause', b],
  ])
  await healBack()
  assert.deepEqual(changes, [
    ['resume', a],
    ['resume', b],
  ])
})

test('no fault reaches a real member, and unmodelled ones are refused', async () => {
  const { stage, changes } = staged()
  await assert.rejects(stage.crash('10.77.0.1:9000'), { exitCode: 2 })
  await assert.rejects(stage.disturb({ to: stage.members[0], loss: 0.5 }), { exitCode: 2 })
  await assert.rejects(stage.disturb({ damage: 0.5 }), { exitCode: 2 })
  assert.deepEqual(changes, [])
})
