/** `swimbench agent`: two agents form a cluster, and one leaves gracefully. The agent also passes `check`. */
import assert from 'node:assert/strict'
import { describe, test } from 'node:test'
import { cli } from '../support/cli.ts'
import { networkMissing } from '../support/network-missing.ts'
import { quietPorts } from '../support/quiet-ports.ts'
import { temporaryFolder } from '../support/temporary-folder.ts'

/** No stall of a busy machine gets an agent declared dead. */
const FREE = ['agent', '--bind', '127.0.0.1:0', '--probe-interval', '100ms', '--suspicion', '1m']

describe('swimbench agent', () => {
  test('prints joins and leaves, and leaves gracefully on Ctrl-C', async () => {
    const address = Promise.withResolvers<string>()
    const sawGoodbye = { stop: false }
    const founder = cli(FREE, {
      onOutput: ({ stdout }, kill) => {
        const [, bound] = /listening on (\S+)/.exec(stdout) ?? []
        if (bound !== undefined) address.resolve(bound)
        if (sawGoodbye.stop || !stdout.includes(' is left')) return
        sawGoodbye.stop = true
        kill('SIGINT')
      },
    })
    let isTold = false
    const joiner = await cli([...FREE, '--join', await address.promise, '--json'], {
      onOutput: ({ stdout }, kill) => {
        if (isTold || !stdout.includes('"probes"')) return
        isTold = true
        kill('SIGINT')
      },
    })
    const { code, stdout, stderr } = await founder
    assert.equal(code, 0, stderr)
    assert.match(stdout, /started a new cluster/)
    assert.match(stdout, /127\.0\.0\.1:\d+ is alive/)
    assert.match(stdout, /is left/)
    assert.match(stdout, /left the cluster/)

    assert.equal(joiner.code, 0, joiner.stderr)
    const events = joiner.stdout
      .trim()
      .split('\n')
      .map((line) => (JSON.parse(line) as { event: string }).event)
    assert.equal(events[0], 'ready')
    assert.equal(events.at(-1), 'summary')
    assert.ok(events.includes('left'))
  })

  test('exits with an error when it cannot join', async () => {
    const args = [...FREE, '--join', `127.0.0.1:${await quietPorts()}`, '--join-timeout', '500ms']
    const { code, stderr } = await cli(args)
    assert.equal(code, 1)
    assert.match(stderr, /no\s+seed\s+answered/)
  })
})

test('check passes our agent in a crash', { skip: await networkMissing() }, async () => {
  await using out = await temporaryFolder()
  // Unlike a pool, a serial check does not discard its run when a busy machine delays a member.
  const args = ['check', '--case', 'crash', '--seed', '1', '--jobs', '1', '--json']
  const { code, stdout, stderr } = await cli([...args, '--out', out.path], {
    environment: { SWIMBENCH_CPU_CHECK: 'off' },
  })
  assert.equal(code, 0, stderr + stdout)
  assert.partialDeepStrictEqual(JSON.parse(stdout).cases, [{ name: 'crash', result: 'passed' }])
})
