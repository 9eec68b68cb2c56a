/** Each cluster of our agents has its own key, which appears in neither their arguments nor their environment. */
import assert from 'node:assert/strict'
import { existsSync, readFileSync, statSync } from 'node:fs'
import { platform } from 'node:os'
import { dirname } from 'node:path'
import { test } from 'node:test'
import { configFrom } from '../../../../agent/protocol/presets.ts'
import { createAgent } from '../../../../agent/runtime/create-agent.ts'
import { makeKeyFile } from '../../../../harness/cluster/processes/key-file.ts'
import { ProcessCluster } from '../../../../harness/cluster/processes/process-cluster.ts'
import { ownAgent } from '../../../../harness/subjects/own-agent.ts'
import { untunedAgents, useMocks } from '../../../support/mocks.ts'

useMocks(untunedAgents)

const NOBODY = { line() {}, event() {}, ended() {} }
const PATIENCE_MS = 120_000

test('a key file is new, only for this user, and gone afterwards', async () => {
  const [one, other] = [await makeKeyFile(), await makeKeyFile()]
  const [key, otherKey] = [one, other].map(({ path }) => readFileSync(path, 'utf8'))
  assert.notEqual(key, otherKey)
  assert.equal(Buffer.from(key ?? '', 'base64').length, 32)
  assert.equal(statSync(dirname(one.path)).mode & 0o777, 0o700)
  for (const file of [one, other]) {
    await file[Symbol.asyncDispose]()
    assert.equal(existsSync(file.path), false)
  }
})

test('an agent with the key joins a cluster, one without does not, and ps shows no key', async () => {
  await using key = await makeKeyFile()
  const secret = readFileSync(key.path, 'utf8')
  const { signal } = new AbortController()
  const protocol = configFrom('default', {
    probeIntervalMs: 100,
    leaveMs: 100,
    joinTimeoutMs: PATIENCE_MS,
  })
  await using cluster = await ProcessCluster.start(
    {
      program: ownAgent(),
      keyFile: key.path,
      nodes: 2,
      agentsPerProcess: 1,
      basePort: 0,
      protocol,
      seed: 1,
      spans: false,
      transport: 'auto',
      environment: {},
      signal,
    },
    NOBODY,
  )
  const [seed = ''] = cluster.addresses
  if (platform() === 'linux') {
    for (const pid of cluster.pids) {
      for (const file of ['cmdline', 'environ']) {
        assert.equal(readFileSync(`/proc/${pid}/${file}`, 'utf8').includes(secret.trim()), false)
      }
    }
  }
  const join = { bind: '127.0.0.1:0', join: [seed], config: protocol }
  const failed = Promise.withResolvers<string>()
  const stranger = await createAgent({
    ...join,
    config: { ...protocol, joinTimeoutMs: 1500 },
    onEvent: (event) => {
      if (event.event === 'error') failed.resolve(event.code)
    },
  })
  assert.equal(await failed.promise, 'join-failed')
  assert.equal(cluster.views.of(seed, stranger.address), undefined)
  const member = await createAgent({ ...join, key: secret })
  const isSeen = () => cluster.views.of(seed, member.address)?.state === 'alive'
  assert.equal(await cluster.until(isSeen, PATIENCE_MS, signal), true)
  await member.close()
})
