/**
 * Runs every scenario. Each must finish cleanly, record its faults, and leave nothing behind. The faults are real for a C member,
 * which costs almost nothing to start. Our agent meets them on virtual time, and as a process where its runtime matters.
 */
import assert from 'node:assert/strict'
import { after, describe, test } from 'node:test'
import { setTimeout as sleep } from 'node:timers/promises'
import { fileURLToPath } from 'node:url'
import type { FaultKind } from '../../analysis/records/fault-kinds.ts'
import { recordRun } from '../../harness/run/run.ts'
import type { RunOptions } from '../../harness/run/run-options.ts'
import { SCENARIOS } from '../../harness/run/scenarios/registry.ts'
import { openSubject } from '../../harness/subjects/subject.ts'
import { C_COMPILER_MISSING } from '../support/c-compiler.ts'
import { patientStarts, untunedAgents, untunedHeap, useMocks } from '../support/mocks.ts'
import { networkMissing } from '../support/network-missing.ts'
import { compilePortMember } from '../support/network-rows.ts'
import { isGone, runShort, SELF_HEALING, shortRun } from '../support/short-run.ts'
import { temporaryFolder } from '../support/temporary-folder.ts'

useMocks(untunedAgents, untunedHeap, patientStarts)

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
  [own]: { does: ['cut'] },
}

/** A stopped process, a graceful leave, and the errors that a socket gets from the kernel. misconfiguration.test.ts has the wrong key. */
const WITH_REAL_AGENTS = ['pause', 'churn', 'interface-down']
const NOT_SIMULATED = ['mtu', 'wrong-key']

const built = await temporaryFolder()
after(() => built[Symbol.asyncDispose]())
const withoutC = C_COMPILER_MISSING || withoutNetwork
const inC = withoutC
  ? undefined
  : await openSubject(
      `${compilePortMember(built.path, 'member', 'INTERVAL_MS=100')} {address} {seeds}`,
    )

async function assertFinishes(name: string, subject: Partial<RunOptions>) {
  await using base = await temporaryFolder()
  const { options = {}, does } = SHORT[name] ?? assert.fail(`${name} is not tried`)
  const record = await recordRun(
    shortRun(base.path, { ...SMALL_CLUSTER, ...subject, scenario: name, scenarioOptions: options }),
    { progress() {}, note() {} },
  )
  assert.equal(record.outcome, 'complete', JSON.stringify(record.warnings))
  const doubts = record.warnings.map(({ code }) => code)
  assert.ok(!doubts.includes('not-agreed') && !doubts.includes('scenario-failed'))
  const done = [...new Set(record.faults.map(({ kind }) => kind))].sort()
  assert.ok(does.length === 0 ? done.length === 0 : done.length > 0)
  for (const kind of done) assert.ok(does.includes(kind), `${kind} in ${name}`)
  return record
}

describe('a scenario finishes cleanly and records its faults:', { concurrency: 2 }, () => {
  for (const [name, { needs = [] }] of SUPPORTED) {
    const isDisturbing = needs.includes('network')
    if (WITH_REAL_AGENTS.includes(name)) {
      test(`${name}, with our agent`, { skip: isDisturbing && withoutNetwork }, async () => {
        const { world } = await assertFinishes(name, {})
        assert.equal(world, isDisturbing ? 'virtual-network' : 'local')
      })
    } else if (!needs.includes('key')) {
      test(`${name}, in C`, { skip: withoutC }, () =>
        assertFinishes(name, { program: inC.program, protocol: inC.protocol }),
      )
    }
  }

  for (const name of [own, ...SUPPORTED.map(([builtIn]) => builtIn)]) {
    if (NOT_SIMULATED.includes(name)) continue
    test(`${name}, on virtual time`, () => assertFinishes(name, { isSimulated: true }))
  }
})

// One has a stopped member, and the other a network with a fault.
describe('a scenario that is interrupted leaves no member behind:', { concurrency: 2 }, () => {
  for (const name of ['pause', 'partition']) {
    test(name, { skip: name === 'partition' && withoutNetwork }, async () => {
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

test('every scenario ends at an interruption, on virtual time', async () => {
  await using base = await temporaryFolder()
  for (const [scenario] of SUPPORTED.filter(([name]) => !NOT_SIMULATED.includes(name))) {
    const stop = new AbortController()
    const run = { ...SMALL_CLUSTER, scenario, durationMs: 86_400_000, isSimulated: true }
    const { outcome } = await recordRun(shortRun(base.path, { ...run, signal: stop.signal }), {
      progress: ({ phase }) => void (phase === 'measuring' && stop.abort()),
      note() {},
    })
    assert.equal(outcome, 'interrupted', scenario)
  }
})
