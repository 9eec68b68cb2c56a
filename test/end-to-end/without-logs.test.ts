/** Programs whose joins or deaths cannot be read. The member declares a peer dead after 2 s of silence. */
import assert from 'node:assert/strict'
import { writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { after, describe, test } from 'node:test'
import { fileURLToPath } from 'node:url'
import { run } from '../../harness/library/api.ts'
import { findProgram } from '../../harness/machine/command.ts'
import { emptyCache } from '../support/empty-cache.ts'
import { emptyCharts, untunedHeap, useMocks } from '../support/mocks.ts'
import { networkMissing } from '../support/network-missing.ts'
import { temporaryFolder } from '../support/temporary-folder.ts'

useMocks(emptyCharts, untunedHeap)
const cache = await emptyCache()
after(() => cache[Symbol.asyncDispose]())

const skip = (await networkMissing()) || (findProgram('python3') === undefined && 'needs python3')
const MEMBER = fileURLToPath(new URL('../fixtures/adapters/plain-member.py', import.meta.url))
const LATE = fileURLToPath(new URL('../fixtures/adapters/late-member.py', import.meta.url))

async function measured(implementation, options = {}) {
  await using out = await temporaryFolder()
  const short = { nodes: 3, duration: '1s', warmup: '0s', bareRtt: false, out: out.path }
  return await run({ implementation, ...short, ...options })
}

function claimsMembership({ decision }): boolean {
  return /no false|no healthy|detect/i.test(decision.sentence)
}

function adapterWith(patterns: object) {
  return { name: 'mine', command: ({ address, peers }) => [MEMBER, address, ...peers], patterns }
}

describe('a program without events', { skip, concurrency: true }, () => {
  test('is measured on its fixed port, and nothing is claimed about membership', async () => {
    const record = await measured(`${MEMBER} {host}:7946 {seed}`)
    assert.deepEqual(
      record.perAgent.map(({ agent }) => agent).sort(),
      [1, 2, 3].map((host) => `10.77.0.${host}:7946`),
    )
    assert.ok(record.memory.rssBytesPerAgent > 0)
    assert.deepEqual(record.implementation.unreported, ['joins', 'deaths'])
    assert.deepEqual(
      [record.outcome, record.convergenceS, record.falsePositives.deaths, claimsMembership(record)],
      ['complete', null, null, false],
    )
  })

  test('has a detection time if only its deaths are read', async () => {
    const adapter = adapterWith({ dead: /Member (?<address>\S+) is now DEAD/ })
    const record = await measured(adapter, { scenario: 'crash', crashes: 1, warmup: '2s' })
    const [{ detectedBy, survivors }] = record.detection
    assert.deepEqual([detectedBy, record.implementation.unreported], [survivors, ['joins']])
    assert.match(record.implementation.timedLines.dead, /^Member [\d.:]+ is now DEAD$/)
    assert.notEqual(record.falsePositives.deaths, null)
    assert.deepEqual([record.convergenceS, record.sizes], [null, null])
    assert.ok(record.warnings.some(({ code }) => code === 'joins-unreported'))
  })

  test('has no count of false deaths while its only pattern has never matched', async () => {
    const record = await measured(adapterWith({ dead: /(?<address>\S+) has died/ }), { nodes: 2 })
    assert.deepEqual([record.falsePositives.deaths, claimsMembership(record)], [null, false])
  })

  test('is told apart from one whose first event comes after a short run would end', async () => {
    const record = await measured(`${LATE} {address} {seed}`, { nodes: 2 })
    assert.deepEqual(
      [record.implementation.unreported, record.falsePositives.deaths],
      [undefined, 0],
    )
  })

  test('moves to an address in its command only if that is its seed', async () => {
    const addressesWith = async (command) => {
      const { perAgent } = await measured(command, { nodes: 2 })
      return perAgent.map(({ agent }) => agent).sort()
    }
    // The short form of the address hides it from us, like a peer that is built into the program.
    const commands = [
      `${MEMBER} 127.0.0.1:{port} 127.0.0.1:7000`,
      `env NODE_STATS=127.0.0.1:8125 ${MEMBER} 127.0.0.1:{port} 127.1:9000`,
    ]
    assert.deepEqual(await Promise.all(commands.map(addressesWith)), [
      ['127.0.0.1:7000', '127.0.0.1:7001'],
      ['127.0.0.1:9000', '127.0.0.1:9001'],
    ])
  })

  const CALL_SEED = `python3 -c "import socket; socket.socket().connect_ex((\\"localhost\\", 1))"`
  const REFUSALS = {
    'no seed if it refuses to be its own': ['test "$1" != "$2" || exit', /without a seed: /],
    'no seed if it waits for itself': [
      `test "$1" != "$2" || { ${CALL_SEED}; sleep 600; }`,
      /without a seed: /,
    ],
    'a peer if it needs one': [
      'test -n "$2" -a "$1" != "$2" || exit',
      /second member as its seed: /,
    ],
  }
  for (const [name, [refusal, outcome]] of Object.entries(REFUSALS)) {
    test(`gets its variables, and ${name}`, async () => {
      await using folder = await temporaryFolder()
      const script = join(folder.path, 'start')
      writeFileSync(script, `test $LOG = info || exit\n${refusal}\nexec ${MEMBER} "$@"`)
      const record = await measured(`LOG=info sh ${script} {address} {seed}`, { nodes: 2 })
      assert.deepEqual([record.outcome, record.perAgent.length], ['complete', 2])
      assert.match(record.warnings.find(({ code }) => code === 'seed-changed').message, outcome)
    })
  }

  test('is refused where its deaths are needed', async () => {
    const refusal = { exitCode: 2, suggestion: /patterns\.dead/ }
    await assert.rejects(measured(adapterWith({}), { scenario: 'crash' }), refusal)
  })
})
