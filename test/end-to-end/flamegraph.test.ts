/** `swimbench flamegraph` as a user runs it. flamegraph-page.test.ts opens the page in a browser. */
import assert from 'node:assert/strict'
import { existsSync, readdirSync } from 'node:fs'
import { readFile, rename } from 'node:fs/promises'
import { join } from 'node:path'
import { describe, type TestContext, test } from 'node:test'
import { parseCaptureRecord } from '../../analysis/records/capture-record.ts'
import { BACKENDS } from '../../harness/profiles/backends.ts'
import type { ProfileRecord } from '../../harness/profiles/record-profile.ts'
import { startAgent } from '../support/agent-child.ts'
import { cli } from '../support/cli.ts'
import { cliInProcess } from '../support/cli-in-process.ts'
import { backendMissing } from '../support/profiled-agent.ts'
import {
  assertPlantedIsFound,
  buildProfiled,
  PROFILED_MEMBERS,
} from '../support/profiled-members.ts'
import { quietPorts } from '../support/quiet-ports.ts'
import { temporaryFolder } from '../support/temporary-folder.ts'

/** A high probe rate, so that the datagram handlers are certain to be sampled. */
const SHORT = ['flamegraph', '--duration', '2s', '--nodes', '2', '--probe-interval', '3ms']

const PERF_MISSING = await backendMissing(BACKENDS.perf)

async function record(args: readonly string[]): Promise<ProfileRecord> {
  const { code, stdout, stderr } = await cli([...args, '--json'])
  assert.equal(code, 0, stderr + stdout)
  const parsed = parseCaptureRecord(stdout)
  assert.ok(parsed.ok, stdout)
  assert.equal(parsed.record.kind, 'flamegraph')
  return parsed.record as ProfileRecord
}

/** Starts a member and its seed, with no profiler switched on. */
async function startPair(t: TestContext) {
  // Timeouts on a busy machine do not slow the probes down.
  const knobs = { probeIntervalMs: 5, probeTimeoutMs: 4.9, localHealthMax: 0 }
  const seed = startAgent(t, { knobs })
  const seeds = await seed.addresses()
  const member = startAgent(t, {
    seeds,
    knobs,
    // Another test may be using the inspector's default port.
    variables: { NODE_OPTIONS: '--inspect-port=0' },
  })
  const [address = ''] = await member.addresses()
  await member.met(seed)
  return { seed, member, address }
}

// profile-node-member.test.ts runs the command with 0x.
for (const name of ['inspector', 'perf'] as const) {
  const backend = BACKENDS[name]
  describe(`a flame graph made with ${name}`, { skip: await backendMissing(backend) }, () => {
    test('of the built-in agent names the protocol functions', async () => {
      await using out = await temporaryFolder()
      const { id, profile, files, target, cost } = await record([
        ...SHORT,
        ...['--backend', name, '--out', out.path],
        ...(name === 'perf' ? ['--no-control'] : []),
      ])
      const [view] = profile.views
      assert.match(view?.threads[view.shown ?? -1]?.name ?? '', /protocol/)
      for (const file of files) assert.ok(existsSync(join(out.path, 'traces', id, file)), file)
      const kind = view?.kind ?? ''
      // Read the full stacks, because the record lists only the most expensive functions.
      const stacks = await readFile(join(out.path, 'traces', id, `${kind}.folded`), 'utf8')
      assert.match(stacks, /agent\/protocol\/[\w-]+\.[jt]s/)
      assert.match(stacks, /agent\/transport\/[\w/-]+\.[jt]s/)
      for (const file of [`${kind}.folded`, `${kind}.pb.gz`, 'profile.speedscope.json']) {
        assert.ok(files.includes(file), file)
      }
      assert.equal(target.startedByUs, true)
      assert.notEqual(cost, null)
      assert.ok(!existsSync(`/proc/${target.pid}`), 'the agent is gone')
      assert.ok(!existsSync(`/tmp/perf-${target.pid}.map`))
      const page = await readFile(join(out.path, 'results', id, 'flamegraph.html'), 'utf8')
      assert.match(page, /agent\/[\w/-]+\.[jt]s/)
    })
  })
}

describe('swimbench flamegraph', () => {
  test('names the busy function of a C member without frame pointers that is called node, with its callers', {
    skip: PERF_MISSING,
  }, async () => {
    await using out = await temporaryFolder()
    await buildProfiled(PROFILED_MEMBERS.c, out.path)
    await rename(join(out.path, 'member'), join(out.path, 'node'))
    const command = `${join(out.path, 'node')} {address} {seeds}`
    const flags = ['--duration', '3s', '--nodes', '3', '--no-control', '--out', out.path]
    const { code, stdout, stderr } = await cli(['flamegraph', command, ...flags])
    assert.equal(code, 0, stderr)
    const { profile, files } = await assertPlantedIsFound(PROFILED_MEMBERS.c, out.path, stdout)
    assert.equal(profile.members, 3)
    assert.ok(profile.frequencyHz > 997, 'a frugal member is sampled more often')
    assert.ok(!files.includes('perf.data'), 'copies of the stack are not kept')
  })

  test('attaches to a running member, and leaves it unchanged', async (t) => {
    await using out = await temporaryFolder()
    const { member, seed, address } = await startPair(t)
    const { target, outcome, profile } = await record([
      ...['flamegraph', address, '--duration', '1s', '--no-control', '--out', out.path],
    ])
    assert.deepEqual([target.pid, target.startedByUs], [member.pid, false])
    assert.equal(outcome, 'complete')
    assert.ok(profile.views[0]?.functions.some(({ layer }) => layer === 'transport'))
    // The member still probes and answers, and any suspicion from a stall of the machine is refuted.
    for (const agent of [member, seed]) {
      const { length } = agent.of('stats')
      const stats = await agent.until('stats', () => true, length + 1)
      const acked = stats.at(-1)?.counters.probesAcked ?? 0
      await agent.until(
        'stats',
        ({ counters, members }) => counters.probesAcked > acked && members.alive === 2,
      )
    }
    assert.deepEqual(
      seed.of('member').filter(({ state }) => state === 'dead'),
      [],
    )
  })

  test('starts an agent at an unused address, and its capture can be compared', async (t) => {
    await using out = await temporaryFolder()
    const seed = startAgent(t)
    const [join1 = ''] = await seed.addresses()
    const at = await quietPorts()
    const args = [
      ...['flamegraph', `:${at}`, '--join', join1, '--probe-interval', '5ms'],
      ...['--duration', '1s', '--no-control', '--out', out.path],
    ]
    const before = await record(args)
    assert.equal(before.target.address, `127.0.0.1:${at}`)
    assert.deepEqual(before.cost?.cpuCores.control, null)
    const to = join(out.path, 'diff')
    const diff = ['flamegraph', 'diff', before.id, 'latest', '--out', out.path, '--to', to]
    const { code, stdout, stderr } = await cliInProcess([...diff, '--full'])
    assert.equal(code, 0, stderr)
    assert.match(stdout, /^ {2}Wall-clock time {2}as a share/m)
    assert.deepEqual(readdirSync(to).sort(), ['flamegraph-diff.html', 'flamegraph-diff.md'])
  })

  test('keeps the samples taken before Ctrl-C, and exits with 130', async () => {
    await using out = await temporaryFolder()
    const args = [
      'flamegraph',
      '--duration',
      '5m',
      '--nodes',
      '2',
      '--probe-interval',
      '50ms',
      '--no-control',
    ]
    let isSent = false
    const { code, stdout, stderr } = await cli([...args, '--out', out.path], {
      onOutput: (soFar, kill) => {
        if (isSent || !/^profiling for 5m$/m.test(soFar.stderr)) return
        isSent = true
        setTimeout(() => kill('SIGINT'), 1000)
      },
    })
    assert.equal(code, 130, stderr)
    assert.match(stdout, /interrupted/)
    assert.match(stdout, /flame graph +\S+flamegraph\.html/)
  })

  for (const [what, args, message] of [
    ['0x to attach', ['--backend', '0x', '--pid', String(process.pid)], /0x cannot attach/],
    ['the V8 inspector for off-CPU time', ['--off-cpu'], /inspector .* off-CPU/],
    [
      '0x for another sampling rate',
      ['--backend', '0x', '--frequency', '99'],
      /always samples 1000 times/,
    ],
  ] as const) {
    test(`rejects asking ${what}`, async () => {
      await using out = await temporaryFolder()
      const { code, stderr } = await cliInProcess(['flamegraph', ...args, '--out', out.path])
      assert.equal(code, 2, stderr)
      assert.match(stderr, message)
      assert.deepEqual(
        existsSync(join(out.path, 'results')) ? readdirSync(join(out.path, 'results')) : [],
        [],
      )
    })
  }
})
