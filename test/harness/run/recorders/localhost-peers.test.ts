/** When members that listen on every address start again on a loopback, and what later commands know of that. */
import assert from 'node:assert/strict'
import { test } from 'node:test'
import { setImmediate as nextTurn } from 'node:timers/promises'
import { NEVER } from '../../../../harness/machine/wait.ts'
import { localhostPeersRecorder } from '../../../../harness/run/recorders/localhost-peers.ts'
import { allowLoopback, ObservedCommand } from '../../../../harness/subjects/observed-command.ts'
import { emptyCache } from '../../../support/empty-cache.ts'

const COMMAND = './mine {port} {seed}'

function opened(command = COMMAND) {
  const observed = new ObservedCommand(undefined, command)
  allowLoopback({ observed })
  return observed
}

/** The members have sent 9 packets to join, and `laterPackets` during the measurement. */
async function measure(observed: ObservedCommand, laterPackets: number) {
  const plan = { options: { program: { observed } }, scenario: { world: 'virtual-network' } }
  const run = { plan, stop: NEVER, scenarioEnded: new AbortController() }
  const counts = [9, 9 + laterPackets]
  const traffic = async () => [{ udp: { packets: counts.shift() }, tcp: { packets: 0 } }]
  localhostPeersRecorder(run, 0)?.begin({ network: { traffic }, formation: { kind: 'unobserved' } })
  await nextTurn()
  return observed.needsLoopback
}

test('members that fall silent are moved, unless they know their host or the network was chosen', async () => {
  await using _cache = await emptyCache()
  assert.deepEqual(
    [
      await measure(opened(), 0),
      await measure(opened(), 1),
      await measure(opened('./mine {address} {seed}'), 0),
      await measure(new ObservedCommand(undefined, COMMAND), 0),
    ],
    [true, false, false, false],
  )
})

test('later commands begin on the loopback only if it helped members that listen on every address', async () => {
  const isRecalled = async (bindsLocalhost: boolean, hadTraffic: boolean) => {
    await using _cache = await emptyCache()
    const observed = opened()
    observed.moveToLoopback('', { bindsLocalhost })
    await observed.keepFindings({ hadTraffic })
    assert.equal(new ObservedCommand(undefined, COMMAND).needsLoopback, false)
    return opened().needsLoopback
  }
  assert.deepEqual(
    [await isRecalled(false, true), await isRecalled(false, false), await isRecalled(true, true)],
    [true, false, false],
  )
})

test('a run that works in the virtual network ends the move, and one on a chosen loopback does not', async () => {
  await using _cache = await emptyCache()
  const moved = opened()
  moved.moveToLoopback('')
  await moved.keepFindings({ hadTraffic: true, isVirtual: false })
  const isRecalledAfter = async (isVirtual: boolean) => {
    await new ObservedCommand(undefined, COMMAND).keepFindings({ hadTraffic: true, isVirtual })
    return opened().needsLoopback
  }
  assert.deepEqual([await isRecalledAfter(false), await isRecalledAfter(true)], [true, false])
})
