import assert from 'node:assert/strict'
import { test } from 'node:test'
import { sample } from '../../../../agent/protocol/random-choice.ts'
import { seededRandom } from '../../../../agent/runtime/random.ts'
import { withSurvivor } from '../../../../harness/capture/target/survivor-stage.ts'
import { SCENARIOS } from '../../../../harness/run/scenarios/registry.ts'
import type { End, Stage } from '../../../../harness/run/scenarios/scenario.ts'

/** Plays a scenario for 40 waits among four members, of which `d` is inspected. */
async function play(name: string) {
  const played = { stopped: new Set<string>(), cut: new Set<string>(), skipped: 0 }
  const random = seededRandom(1, 0)
  let waits = 0
  const stop = async (member: string): Promise<End> => {
    played.stopped.add(member)
    return async () => {}
  }
  const stage: Partial<Stage> = {
    members: ['a', 'b', 'c', 'd'],
    probeIntervalMs: 1,
    random,
    pick: (from, count) => sample(from, count, random),
    wait: async () => void waits++,
    leftMs: () => 40 - waits,
    agreed: async () => true,
    declaredDead: async () => true,
    crash: stop,
    leave: stop,
    pause: stop,
    async disturb({ to = [] }) {
      for (const member of [to].flat()) played.cut.add(member)
      return async () => {}
    },
  }
  const scenario = SCENARIOS[name] ?? assert.fail(name)
  const defaults = Object.entries(scenario.options ?? {}).map(([key, one]) => [key, one.default])
  await scenario.run(
    withSurvivor(stage as Stage, 'd', () => played.skipped++),
    Object.fromEntries(defaults),
  )
  return played
}

for (const [name, skipped] of Object.entries({
  crash: 0,
  pause: 0,
  churn: 0,
  'rolling-restart': 1,
  'restart-all': 1,
})) {
  test(`${name} stops every member but the inspected one`, async () => {
    const played = await play(name)
    assert.deepEqual([[...played.stopped].sort(), played.skipped], [['a', 'b', 'c'], skipped])
  })
}

test('a partition puts the inspected member on one side', async () => {
  assert.ok((await play('partition')).cut.has('d'))
})
