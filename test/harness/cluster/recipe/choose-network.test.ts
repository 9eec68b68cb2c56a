import assert from 'node:assert/strict'
import { type TestContext, test } from 'node:test'
import { CASE_NAMES } from '../../../../analysis/conformance/guarantees.ts'
import { planLoopback } from '../../../../harness/check/loopback-cases.ts'
import {
  chooseCommonNetwork,
  chooseNetwork,
  isLoopbackAccepted,
  mustTakeTurns,
} from '../../../../harness/cluster/recipe/choose-network.ts'
import { announceNetwork } from '../../../../harness/measurements/sides/network-needs.ts'
import { networkMissing } from '../../../support/network-missing.ts'

const mine = { name: 'mine', isOurs: false }
const local = { ...mine, network: 'loopback' as const }
const server = { name: 'consul', isOurs: false, isServer: true }
const agent = { name: 'swimbench', isOurs: true }

/** Without `unshare`, no namespace can be created. */
function withoutNamespaces(context: TestContext): void {
  const path = process.env['PATH']
  context.after(() => Object.assign(process.env, { PATH: path }))
  process.env['PATH'] = import.meta.dirname
}

test('with namespaces, only a wish leads to loopback, and our agent stays reachable on the machine’s own', {
  skip: await networkMissing(),
}, async () => {
  const requests = [
    { program: mine },
    { program: local, network: 'virtual' },
    { program: { ...agent, rttSource: 'decoder' as const } },
    { program: local },
    { program: server, network: 'loopback' },
    { program: agent },
    { program: agent, network: 'loopback' },
  ]
  const [own, uncaptured] = [{ loopback: 'private' }, { loopback: 'uncaptured' }]
  assert.deepEqual(await Promise.all(requests.map(chooseNetwork)), [
    {},
    {},
    {},
    own,
    own,
    uncaptured,
    uncaptured,
  ])
  assert.deepEqual(await chooseCommonNetwork([agent, mine, local], undefined), own)
})

test('without namespaces a program falls back, but a server only by the flag, and virtual never', async (context) => {
  withoutNamespaces(context)
  const fallsBack = async (request) => (await chooseNetwork(request)).obstacle !== undefined
  assert.equal(await fallsBack({ program: mine }), true)
  assert.equal(await fallsBack({ program: server, network: 'loopback' }), true)
  assert.deepEqual(await chooseNetwork({ program: mine, network: 'virtual' }), {})
  await assert.rejects(chooseNetwork({ program: server }), /consul/)
  await assert.rejects(chooseCommonNetwork([local, server], undefined), /consul/)
})

test('a full gate falls back only by choice, and says so once', async (context) => {
  withoutNamespaces(context)
  const notes: string[] = []
  const observer = { note: (text: string) => void notes.push(text) }
  const announce = (program, network?) =>
    announceNetwork([program], { observer, runOptions: { network } }, true)
  await assert.rejects(announce(mine), /--all/)
  await announce(mine, 'loopback')
  await announce(local)
  assert.equal(notes.length, 1)
})

test('a check leaves out the cases with a network fault only if loopback was chosen', async (context) => {
  withoutNamespaces(context)
  const plan = async (request) => {
    const asked = { programs: [agent], cases: CASE_NAMES, named: ['all'], ...request }
    const planned = await planLoopback(asked, { note() {} })
    return [planned?.loopback.leftOut.toSorted(), Object.keys(planned?.unrunnable ?? {}).sort()]
  }
  // Our agent's packets are not captured, so churn cannot be judged either.
  const impossible =
    'churn cut-link interface-down long-partition short-partition stale-packets udp-blocked'.split(
      ' ',
    )
  assert.deepEqual(await plan({}), [[], impossible])
  assert.deepEqual(await plan({ network: 'loopback' }), [impossible, []])
  const named = ['crash', 'cut-link']
  assert.deepEqual(await plan({ network: 'loopback', cases: named, named }), [[], ['cut-link']])
  await assert.rejects(plan({ cases: ['cut-link'] }), /cut-link/)
  await assert.rejects(plan({ network: 'loopback', cases: ['crash', 'random'] }), /random/)
})

test("a quoted command's placeholders do not accept a smaller gate", () => {
  const typed = { ...local, typedCommand: './mine {port} {seedPorts}' }
  assert.equal(isLoopbackAccepted([typed], undefined), false)
  assert.equal(isLoopbackAccepted([typed], 'loopback'), true)
  assert.equal(isLoopbackAccepted([local], undefined), true)
})

test('clusters of our agent take turns at a base port, even with namespaces', async () => {
  assert.deepEqual(
    [await mustTakeTurns([agent], 7100), await mustTakeTurns([agent])],
    [true, false],
  )
})
