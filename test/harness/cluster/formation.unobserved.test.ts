import assert from 'node:assert/strict'
import { test } from 'node:test'
import { awaitFormation } from '../../../harness/cluster/formation.ts'
import { MemberViews } from '../../../harness/cluster/members/views.ts'
import { NEVER } from '../../../harness/machine/wait.ts'

const HOSTS = ['10.77.0.1', '10.77.0.2']

/** The formation of two members that report nothing, and how long it took. */
async function formed({ senders, boundTo = '0.0.0.0', unresolved }) {
  let waitedMs = 0
  const listening = [{ protocol: 'udp', host: boundTo, port: 9000 }]
  const sockets = HOSTS.map((host) => ({ address: `${host}:9000`, listening }))
  const cluster = {
    slots: sockets,
    socketsAtStartError: sockets,
    views: new MemberViews(),
    async until(condition, waitMs) {
      waitedMs += waitMs
      return condition()
    },
  }
  const contacts = async () =>
    HOSTS.map((host) => ({ host, peers: senders.includes(host) ? HOSTS : [], unknown: [] }))
  const { kind, problem } = await awaitFormation(cluster, {
    program: { adapted: { adapter: { patterns: {} } } },
    network: { contacts },
    deadlineMs: 30_000,
    signal: NEVER,
    networkLost: NEVER,
    unresolved,
  })
  return [kind, problem?.code, waitedMs]
}

test('members that report no joins are awaited until each has sent a packet', async () => {
  assert.deepEqual(await formed({ senders: HOSTS }), ['unobserved', undefined, 1000])
  assert.deepEqual(await formed({ senders: [HOSTS[1]] }), ['partial', 'members-isolated', 30_000])
})

test('silent members are given up early only if a host name does not resolve', async () => {
  const unresolved = () => ({ kind: 'broken' })
  const waitedMs = async (scene) => (await formed(scene))[2]
  assert.equal(await waitedMs({ senders: [], unresolved }), 11_500)
  assert.equal(await waitedMs({ senders: [] }), 30_000)
  assert.equal(await waitedMs({ senders: [HOSTS[1]], unresolved }), 30_000)
})

test('members that listen only on 127.0.0.1 are not awaited', async () => {
  const outcome = await formed({ senders: [], boundTo: '127.0.0.1' })
  assert.deepEqual(outcome, ['broken', 'cluster-not-formed', 1000])
})
