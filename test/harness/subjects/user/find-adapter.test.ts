import assert from 'node:assert/strict'
import { readFile, writeFile } from 'node:fs/promises'
import { join } from 'node:path'
import { test } from 'node:test'
import { peerIn } from '../../../../harness/subjects/log-patterns.ts'
import { findImplementation, implementationNamed } from '../../../../harness/subjects/registry.ts'
import { registerAdapter } from '../../../../harness/subjects/user/find-adapter.ts'
import { withGuardedCallbacks } from '../../../../harness/subjects/user/guard-callbacks.ts'
import { temporaryFolder } from '../../../support/temporary-folder.ts'

const patterns = { alive: /up (?<address>\S+)/, dead: /down (?<address>\S+)/ }
const VALID = { name: 'mine', command: () => ['mine'], ready: /ready/, patterns }
const open = (asked: string) => findImplementation(asked).open('lan', () => {})

async function openWith(changes: object) {
  using registered = registerAdapter({ ...VALID, ...changes })
  return await open(registered.key)
}

test("the manual's example loads, and reads Consul's log", async () => {
  await using folder = await temporaryFolder()
  const [, example] = /```ts\n(.*?)```/s.exec(await readFile('docs/reference/adapters.md', 'utf8'))
  await writeFile(join(folder.path, 'mine.ts'), example)
  const { adapted } = await open(join(folder.path, 'mine.ts'))
  const line = '[INFO]  agent.client.serf.lan: serf: EventMemberFailed: web-1 10.77.0.3'
  assert.deepEqual(peerIn(line, adapted.adapter.patterns), {
    state: 'dead',
    name: 'web-1',
    address: '10.77.0.3',
    id: undefined,
  })
})

test('files of every module format load, and get the text after @', async () => {
  await using folder = await temporaryFolder()
  const adapter =
    "{ name: 'mine',\r\n prepare: ({ at }) => ({ program: [], version: at }), command: () => ['x'] }"
  for (const name of ['a.ts', 'with space.js', 'c.mjs', 'd.cjs']) {
    const path = join(folder.path, name)
    await writeFile(
      path,
      `\uFEFF${name === 'd.cjs' ? 'module.exports =' : 'export default'} ${adapter}`,
    )
    assert.equal((await open(`${path}@v2`)).version, 'v2')
  }
})

test('a missing path is an error, but a branch may be named like a file', () => {
  assert.throws(() => implementationNamed('./missing.ts'), { exitCode: 2 })
  assert.equal(implementationNamed('upgrade/node.js'), undefined)
})

test('mistakes are refused with the name of the field', async () => {
  const mistakes: [object, RegExp][] = [
    [{ command: undefined, comand: VALID.command }, /comand.*command/],
    [{ ready: /ready/g }, /ready: .* g /],
    [{ ready: 'ready' }, /ready: /],
    [{ ready: new RegExp(['\\x1b', '\\[32mready'].join('')) }, /ready: .*colour/],
    [{ port: 7946, network: 'loopback' }, /same port/],
    [{ patterns: { ...patterns, dead: /down (\S+)/ } }, /patterns\.dead: .*<address>/],
    [{ patterns: { ...patterns, dead: /(?<adress>\S+)/ } }, /adress.*address/],
    [{ leave: 'SIGTREM' }, /leave: .*SIGTERM/],
    [{ settings: ['probeInterval'] }, /probeIntervalMs/],
    [{ command: () => 'mine --bind' }, /command .*array/],
    [{ command: ({ adress }) => ['mine', adress] }, /command .*undefined/],
    [{ command: ({ adress }) => ['mine', `--bind=${adress}`] }, /command .*undefined/],
    [{ command: ({ port }) => ['mine', port] }, /index 1: .*String\(\)/],
    [{ command: ({ seeds }) => ['mine', seeds] }, /index 1: .*spread/],
    [{ command: async () => ['mine'] }, /command .*async/],
    [{ environment: () => assert.fail('boom') }, /environment .*boom/],
    [{ files: () => ({ '../outside': '' }) }, /files /],
    [{ prepare: async () => assert.fail('boom') }, /prepare .*boom/],
  ]
  for (const [changes, message] of mistakes)
    await assert.rejects(openWith(changes), { exitCode: 2, message })
})

test('callbacks that never return are interrupted', async (t) => {
  // With an empty event loop, prepare would fail at once instead of at its deadline.
  const busy = setInterval(() => {}, 1000)
  t.after(() => clearInterval(busy))
  const hanging = {
    name: 'mine',
    prepare: () => new Promise<never>(() => {}),
    command() {
      for (;;);
    },
  }
  const guarded = withGuardedCallbacks(hanging, 'adapter', { callMs: 10, prepareMs: 10 })
  assert.throws(guarded.command, /command .*0\.01 s/)
  await assert.rejects(guarded.prepare({ at: undefined, note() {} }), /prepare .*0\.01 s/)
})

test('only adapters that need this machine are kept from remote hosts', async () => {
  assert.equal((await openWith({})).localOnly, undefined)
  assert.equal((await openWith({ join: async () => {} })).localOnly, 'join')
  assert.ok((await openWith({ environment: ({ dataDir }) => ({ HOME: dataDir }) })).localOnly)
})

test("a packet that breaks the adapter's decoder is unreadable", async () => {
  for (const datagram of [
    () => assert.fail('boom'),
    () => undefined,
    () => ({ messages: [null] }),
  ]) {
    const { decoder } = await openWith({ decoder: () => ({ datagram }) })
    const { messages, problem } = decoder().datagram(new Uint8Array(1), '', '')
    assert.deepEqual([messages, typeof problem], [[], 'string'])
  }
})
