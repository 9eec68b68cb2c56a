import assert from 'node:assert/strict'
import { mkdirSync, writeFileSync } from 'node:fs'
import { dirname, join, relative } from 'node:path'
import { describe, test } from 'node:test'
import { configFrom } from '../../../agent/protocol/presets.ts'
import { commandLine } from '../../../harness/subjects/command-line.ts'
import { joinCommands } from '../../../harness/subjects/typed-commands.ts'
import { temporaryFolder } from '../../support/temporary-folder.ts'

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
    const argumentsOf = async (words, firstSeed, join = []) => {
      const program = await commandLine(`./mine {port} ${words}`).open('lan', () => {})
      return program.start({ ...MEMBER, join, firstSeed }).args.join(' ')
    }

    test('leaves out the option with its seed, for the first member only', async () => {
      const forms = ['-j {seed}', '-i {seedHost} {seedPort}', '-j {seedHost}:{seedPort}']
      for (const form of [...forms, '--peers={seed}', '-j udp://{seed}']) {
        assert.equal(await argumentsOf(`-v ${form} -x`, 'none'), '9000 -v -x')
        assert.match(await argumentsOf(form, 'none', MEMBER.join), /10\.77\.0\.1/)
      }
      assert.equal(await argumentsOf('-j {seeds}', 'itself'), '9000 -j 10.77.0.3:9000')
      assert.equal(await argumentsOf('-Dargs="{port} {seed}"', 'none'), '9000 -Dargs=9000')
    })

    test('can keep a switch before its seed, which then takes no other argument', async () => {
      assert.equal(await argumentsOf('--in-memory {seed}', 'empty'), '9000 --in-memory')
      assert.equal(await argumentsOf('-g {seed} -x', 'empty'), '9000 -g  -x')
    })
  })

  test('may be one of several, of which the last is repeated and restarts the first member', async () => {
    const commands = ['./mine init {port}', './mine second {port}', './mine join {port} {seed}']
    const program = await commandLine(joinCommands(commands)).open('lan', () => {})
    const verbOf = (index, join = MEMBER.join) =>
      program.start({ ...MEMBER, join, home: { index, dataDir: '' } }).args[0]
    assert.deepEqual(
      [verbOf(0, []), verbOf(1), verbOf(2), verbOf(3), verbOf(0)],
      ['init', 'second', 'join', 'join', 'join'],
    )
    const literal = await commandLine(joinCommands(['./a 1', './a 2'])).open('lan', () => {})
    const third = { ...MEMBER, home: { index: 2, dataDir: '' } }
    assert.throws(() => literal.start(third), { exitCode: 2 })
  })

  test('is called after the program that its launcher starts', async () => {
    const namesOf = async (text) => {
      const { name, formerName } = await commandLine(text).open('lan', () => {})
      return [name, formerName]
    }
    assert.deepEqual(await namesOf('A=b npx -y tsx member.ts {port}'), ['member.ts', 'npx'])
    assert.deepEqual(await namesOf('mvn exec:java -Dexec.mainClass=a.b.Main {port}'), [
      'Main',
      'mvn',
    ])
    assert.deepEqual(await namesOf('./target/release/node join {port}'), ['node', 'join'])
    assert.deepEqual(await namesOf('./mine {port}'), ['mine', undefined])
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

  test('may be told its seeds by their ports', async () => {
    const seeds = ['127.0.0.1:7001', '127.0.0.1:7002']
    const words = await started('./mine {port} -j {seedPorts}', seeds)
    assert.deepEqual(words, ['./mine', '9000', '-j', '7001', '-j', '7002'])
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

  test('identifies its program file', async () => {
    const { files } = await commandLine('env test/architecture.test.ts').open('lan', () => {})
    assert.deepEqual(files, ['test/architecture.test.ts'])
  })

  test('has the checkout of its code, and not that of its interpreter or settings', async () => {
    await using root = await temporaryFolder()
    const executables = ['env/bin/python', 'env/bin/node', 'env/bin/pypy', 'other/ringd', 'own/a']
    for (const name of [...executables, 'own/m.py', 'own/m.ts', 'own/s.json', 'other/m.jar']) {
      const path = join(root.path, name)
      mkdirSync(dirname(path), { recursive: true })
      writeFileSync(path, '', { mode: executables.includes(name) ? 0o755 : 0o644 })
    }
    for (const [command, expected] of [
      ['python3 m.py', 'own'],
      ['../env/bin/python m.py', 'own'],
      ['../env/bin/python -m ring', 'own'],
      ['../env/bin/node .', 'own'],
      ['../env/bin/pypy m.py', 'own'],
      ['npx tsx m.ts', 'own'],
      ['go run .', 'own'],
      ['java -cp ../other/m.jar:out Main', 'own'],
      ['taskset -c 0 ./a', 'own'],
      ["sh -c 'cat | python3 m.py'", 'own'],
      ['java -jar ../other/m.jar', 'other'],
      ['../other/ringd --config ./s.json', 'other'],
      ['serf agent -config-file ./s.json', undefined],
      ["A=b sh -c 'serf agent'", undefined],
    ]) {
      const { checkout } = await commandLine(command, join(root.path, 'own')).open('lan', () => {})
      assert.equal(checkout && relative(root.path, checkout), expected, command)
    }
  })

  test('is refused for an unknown placeholder', () => {
    assert.throws(() => commandLine('./mine {address} {seeds} {mood}'), /unknown \{mood\}/)
  })

  test('is refused if its program is in the working directory but not on the PATH', () => {
    assert.throws(() => commandLine('README.md {address} {seeds}'), /README\.md is not on the PATH/)
  })
})
