/** Runs a crash scenario on each third-party implementation, and checks the example member programs. */
import assert from 'node:assert/strict'
import { execFileSync } from 'node:child_process'
import { appendFile, cp, readFile, rm, writeFile } from 'node:fs/promises'
import { join } from 'node:path'
import { describe, test } from 'node:test'
import { fileURLToPath } from 'node:url'
import { PRESETS } from '../../agent/protocol/presets.ts'
import { examineImplementation } from '../../harness/doctor/examine-program.ts'
import { findProgram, runCommand, startCommand } from '../../harness/machine/command.ts'
import { buildSide, resolveSide } from '../../harness/measurements/sides/side.ts'
import { recordRun } from '../../harness/run/run.ts'
import type { MemberOptions, MemberProgram } from '../../harness/subjects/implementation.ts'
import { memberlist } from '../../harness/subjects/memberlist/memberlist.ts'
import { serf } from '../../harness/subjects/serf/serf.ts'
import { goProxy } from '../support/go-proxy.ts'
import { implementationMissing } from '../support/implementation-missing.ts'
import { untunedHeap, useMocks } from '../support/mocks.ts'
import { networkMissing } from '../support/network-missing.ts'
import { shortRun } from '../support/short-run.ts'
import { temporaryFolder } from '../support/temporary-folder.ts'

useMocks(untunedHeap)

const NEVER = new AbortController().signal
/** The location of Debian's memberlist source package. */
const INSTALLED = '/usr/share/gocode/src/github.com/hashicorp/memberlist'
const EXAMPLES = new URL('../../harness/subjects/examples/', import.meta.url)

const ALONE: MemberOptions = {
  addresses: ['127.0.0.1:0'],
  join: [],
  clusterName: 'x',
  seed: 1,
  protocol: PRESETS.local,
  spans: false,
  transport: 'auto',
}

for (const implementation of [serf, memberlist]) {
  const skip = await implementationMissing(implementation)
  test(`all ${implementation.name} members detect a crash, with no false deaths`, {
    skip,
  }, async () => {
    await using base = await temporaryFolder()
    // Unlike `local`, this preset sends a refutation often enough to reach every peer, and needs two confirmations for a quick death.
    const program = { ...(await implementation.open('lan', () => {})), commit: null }
    const record = await recordRun(
      shortRun(base.path, {
        nodes: 4,
        scenario: 'crash',
        scenarioOptions: { crashes: 1 },
        preset: 'lan',
        protocol: PRESETS.lan,
        spans: false,
        program,
      }),
      { progress() {}, note() {} },
    )
    const [crash] = record.detection
    assert.equal(crash?.detectedBy, 3)
    assert.ok((crash.firstSuspectS ?? Number.POSITIVE_INFINITY) < (crash.firstDeadS ?? 0))
    assert.equal(record.falsePositives.deaths, 0)
    assert.equal(record.implementation.name, implementation.name)
    assert.match(record.implementation.version ?? '', /^\d+\.\d+/)
    assert.equal(record.world, 'virtual-network')
    assert.ok((record.probes.acked ?? 0) > 0)
    // Metrics that are neither reported by the members nor visible in packets are null.
    assert.deepEqual([record.lag, record.telemetry, record.probes.skipped], [null, null, null])
  })
}

describe('the example member in', { concurrency: true }, async () => {
  const missing = await networkMissing()
  const isWithout = (program: string) =>
    findProgram(program) === undefined && `${program} is not installed`

  test('Python provides everything that a run needs', {
    skip: missing || isWithout('python3'),
  }, async () => {
    await assertWhole(fileURLToPath(new URL('member.py', EXAMPLES)))
  })

  test('Go provides everything that a run needs', {
    skip: missing || isWithout('go'),
  }, async () => {
    await using base = await temporaryFolder()
    const member = join(base.path, 'member')
    const source = fileURLToPath(new URL('member.go', EXAMPLES))
    const { exit, stderr } = await runCommand('go', ['build', '-o', member, source], {
      environment: { GO111MODULE: 'off' },
      timeoutMs: 300_000,
    })
    assert.equal(exit.code, 0, stderr)
    await assertWhole(member)
  })
})

describe('in a checkout of memberlist', async () => {
  const skip = await implementationMissing(memberlist)

  test('each commit is built from its own source, and uses its own defaults', {
    skip,
  }, async () => {
    await using base = await temporaryFolder()
    const checkout = join(base.path, 'checkout')
    await cp(INSTALLED, checkout, { recursive: true, dereference: true })
    // Only Debian's package has this folder; an upstream checkout does not.
    await rm(join(checkout, 'vendor'), { recursive: true })
    const config = join(checkout, 'config.go')
    const text = await readFile(config, 'utf8')
    await writeFile(config, text.replace(/(ProbeInterval: +)1( \* time.Second)/, '$17$2'))
    const git = (...args: string[]) =>
      execFileSync('git', ['-C', checkout, '-c', 'user.name=a', '-c', 'user.email=a@b', ...args])
    git('init', '--quiet')
    git('add', '--all')
    git('commit', '--quiet', '--message', 'a longer probe interval')
    await appendFile(join(checkout, 'util.go'), '\nfunc broken() { return 1 }\n')
    git('commit', '--quiet', '--all', '--message', 'broken')
    const build = async (commit: string) =>
      buildSide(checkout, await resolveSide(checkout, commit), {
        signal: NEVER,
        observer: { note() {}, busy() {} },
      })
    const { program } = await build('HEAD~1')
    assert.equal(program.name, 'memberlist')
    assert.equal(program.commit?.sha, String(git('rev-parse', 'HEAD~1')).trim())
    assert.match(await readyLine(program), /"probeIntervalMs":7000\b/)
    await assert.rejects(build('HEAD'), /util\.go.*too many return values/s)
    assert.equal(String(git('worktree', 'list')).trim().split('\n').length, 1)
  })
})

describe('a release of memberlist', async () => {
  const skip = await implementationMissing(memberlist)

  test('is fetched and built as a Go module, and an unknown version is reported', {
    skip,
  }, async () => {
    await using base = await temporaryFolder()
    const before = { ...process.env }
    const GOCACHE = execFileSync('go', ['env', 'GOCACHE'], { encoding: 'utf8' }).trim()
    Object.assign(process.env, goProxy(base.path, ['v0.9.1']), {
      GOCACHE,
      XDG_CACHE_HOME: base.path,
    })
    try {
      const program = await memberlist.at?.('v0.9.1').open('local', () => {})
      assert.match(await readyLine(program ?? assert.fail()), /"version":"v0\.9\.1"/)
      await assert.rejects(async () => memberlist.at?.('v0.9.2').open('local', () => {}), {
        message: /memberlist@v0\.9\.2/,
      })
    } finally {
      execFileSync('go', ['clean', '-modcache'])
      process.env = before
    }
  })
})

async function readyLine(program: MemberProgram): Promise<string> {
  const { file, args } = program.start(ALONE)
  await using member = await startCommand(file, args, { stdin: 'pipe' })
  for await (const line of member.lines()) if (line.includes('"ready"')) return line
  return member.stderrTail
}

async function assertWhole(program: string): Promise<void> {
  const findings = await examineImplementation(`${program} --bind {address} --join {seeds}`, NEVER)
  const status = Object.fromEntries(findings.map((one) => [one.name, one.status]))
  const { ready, alive, dead, left, commands, 'other lines': others } = status
  assert.deepEqual(
    [ready, alive, dead, left, commands, others],
    [...Array(5).fill('ok'), undefined],
  )
}
