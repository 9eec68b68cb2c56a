/** Runs every scenario on the built-in agent. Each must finish cleanly, record its faults, and leave nothing behind. */
import assert from 'node:assert/strict'
import { describe, test } from 'node:test'
import { setTimeout as sleep } from 'node:timers/promises'
import { fileURLToPath } from 'node:url'
import type { FaultKind } from '../../analysis/index.ts'
import type { RunOptions } from '../../harness/run/run-options.ts'
import { SCENARIOS } from '../../harness/run/scenarios/registry.ts'
import { patientStarts, untunedAgents, useMocks } from '../support/mocks.ts'
import { networkMissing } from '../support/network-missing.ts'
import { isGone, runShort, SELF_HEALING, shortRun } from '../support/short-run.ts'
import { temporaryFolder } from '../support/temporary-folder.ts'

useMocks(untunedAgents, patientStarts)

const withoutNetwork = await networkMissing()
const own = fileURLToPath(new URL('../fixtures/scenarios/half-deaf.ts', import.meta.url))

/** Our agent has no separate name or advertise address; misconfiguration.test.ts covers those with Serf. */
const SUPPORTED = Object.entries(SCENARIOS).filter(
  ([, { needs = [] }]) => !needs.includes('name') && !needs.includes('advertise'),
)

const SMALL_CLUSTER = { nodes: 4, protocol: SELF_HEALING, isCold: true }

/** By this time, the scenario has injected a fault. */
const AMID_MS = 400

const SHORT: Readonly<
  Record<string, { readonly options?: RunOptions['scenarioOptions']; readonly does: FaultKind[] }>
> = {
  steady: { does: [] },
  crash: { options: { crashes: 1 }, does: ['crash'] },
  pause: { options: { pauseFor: 500 }, does: ['pause'] },
  starve: { options: { late: 200 }, does: ['starve'] },
  'crash-and-starve': { options: { crashes: 1, late: 200 }, does: ['crash', 'starve'] },
  loss: { does: ['loss'] },
  'one-way': { options: { cutFor: 500 }, does: ['cut'] },
  partition: { options: { cutFor: 1000 }, does: ['cut'] },
  'flip-flop': { options: { deafFor: 500 }, does: ['cut'] },
  churn: { options: { every: 300, awayFor: 500 }, does: ['crash', 'leave'] },
  'rolling-restart': { does: ['leave'] },
  'restart-all': { does: ['crash'] },
  'udp-blocked': { does: ['cut'] },
  'tcp-blocked': { does: ['cut'] },
  mtu: { does: ['cut'] },
  'interface-down': { does: ['interface-down'] },
  'wrong-key': { does: ['wrong-key'] },
  [own]: { options: { deafFor: 1000 }, does: ['cut'] },
}

describe('a scenario finishes cleanly and records its faults:', { concurrency: 2 }, () => {
  // The custom scenario waits for 20 s, so it starts first.
  for (const name of [own, ...SUPPORTED.map(([builtIn]) => builtIn)]) {
    const isDisturbing = SCENARIOS[name]?.needs?.includes('network') ?? name === own
    test(name, { skip: isDisturbing && withoutNetwork }, async () => {
      await using base = await temporaryFolder()
      const { options = {}, does } = SHORT[name] ?? assert.fail(`${name} is not tried`)
      const record = await runShort(
        shortRun(base.path, { ...SMALL_CLUSTER, scenario: name, scenarioOptions: options }),
      )
      assert.equal(record.outcome, 'complete', JSON.stringify(record.warnings))
      const doubts = record.warnings.map(({ code }) => code)
      assert.ok(!doubts.includes('not-agreed') && !doubts.includes('scenario-failed'))
      const done = [...new Set(record.faults.map(({ kind }) => kind))].sort()
      assert.ok(does.length === 0 ? done.length === 0 : done.length > 0)
      for (const kind of done) assert.ok(does.includes(kind), `${kind} in ${name}`)
      assert.equal(record.world, isDisturbing ? 'virtual-network' : 'local')
    })
  }
})

describe('a scenario that is interrupted leaves no member behind:', { concurrency: 2 }, () => {
  for (const [name, { needs = [] }] of SUPPORTED) {
    const skip = needs.includes('network') && withoutNetwork
    test(name, { skip }, async () => {
      await using base = await temporaryFolder()
      const interruption = new AbortController()
      const members: number[] = []
      const record = await runShort(
        shortRun(base.path, {
          ...SMALL_CLUSTER,
          scenario: name,
          durationMs: 300_000,
          signal: interruption.signal,
        }),
        async (pids) => {
          members.push(...pids)
          await sleep(AMID_MS)
          interruption.abort()
        },
      )
      assert.equal(record.outcome, 'interrupted')
      assert.ok(members.length > 0)
      assert.deepEqual(
        members.filter((pid) => !isGone(pid)),
        [],
      )
    })
  }
})
