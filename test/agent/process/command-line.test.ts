/** Tests the parsing of an agent's command line, and its error messages. */
import assert from 'node:assert/strict'
import { writeFile } from 'node:fs/promises'
import { join } from 'node:path'
import { describe, test } from 'node:test'
import { parseCommandLine } from '../../../agent/process/command-line.ts'
import { configFrom, PRESETS } from '../../../agent/protocol/presets.ts'
import { temporaryFolder } from '../../support/temporary-folder.ts'

/** An environment that explicitly allows running without a key. */
const OPEN = { SWIMBENCH_WITHOUT_KEY: '1' }

function problemOf(...args: string[]): string {
  const parsed = parseCommandLine(args)
  return parsed.ok ? 'accepted' : parsed.problem
}

describe('the command line', () => {
  test('needs only a bind address', () => {
    assert.deepEqual(parseCommandLine(['--bind', '127.0.0.1:0']), {
      ok: true,
      options: {
        agents: [{ host: '127.0.0.1', port: 0, advertise: undefined }],
        seeds: [],
        cluster: 'swimbench',
        secret: undefined,
        config: PRESETS.default,
        metadata: undefined,
        seed: undefined,
        transport: 'auto',
        isRealtime: false,
        isCold: false,
        reportMs: 5000,
        isTelemetryOn: true,
        isOneThread: false,
      },
      isStdinIgnored: false,
    })
  })

  test('accepts all options together', () => {
    const config = configFrom('lan', { probeIntervalMs: 250 })
    const parsed = parseCommandLine(
      [
        ...['--bind', '[::]:9000', '--advertise', '[2001:DB8::1]:9000'],
        ...['--join', '10.0.0.1:9000', '--join', '10.0.0.2:9000'],
        ...['--cluster', 'blue', '--seed', '9007199254740991', '--metadata', 'role=cache'],
        ...['--transport', 'ffi', '--realtime', '--report-ms', '250'],
        ...['--config', JSON.stringify(config), '--no-spans', '--ignore-stdin'],
      ],
      { ...OPEN, SWIMBENCH_COLD: '1' },
    )
    assert.deepEqual(parsed, {
      ok: true,
      options: {
        agents: [{ host: '::', port: 9000, advertise: '[2001:db8::1]:9000' }],
        seeds: ['10.0.0.1:9000', '10.0.0.2:9000'],
        cluster: 'blue',
        secret: undefined,
        config,
        metadata: 'role=cache',
        seed: Number.MAX_SAFE_INTEGER,
        transport: 'ffi',
        isRealtime: true,
        isCold: true,
        reportMs: 250,
        isTelemetryOn: false,
        isOneThread: false,
      },
      isStdinIgnored: true,
    })
  })

  test('reads the key from its file', async () => {
    await using folder = await temporaryFolder()
    const file = join(folder.path, 'cluster.key')
    const bind = ['--bind', '10.0.0.1:9000', '--key-file', file]
    assert.match(problemOf(...bind), /cluster\.key cannot be read \(ENOENT\)/)
    await writeFile(file, 'too short\n')
    assert.match(problemOf(...bind), /has 9 characters, but a key needs 16 to/)
    await writeFile(file, 'long enough for a key\n')
    const parsed = parseCommandLine(bind)
    assert.equal(parsed.ok && parsed.options.secret, 'long enough for a key')
  })

  test('without a key allows only loopback, unless that is overridden', () => {
    for (const host of ['127.0.0.1', '127.9.9.9', '[::1]']) {
      assert.equal(problemOf('--bind', `${host}:0`), 'accepted')
    }
    for (const bind of [
      ['--bind', '10.0.0.1:9000'],
      ['--bind', '[fe80::1]:9000'],
      ['--bind', '0.0.0.0:9000', '--advertise', '127.0.0.1:9000'],
      ['--bind', '127.0.0.1:0', '--bind', '10.0.0.1:0'],
    ]) {
      assert.match(problemOf(...bind), /reached from other machines.* add --key-file FILE/)
      assert.ok(parseCommandLine(bind, OPEN).ok)
    }
  })

  test('explains each kind of invalid argument', () => {
    const bind = ['--bind', '127.0.0.1:0']
    const config = (changes: object) => [
      ...['--config', JSON.stringify({ ...PRESETS.default, ...changes })],
    ]
    const { nack: _, ...incomplete } = PRESETS.default
    const cases: [string[], RegExp][] = [
      [[], /--bind HOST:PORT/],
      [['--bind', 'localhost:9000'], /localhost:9000 is not a valid address/],
      [['--bind', '127.0.0.1'], /is not a valid address/],
      [['--bind', '0.0.0.0:9000'], /add --advertise/],
      [[...bind, ...bind, '--advertise', '127.0.0.1:1'], /single --bind/],
      [[...bind, '--join', '127.0.0.1:0'], /needs a port/],
      [[...bind, '--seed', '-1'], /--seed|argument/],
      [[...bind, '--seed', '1.5'], /--seed 1.5/],
      [[...bind, '--metadata', 'x'.repeat(513)], /at most 512/],
      [[...bind, '--config', '{'], /not valid JSON/],
      [[...bind, '--config', JSON.stringify(incomplete)], /needs nack, a boolean/],
      [[...bind, ...config({ nacks: true })], /unknown settings: nacks/],
      [[...bind, ...config({ probeIntervalMs: '1s' })], /needs probeIntervalMs, a number/],
      [[...bind, ...config({ probeTimeoutMs: 1000 })], /--config: .*probeTimeoutMs/],
      [[...bind, '--transport', 'quic'], /quic is not one of auto, ffi, dgram/],
      [[...bind, '--realtime', '--transport', 'dgram'], /--realtime.*dgram/],
      [[...bind, '--realtime', '--one-thread'], /--realtime.*--one-thread/],
      [[...bind, '--report-ms', '99'], /99 is not between 100 and 60000/],
      [[...bind, '--report-ms', 'often'], /often is not between/],
      [[...bind, '--verbose'], /--verbose/],
      [[...bind, 'word'], /word/],
    ]
    for (const [args, expected] of cases) assert.match(problemOf(...args), expected)
  })
})

test('a key is the same in UTF-8 and UTF-16', async () => {
  await using folder = await temporaryFolder()
  const path = join(folder.path, 'key')
  const secret = '0123456789abcdef'
  const text = `\ufeff${secret}\r\n`
  for (const saved of [text, Buffer.from(text, 'utf16le'), Buffer.from(text, 'utf16le').swap16()]) {
    await writeFile(path, saved)
    const parsed = parseCommandLine(['--bind', '127.0.0.1:0', '--key-file', path])
    assert.equal(parsed.ok && parsed.options.secret, secret)
  }
})
