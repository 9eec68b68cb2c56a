/** Like the `crash` scenario, but does not wait for all views to agree, which under heavy loss they never do. */
import type { Scenario } from '../../../harness/run/scenarios/scenario.ts'

const REJOIN_MS = 3000

export default {
  summary: 'Kills and restarts each member in turn.',
  needs: ['processes'],
  async run(stage) {
    const members = stage.pick(stage.members, stage.members.length)
    for (let count = 0; stage.leftMs() > 0; count++) {
      const member = members[count % members.length] ?? ''
      await stage.wait(stage.random() * stage.probeIntervalMs)
      const restart = await stage.crash(member)
      await stage.declaredDead(member)
      await restart()
      await stage.wait(REJOIN_MS)
    }
  },
} satisfies Scenario
