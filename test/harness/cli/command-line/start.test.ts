import assert from 'node:assert/strict'
import { readFile } from 'node:fs/promises'
import { describe, test } from 'node:test'
import { widthOf } from '../../../../harness/cli/terminal/text.ts'
import { cli } from '../../../support/cli.ts'
import { cliInProcess } from '../../../support/cli-in-process.ts'
import { loadCommands } from '../../../support/command-surface.ts'

const manifest = JSON.parse(
  await readFile(new URL('../../../../package.json', import.meta.url), 'utf8'),
) as { version: string }
const COMMANDS = ['agent', 'cluster', 'doctor', 'bare-rtt', 'report', 'run']
const ESCAPE = '\u001b'

describe('the command line', () => {
  test('tells its version', async () => {
    for (const flag of ['--version', '-v', 'version']) {
      const { code, stdout, stderr } = await cli([flag])
      assert.equal(code, 0)
      assert.equal(stderr, '')
      assert.equal(
        stdout,
        `swimbench/${manifest.version} ${process.platform}-${process.arch} node-${process.version}\n`,
      )
    }
  })

  test('lists its commands when it is called without any, each in a line, on one screen', async () => {
    const { code, stdout } = await cli([])
    assert.equal(code, 0)
    const lines = stdout.trimEnd().split('\n')
    assert.ok(lines.length < 24, `${lines.length} lines`)
    const names = lines.flatMap((line) => /^ {2}(\S+) +[A-Z].*\.$/.exec(line)?.[1] ?? [])
    const own = (await loadCommands()).map(({ id }) => id).filter((id) => !id.includes(':'))
    assert.deepEqual(names.toSorted(), [...own, 'autocomplete'].sort())
    assert.deepEqual(names.slice(0, 4), ['run', 'compare', 'report', 'doctor'])
    assert.equal((await cliInProcess(['--help'])).stdout, stdout)
    assert.equal((await cliInProcess(['help'])).stdout, stdout)
  })

  for (const command of COMMANDS) {
    test(`explains ${command}, with examples, in 60 columns`, async () => {
      const { code, stdout, stderr } = await cli([command, '--help'], {
        environment: { COLUMNS: '60' },
      })
      assert.equal(code, 0, stderr)
      assert.match(stdout, /^USAGE$/m)
      assert.match(stdout, new RegExp(`^EXAMPLES$[\\s\\S]*swimbench ${command}`, 'm'))
      assert.ok(!stdout.includes(ESCAPE))
      // The examples are not broken, so that they can be copied.
      const help = stdout.replace(/^EXAMPLES\n(?: .*\n)*/m, '')
      for (const line of help.split('\n')) assert.ok(widthOf(line) <= 60, line)
    })
  }

  test('prints the short help for -h, and every flag for --help', async () => {
    const short = await cliInProcess(['run', '-h'])
    assert.match(short.stdout, /--duration/)
    assert.doesNotMatch(short.stdout, /--gossip-fanout/)
    assert.match((await cliInProcess(['run', '--help'])).stdout, /--gossip-fanout/)
  })

  const misuses: readonly (readonly [string[], RegExp])[] = [
    [['rnu'], /^error: unknown command rnu\n {2}Did you mean swimbench run\?\n$/],
    [['run', '30s'], /unexpected argument 30s\n {2}Did you mean --duration 30s\?/],
    [['run', '-d', '30'], /--duration: 30 has no unit: write 30s or 30ms/],
    [['report', 'nothing'], /there is no run nothing in results\n {2}See `swimbench report`/],
    [['trace', 'nothing'], /"nothing" is not an implementation/],
    [['trace-syscalls', 'package.json', '--pid', '1'], /--pid .*live/],
    [['trace-syscalls', ':9000', '--html', 'x'], /--html .*saved/],
    [['run', '--duraton', '3s'], /unknown flag --duraton\n {2}Did you mean --duration\?/],
    [['run', '--duration', '5'], /--duration: 5 has no unit: write 5s or 5ms/],
    [['run', '--scenario', 'crush'], /no scenario crush\n {2}Did you mean crash\?/],
    [
      ['run', '--preset', 'lann'],
      /Known: default, lan, wan, local, swim, resilient\. Did you mean lan\?/,
    ],
    [['run', '--probe-timeout', '2s'], /--probe-timeout \(2s\) must be below --probe-interval/],
    [['run', 'everything'], /unknown implementation everything\n {2}Use swimbench, serf/],
    [['bisect', 'HEAD'], /bisect needs two commits, GOOD and BAD/],
    [['agent', '--bind', 'nowhere'], /--bind nowhere is not a valid address/],
  ]
  for (const [args, message] of misuses) {
    test(`refuses ${args.join(' ')} with a way out and exit code 2`, async () => {
      const { code, stdout, stderr } = await cliInProcess(args)
      assert.equal(code, 2)
      assert.equal(stdout, '')
      assert.match(stderr, message)
      assert.doesNotMatch(stderr, /^\s+at /m)
    })
  }

  test('tells a failure as JSON on stdout when JSON was asked for', async () => {
    const { code, stdout, stderr } = await cliInProcess(['run', '--duraton', '3s', '--json'])
    assert.equal(code, 2)
    assert.equal(stderr, '')
    assert.deepEqual(JSON.parse(stdout), {
      error: {
        message: 'unknown flag --duraton',
        suggestion: 'Did you mean --duration?',
        exitCode: 2,
      },
    })
  })

  test('is in colour only where it was asked for or somebody sees it', async () => {
    const args = ['run', '--nonsense']
    const asked = await cli(args, { environment: { FORCE_COLOR: '1' } })
    assert.ok(asked.stderr.includes(ESCAPE))
    for (const environment of [{}, { NO_COLOR: '1' }]) {
      const { stderr } = await cli(args, { environment })
      assert.ok(!stderr.includes(ESCAPE))
    }
  })

  test('breaks its errors to the width of the terminal', async () => {
    const { stderr } = await cli(['run', '--probe-timeout', '2s'], {
      environment: { COLUMNS: '40' },
    })
    assert.ok(stderr.split('\n').length > 5)
    for (const line of stderr.split('\n')) assert.ok(line.length <= 40, line)
  })

  test('shows where an error comes from when DEBUG asks for it', async () => {
    const { stderr } = await cli(['agent', '--bind', 'nowhere'], { environment: { DEBUG: '1' } })
    assert.match(stderr, /^\s+at .*show-agent/m)
  })
})
