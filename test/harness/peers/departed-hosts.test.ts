import assert from 'node:assert/strict'
import { test } from 'node:test'
import { setImmediate as turn } from 'node:timers/promises'
import { configFrom } from '../../../agent/protocol/presets.ts'
import { DepartedHosts } from '../../../harness/peers/departed-hosts.ts'
import { ScriptedPeers } from '../../../harness/peers/scripted-peers.ts'

test('a crashed host is silent and one that left refuses, and a peer returns after its host', async () => {
  const [events, routed] = [[], Promise.withResolvers()]
  const hosts = new DepartedHosts({
    setPresence(addresses, presence) {
      events.push(`${addresses} ${presence}`)
      return routed.promise
    },
  })
  const send = ({ change, peer }) => events.push(`${change} ${peer}`)
  const peers = new ScriptedPeers(
    { send },
    { count: 3, port: 1, protocol: configFrom('lan') },
    hosts,
  )
  const [crashed, left, returned] = peers.running
  peers.stop('crash', crashed)
  peers.stop('leave', left)
  peers.pause(returned)()
  events.length = 0
  hosts.depart([crashed, left, returned])
  peers.join(crashed)
  peers.stop('leave', crashed)
  assert.deepEqual(events.splice(0), [
    '10.77.64.0 silent',
    '10.77.64.1 vacant',
    '10.77.64.0 running',
  ])
  routed.resolve()
  await turn()
  assert.deepEqual(events, [`join ${crashed}`, `leave ${crashed}`])
})
