import assert from 'node:assert/strict'
import { test } from 'node:test'
import { PRESETS } from '../../../../agent/protocol/presets.ts'
import { MemberViews } from '../../../../harness/cluster/members/views.ts'
import { NEVER } from '../../../../harness/machine/wait.ts'
import { stageOn } from '../../../../harness/run/scenarios/stage.ts'

test('a crash is followed until the survivors that logged no join have declared it too', async () => {
  const views = new MemberViews()
  const running = ['a', 'b']
  for (const agent of running) views.add(agent)
  const report = (agent, state, timeNs) => views.take({ agent, peer: 'c', state, timeNs })
  report('b', 'dead', 1)
  report('a', 'alive', 3)
  const outcomes = []
  const cluster = {
    views,
    running,
    addresses: [...running, 'c'],
    // The death at time 1 was that of an earlier life.
    lives: [{ member: 'c', startedAtNs: 2 }],
    hasPartialViews: true,
    async until(condition) {
      for (const agent of running) {
        report(agent, 'dead', 4)
        outcomes.push(condition())
      }
      return true
    },
  }
  const parts = { cluster, protocol: PRESETS.lan, program: {}, signal: NEVER }
  await stageOn(parts, (action) => action()).declaredDead('c')
  assert.deepEqual(outcomes, [false, true])
})
