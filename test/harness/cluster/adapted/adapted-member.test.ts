import assert from 'node:assert/strict'
import { type TestContext, test } from 'node:test'
import { setImmediate as settle } from 'node:timers/promises'
import { AdaptedMember } from '../../../../harness/cluster/adapted/adapted-member.ts'
import { MemberAccess } from '../../../../harness/cluster/adapted/member-access.ts'
import { Watchdog } from '../../../../harness/cluster/adapted/watchdog.ts'
import { MemberDirectory } from '../../../../harness/cluster/members/member-directory.ts'
import { startHere } from '../../../../harness/cluster/members/member-process.ts'
import { maskLog, rememberSettings } from '../../../../harness/machine/credentials.ts'
import type { Adapter } from '../../../../harness/subjects/adapter.ts'

const LOGGING = {
  ready: /ready/,
  patterns: { alive: /up (?<name>\S+)/, dead: /down (?<name>\S+)/ },
}
const SELF = { address: 'a:1', name: 'ann', seeds: ['b:1'] }
const start = ([file, ...args]) => startHere({ file, args }, {})

async function driven(t: TestContext, adapter: Partial<Adapter>) {
  const directory = new MemberDirectory()
  await directory.enter({ addresses: ['b:1'], name: 'bob' })
  const events: string[] = []
  const failure = Promise.withResolvers<string>()
  const member = new AdaptedMember(adapter, new MemberAccess(SELF, start), directory, {
    event: ({ event, peer, state, payload, updates }) =>
      events.push(event === 'member' ? `${peer} ${state}` : (payload ?? updates ?? event)),
    problem: () => events.push('problem'),
    failure: failure.resolve,
  })
  t.after(() => Promise.all([member, directory].map((one) => one[Symbol.asyncDispose]())))
  const read = (...lines: string[]) => lines.map((line) => member.read(line, 0))
  return { member, directory, events, read, failure: failure.promise }
}

test('ready comes first, and a name follows its member to a new address', async (t) => {
  const { directory, events, read } = await driven(t, LOGGING)
  read('up bob', 'ready', 'ready', 'up eve')
  await directory.enter({ addresses: ['c:1'], name: 'bob' })
  read('down bob', 'up bob')
  assert.deepEqual(events, ['ready', 'b:1 alive', 'joined', 'problem', 'b:1 dead', 'c:1 alive'])
})

test('a failed poll changes nothing, and a peer that disappears is dead', async (t) => {
  const bob = [{ address: 'b', state: 'alive' }]
  const answers = [bob, undefined, bob, []]
  const last = Promise.withResolvers<void>()
  const members = async () => {
    if (answers.length === 0) last.resolve()
    return answers.shift() ?? assert.fail('busy')
  }
  const { events } = await driven(t, { poll: { intervalMs: 1, members } })
  await last.promise
  assert.deepEqual(events, ['ready', 'b:1 alive', 'joined', 'b:1 dead'])
})

test('updates are published one at a time and in order, and read from the log', async (t) => {
  const calls: (PromiseWithResolvers<void> & { payload: string })[] = []
  const { member, events, read } = await driven(t, {
    ...LOGGING,
    patterns: { ...LOGGING.patterns, update: /got (?<payload>\S+)/ },
    publish(_member, payload) {
      calls.push({ ...Promise.withResolvers<void>(), payload })
      return calls.at(-1).promise
    },
  })
  read('ready', 'got zero')
  const payloads = ['one', 'two', 'three']
  for (const payload of payloads) assert.equal(member.publish(payload), true)
  for (const [index, outcome] of ['resolve', 'reject', 'resolve'].entries()) {
    await settle()
    assert.deepEqual(
      calls.map(({ payload }) => payload),
      payloads.slice(0, index + 1),
    )
    calls[index][outcome]()
  }
  assert.deepEqual(events, ['each', 'zero', 'problem'])
})

test('a publish that has never worked is a failure, and one that hangs stops taking updates', async (t) => {
  const throwing = await driven(t, { ...LOGGING, publish: () => assert.fail('no such command') })
  throwing.member.publish('one')
  assert.match(await throwing.failure, /publish.*no such command/)
  const { member } = await driven(t, { ...LOGGING, publish: () => new Promise(() => {}) })
  assert.equal(Array.from({ length: 1001 }, () => member.publish('one')).indexOf(false), 1000)
})

test('updates are polled only under load, and each is reported once', async (t) => {
  const answers = [['one'], ['one', 'two'], ['three', 'two']]
  const [thirdPoll, last] = [Promise.withResolvers<void>(), Promise.withResolvers<void>()]
  let polls = 0
  const { member, events } = await driven(t, {
    updates: { delivery: 'latest' },
    publish: async () => {},
    poll: {
      intervalMs: 1,
      async members() {
        if (++polls === 3) thirdPoll.resolve()
        return []
      },
      async updates() {
        if (answers.length === 0) last.resolve()
        return answers.shift() ?? []
      },
    },
  })
  await thirdPoll.promise
  assert.equal(answers.length, 3)
  member.publish('own')
  await last.promise
  assert.deepEqual(events, ['latest', 'one', 'two', 'three'])
})

test('a pattern that never matches, a hanging poll and a throwing join are named', async (t) => {
  const unmatched = await driven(t, { ...LOGGING, timeoutMs: 1 })
  unmatched.read('ready', 'joined bob')
  assert.match(await unmatched.failure, /patterns\.alive/)
  const hanging = await driven(t, { timeoutMs: 1, poll: { members: () => new Promise(() => {}) } })
  assert.match(await hanging.failure, /poll\.members/)
  const throwing = await driven(t, { timeoutMs: 1, join: () => assert.fail('no quorum') })
  void throwing.member.join()
  assert.match(await throwing.failure, /join.*no quorum/)
})

test('a paused member is not blamed until it has resumed', async () => {
  const reports: string[] = []
  const watchdog = new Watchdog(1, (message) => reports.push(message))
  watchdog.watch('poll', () => 'silent')
  watchdog.pause()
  // Timers of the same duration fire in order.
  await new Promise((resolve) => setTimeout(resolve, 1))
  assert.equal(reports.length, 0)
  watchdog.resume()
  while (reports.length === 0) await settle()
  assert.match(reports[0], /silent/)
})

test('exec returns stdout, rejects on failure, and ends with the member', async () => {
  const access = new MemberAccess(SELF, start)
  assert.equal(await access.member.exec(['echo', '$HOME;']), '$HOME;')
  await assert.rejects(access.member.exec(['sh', '-c', 'exit 7']), /7/)
  const hanging = assert.rejects(access.member.exec(['sleep', '600']), /SIGKILL/)
  await access[Symbol.asyncDispose]()
  await hanging
})

function rememberArguments(args: readonly string[]): void {
  rememberSettings({ args, environment: {}, files: [], ownNames: [] })
}

test('secrets from arguments, variables and files are masked', () => {
  rememberArguments([
    '-encrypt aaaaaz= --key-file /etc/keys --url=http://me:bbbbbz@host',
    'API_TOKEN=cccccz',
    '{"password": "dddddz", "node": "node-one"}',
  ])
  assert.equal(
    maskLog('aaaaaz= bbbbbz cccccz dddddz /etc/keys node-one'),
    '*** *** *** *** /etc/keys node-one',
  )
})

test('passphrases with spaces and lists of keys are masked', () => {
  rememberArguments([
    ...['--password', 'an old horse', '--auth', '--verbose'],
    'DB_PASSWORD=my red barn',
    'GOSSIP_KEYS=aaaaaz,bbbbbz',
    'SECRET_KEY_BASE=cccccz',
    '{"passphrase": "a tin roof"}',
  ])
  assert.equal(
    maskLog('an old horse|my red barn|bbbbbz|aaaaaz|cccccz|a tin roof|--verbose'),
    '***|***|***|***|***|***|--verbose',
  )
})
