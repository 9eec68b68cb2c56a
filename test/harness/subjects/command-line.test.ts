import assert from 'node:assert/strict'
import { describe, test } from 'node:test'
import { configFrom } from '../../../agent/index.ts'
import { commandLine } from '../../../harness/subjects/command-line.ts'
import { repeatIfMisjudged } from '../../../harness/subjects/observed-command.ts'
import { emptyCache } from '../../support/empty-cache.ts'

const MEMBER = {
  addresses: ['10.77.0.3:9000'],
  join: ['10.77.0.1:9000', '10.77.0.2:9000'],
  clusterName: 'test',
  seed: 1,
  protocol: configFrom('default', { probeIntervalMs: 250 }),
  spans: false,
  transport: 'auto',
} as const

/** The command line of a member that joins through `join`. */
async function started(text: string, join: readonly string[] = MEMBER.join): Promise<string[]> {
  const program = await commandLine(text).open('lan', () => {})
  const { file, args } = program.start({ ...MEMBER, join })
  return [file, ...args]
}

describe('a command that starts members', () => {
  test('may begin with variables', async () => {
    const command = `LOG='a b' PORT={port} ./mine x=1 {seed}`
    const words = ['env', 'LOG=a b', 'PORT=9000', './mine', 'x=1', '10.77.0.1:9000']
    assert.deepEqual([await started(command), await started(`env ${command}`)], [words, words])
    assert.equal(commandLine(command).name, 'mine')
  })

  describe('whose first member refuses its seed', () => {
    /** The seed of each attempt, until one is `accepted`. The search is then kept, as for a cluster that has started. */
    async function attemptsOf(seed, kind, accepted?) {
      const { observed } = await commandLine(`./mine {port} -j ${seed}`).open('lan', () => {})
      const { seeds } = observed
      observed.noteRefusal({ kind, exit: 'where nothing can start again' })
      const attempts = []
      await repeatIfMisjudged({ observed }, async (misjudged) => {
        attempts.push(seeds.changed ?? 'typed')
        if (attempts.at(-1) === accepted) await seeds.keep()
        else observed.noteRefusal({ kind })
        misjudged.throwIfAborted()
      })
      return attempts.join(' ')
    }

    test('tries the other seeds, and then the typed one again', async () => {
      await using _cache = await emptyCache()
      assert.equal(await attemptsOf('{seed}', 'exited'), 'typed none peer typed')
      assert.equal(await attemptsOf('{seeds}', 'exited'), 'typed itself peer typed')
      assert.equal(await attemptsOf('{seed}', 'waited'), 'typed none typed')
      assert.equal(await attemptsOf('{peers}', 'exited'), 'typed')
    })

    test('begins with the seed that worked before, until that fails', async () => {
      await using _cache = await emptyCache()
      assert.equal(await attemptsOf('{seed}', 'exited', 'peer'), 'typed none peer')
      assert.equal(await attemptsOf('{seed}', 'exited', 'peer'), 'peer')
      assert.equal(await attemptsOf('{seed} -v', 'exited', 'typed'), 'typed')
      assert.equal(await attemptsOf('{seed}', 'exited', 'typed'), 'peer typed')
      assert.equal(await attemptsOf('{seed}', 'exited', 'typed'), 'typed')
    })

    test('leaves out the option with its seed, for the first member only', async () => {
      const argumentsOf = async (words, changed, join = []) => {
        const program = await commandLine(`./mine {port} ${words}`).open('lan', () => {})
        program.observed.seeds.changed = changed
        return program.start({ ...MEMBER, join }).args.join(' ')
      }
      const forms = ['-j {seed}', '-i {seedHost} {seedPort}', '-j {seedHost}:{seedPort}']
      for (const form of [...forms, '--peers={seed}', '-j udp://{seed}']) {
        assert.equal(await argumentsOf(`-v ${form} -x`, 'none'), '9000 -v -x')
        assert.match(await argumentsOf(form, 'none', MEMBER.join), /10\.77\.0\.1/)
      }
      assert.equal(await argumentsOf('-j {seeds}', 'itself'), '9000 -j 10.77.0.3:9000')
    })
  })

  test('is split into words as in a shell, but never run by one', async () => {
    const words = await started(`./mine 'two words' --a="b c" $HOME;ls {address} {seeds}`)
    assert.deepEqual(words.slice(0, 5), [
      './mine',
      'two words',
      '--a=b c',
      '$HOME;ls',
      '10.77.0.3:9000',
    ])
  })

  test('runs on loopback if it is told no host, and has fixed ports if it is told no port', async () => {
    const words = await started('./mine {port} -j {seedPorts}', [
      '127.0.0.1:7001',
      '127.0.0.1:7002',
    ])
    assert.deepEqual(words, ['./mine', '9000', '-j', '7001', '-j', '7002'])
    const placements = ['{port} {seeds}', '{port} {peerPorts}', '{port}', '{index}'].map(
      async (text) => {
        const { network, ports, takesPeers } = await commandLine(`./mine ${text}`).open(
          'lan',
          () => {},
        )
        return [network, ports?.(2), takesPeers]
      },
    )
    assert.deepEqual(await Promise.all(placements), [
      [undefined, undefined, false],
      ['loopback', undefined, true],
      ['loopback', undefined, false],
      ['loopback', 9002, false],
    ])
  })

  test('repeats an option for each seed, and omits it for the first member', async () => {
    const text = './mine --bind {address} --join {seeds}'
    const bound = ['./mine', '--bind', '10.77.0.3:9000']
    const [one, other] = MEMBER.join
    assert.deepEqual(await started(text), [...bound, '--join', one, '--join', other])
    assert.deepEqual(await started(text, []), bound)
  })

  test('gets exactly one seed for {seed}, and the first member gets itself', async () => {
    const text = 'mine {port} -j {seed} {seedHost}/{seedPort}'
    assert.deepEqual((await started(text)).slice(2), ['-j', '10.77.0.1:9000', '10.77.0.1/9000'])
    assert.deepEqual((await started(text, [])).slice(2), ['-j', '10.77.0.3:9000', '10.77.0.3/9000'])
  })

  test('has placeholders for host, port and settings', async () => {
    const words = await started(
      'mine -h {host} -p {port} --join={seeds} --every={probeIntervalMs}ms',
    )
    const joins = MEMBER.join.map((seed) => `--join=${seed}`)
    assert.deepEqual(words, ['mine', '-h', '10.77.0.3', '-p', '9000', ...joins, '--every=250ms'])
  })

  test('supports exactly the settings that it has placeholders for', () => {
    assert.deepEqual(commandLine('mine {address} {seeds} {probeIntervalMs}').knobs, [
      'probeIntervalMs',
    ])
  })

  test('identifies its program file, and the checkout that contains it', async () => {
    const open = async (text: string) =>
      commandLine(`${text} {address} {seeds}`).open('lan', () => {})
    const { files, checkout } = await open('env test/architecture.test.ts')
    assert.deepEqual([files, checkout], [['test/architecture.test.ts'], 'test'])
    assert.equal((await open('mine')).checkout, undefined)
  })

  test('is refused without a placeholder for the address or the seeds', () => {
    assert.throws(() => commandLine('./mine --join {seeds}'), /is missing \{address\}/)
    assert.throws(() => commandLine('./mine {address}'), /is missing \{seeds\}/)
    assert.throws(() => commandLine('./mine {address} {seeds} {mood}'), /unknown \{mood\}/)
  })

  test('is refused if its program is in the working directory but not on the PATH', () => {
    assert.throws(() => commandLine('README.md {address} {seeds}'), /README\.md is not on the PATH/)
  })
})
