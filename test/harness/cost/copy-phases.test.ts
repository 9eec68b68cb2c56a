import assert from 'node:assert/strict'
import { test } from 'node:test'
import { CopyPhases } from '../../../harness/cost/copy-phases.ts'

/** Four members, of which `b` is measured. `packets` is what a copy and the measured member exchange. */
function phasesOf({
  packets = [100, 100],
  agrees = true,
  endsWhenStalled = false,
  ...metered
} = {}) {
  const readingOf = (member) => ({
    totals: {},
    durationMs: 10_000,
    packets: packets[Number(member === 'b')],
  })
  const members = ['a', 'b', 'c', 'd']
  return new CopyPhases(
    {
      cluster: { running: members, addresses: members, until: async () => agrees },
      protocol: { probeIntervalMs: 200 },
      members: 4,
      measured: 'b',
      // Ends each wait at once, but not the phase.
      signal: Object.defineProperty(AbortSignal.abort(), 'throwIfAborted', { value() {} }),
      meterOf: (member) => ({ begin() {}, end: () => readingOf(member) }),
      probes: () => 0,
      probeGapMs: () => 200,
      profile: () => () => {},
      ...metered,
    },
    endsWhenStalled,
  )
}

test('copies that probe at twice their interval have done half of the idle work', async () => {
  assert.equal((await phasesOf({ probeGapMs: () => 400 }).perform('idle')).done, 0.5)
})

test('a phase has the packets and probes of an average copy, also on loopback', async () => {
  let readings = 0
  // The first three readings are those of the copies before the window.
  const probes = () => (readings++ < 3 ? 7 : 57)
  assert.deepEqual((await phasesOf({ probes }).perform('idle')).activity, {
    packets: 10,
    probes: 5,
  })

  const totals = [100, 300]
  const loopbackPackets = () => {
    const total = totals.shift()
    return new Map([...'abcd'].map((member) => [member, total]))
  }
  assert.equal((await phasesOf({ loopbackPackets }).perform('idle')).activity.packets, 20)
})

test('copies that receive half of the updates have done half of that work', async () => {
  const updates = await phasesOf({ canPublish: true, receipts: () => 120 }).perform('updates')
  assert.equal(updates.done, 0.5)
})

test('silent copies have left their work undone, and a member that falls behind spoils the run', async () => {
  await assert.rejects(phasesOf({ packets: [0, 0] }).perform('idle'), { name: 'WorkUndone' })
  await assert.rejects(phasesOf({ packets: [100, 50] }).perform('idle'), /fell behind/)
})

test('copies that never agree have left their work undone', async () => {
  for (const phase of ['join', 'turnover']) {
    assert.equal((await phasesOf().perform(phase)).name, phase)
    await assert.rejects(phasesOf({ agrees: false }).perform(phase), { name: 'WorkUndone' })
  }
})

test('a trial gives up soon on a pair that does not meet, and a run waits for it', async () => {
  const waitedMs = async (endsWhenStalled: boolean): Promise<number> => {
    const members = ['a', 'b', 'c', 'd']
    let totalMs = 0
    const cluster = {
      running: members,
      addresses: members,
      views: { of: (one, other) => (one + other === 'ad' ? undefined : { state: 'alive' }) },
      until(hasAgreed, limitMs) {
        totalMs += limitMs
        return hasAgreed()
      },
    }
    await assert.rejects(phasesOf({ cluster, endsWhenStalled }).perform('join'), {
      name: 'WorkUndone',
    })
    return totalMs
  }
  assert.deepEqual([await waitedMs(true), await waitedMs(false)], [16_000, 45_000])
})
