/** Plants secrets in every argument and option that takes a command, and searches all output and files for them. */
import assert from 'node:assert/strict'
import { globSync, mkdirSync, readFileSync, statSync } from 'node:fs'
import { join } from 'node:path'
import { describe, test } from 'node:test'
import { fileURLToPath } from 'node:url'
import { gunzipSync, gzipSync } from 'node:zlib'
import { cli } from '../support/cli.ts'
import { loadCommands } from '../support/command-surface.ts'
import { networkMissing } from '../support/network-missing.ts'
import { temporaryFolder } from '../support/temporary-folder.ts'
import { TinyRepository } from '../support/tiny-repository.ts'

const PROGRAM = fileURLToPath(new URL('../fixtures/adapters/echoing-member.mjs', import.meta.url))
/** Every secret contains this. It has only letters and digits, so it would survive in a file name. */
const MARK = 'zq7leak'
const SECRETS = `--token ${MARK}1 --auth=${MARK}2 https://me:${MARK}3@collector.invalid/`
const program = (mode: string, rest = '') => `node '${PROGRAM}' ${mode} ${SECRETS} ${rest}`.trim()

const SHORT = ['--nodes', '2', '--duration', '300ms']
const BLOCKS = [...SHORT, '--warmup', '0', '--serial', '--no-bare-rtt', '--no-explain']
const EXPORTS = ['--html', 'a.html', '--markdown', 'a.md']
const member = program('member', '{address} {peers}')

type Usage = {
  /** Flags that make the command quick, and have it write every kind of file. */
  readonly flags?: readonly string[]
  /** Its arguments, given the planted command if there is one. */
  readonly args?: (planted: string | undefined) => readonly string[]
  /** It would take minutes, so it is interrupted once it has printed this. */
  readonly stopAt?: RegExp
}

/** A command that is not listed gets only the planted argument or option. */
const USAGES: Readonly<Record<string, Usage>> = {
  run: { flags: [...SHORT, '--warmup', '0', '--no-bare-rtt'] },
  compare: {
    flags: [...BLOCKS, '--blocks', '1', ...EXPORTS],
    args: (planted) => (planted ? [planted, `${planted} -v`] : ['main~1', 'main']),
  },
  bisect: { flags: BLOCKS, args: () => ['main~1', 'main'], stopAt: /Bisecting/ },
  check: { flags: ['--case', 'crash', '--junit', 'a.xml'], stopAt: /Running/ },
  field: { flags: ['--publish', 'published'], stopAt: /to go/ },
  doctor: {},
  cluster: { flags: ['--nodes', '2', '--base-port', '0'] },
  'trace-syscalls': { flags: [...SHORT, '--no-control', '--tool', 'strace'] },
  flamegraph: { flags: [...SHORT, '--no-control', '--frequency', '99'] },
  'perf-stat': { flags: [...SHORT, '--no-control'] },
  clinic: { flags: SHORT, args: (planted = '') => ['doctor', planted] },
}

/** The arguments that plant secrets in each option. An option that is not listed gets a member's command. */
function optionWords(name: string, fails: boolean): string[] {
  const mode = fails ? 'fail' : 'succeed'
  if (name === 'build') return ['--build', program(mode), '--start', member]
  if (name === 'launcher') return ['--launcher', program(mode, '{host}'), '--hosts', '127.0.0.1']
  const planted = fails ? program(mode, '{address} {peers}') : member
  return name === 'sweep' ? ['--sweep', `start=${planted}`] : [`--${name}`, planted]
}

/** Returns the text itself, and any content decoded from its gzip, base64 or hexadecimal escapes. */
function decodings(bytes: Buffer, depth = 3): string[] {
  const text = bytes.toString('latin1')
  if (depth === 0) return [text]
  const inner = [...text.matchAll(/[\w+/-]{24,}/g)].map(([one]) => Buffer.from(one, 'base64'))
  if (text.startsWith('\x1f\x8b\x08')) inner.push(gunzipSync(bytes))
  const unescaped = text.replaceAll(/(?:\\x|\\u00|%)([\da-f]{2})/gi, (_, hex: string) =>
    String.fromCharCode(Number.parseInt(hex, 16)),
  )
  return [unescaped, ...inner.flatMap((one) => decodings(one, depth - 1))]
}

function leaksIn(name: string, bytes: Buffer): string[] {
  const around = new RegExp(`.{0,80}${MARK}.{0,20}`)
  const found = [name, ...decodings(bytes)].flatMap((text) => (text.includes(MARK) ? text : []))
  return found.map(
    (text) => `${name}: ${around.exec(text.slice(Math.max(0, text.indexOf(MARK) - 80)))}`,
  )
}

test('the search finds a secret in compressed and encoded data', () => {
  const embedded = `<img src="data:;base64,${gzipSync(SECRETS).toString('base64')}">`
  assert.equal(leaksIn('page', gzipSync(embedded)).length, 1)
  assert.equal(leaksIn(`${MARK}.txt`, Buffer.alloc(0)).length, 1)
})

const places = (await loadCommands()).flatMap(({ id, args, flags }) => [
  ...(Object.values(args).some(({ name, description }) =>
    /command|implementation/i.test(`${name} ${description}`),
  )
    ? [{ id, option: undefined }]
    : []),
  ...Object.values(flags)
    .filter((flag) => flag.type === 'option' && flag.helpValue === '<command>')
    .map(({ name }) => ({ id, option: name })),
])
places.push({ id: 'compare', option: 'sweep' })

test('the places to plant secrets in come from the definitions of the commands', () => {
  const names = places.map(({ id, option }) => `${id} ${option ?? 'argument'}`)
  for (const id of Object.keys(USAGES))
    assert.ok(
      names.some((name) => name.startsWith(id)),
      id,
    )
  for (const name of ['bisect build', 'compare start', 'doctor launcher', 'doctor argument'])
    assert.ok(names.includes(name), name)
})

describe('planted secrets', { concurrency: 2, skip: await networkMissing() }, () => {
  for (const { id, option } of places) {
    // This launcher cannot start a host, and a working --start is part of the case for --build.
    for (const fails of ['launcher', 'start'].includes(option ?? '') ? [true] : [false, true]) {
      const place = option === undefined ? 'argument' : `--${option}`
      test(`${id} hides those in its ${place} when that program ${fails ? 'fails' : 'works'}`, async () => {
        await using folder = await temporaryFolder()
        const repository = await TinyRepository.create(folder.path)
        repository.commit({}, { delayUs: 1 })
        const { flags = [], args = (one?: string) => (one ? [one] : []), stopAt } = USAGES[id] ?? {}
        const planted = optionWords(option ?? 'start', fails)
        const words = option ? [...args(undefined), ...planted] : args(planted[1])
        if (option === 'launcher' && ['compare', 'bisect'].includes(id))
          words.push('--start', member)
        const temporary = join(folder.path, 'tmp')
        mkdirSync(temporary)
        let isStopped = false
        const { code, stdout, stderr } = await cli([...id.split(':'), ...words, ...flags], {
          cwd: repository.path,
          // Only these draw the name of a program into their charts.
          isUnmodified: !fails && (option === 'sweep' || id === 'run'),
          environment: {
            XDG_CACHE_HOME: join(folder.path, 'cache'),
            TMPDIR: temporary,
            SWIMBENCH_CPU_CHECK: 'off',
            COLUMNS: '1000',
            DEBUG: '1',
          },
          onOutput(soFar, kill) {
            if (isStopped || !(fails ? /Repeating/ : stopAt)?.test(soFar.stderr)) return
            isStopped = true
            kill('SIGINT')
          },
        })
        // A usage error would mean that the planted command was never run.
        assert.notEqual(code, 2, stderr)
        const files = globSync('**/{*,.*}', { cwd: folder.path }).flatMap((name) => {
          const path = join(folder.path, name)
          const isFile = statSync(path, { throwIfNoEntry: false })?.isFile()
          return leaksIn(name, isFile ? readFileSync(path) : Buffer.alloc(0))
        })
        assert.deepEqual([...leaksIn('output', Buffer.from(stdout + stderr)), ...files], [])
      })
    }
  }
})
