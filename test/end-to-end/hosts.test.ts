/** Members on other hosts: real sshd and real Slurm on four hosts that are namespaces of this machine. */
import assert from 'node:assert/strict'
import { after, describe, test } from 'node:test'
import { setTimeout as sleep } from 'node:timers/promises'
import { configFrom, PRESETS } from '../../agent/protocol/presets.ts'
import { Hosts } from '../../harness/cluster/hosts/hosts.ts'
import { recordRun } from '../../harness/run/run.ts'
import type { RunObserver } from '../../harness/run/run-options.ts'
import { registerScenario } from '../../harness/run/scenarios/find-scenario.ts'
import type { Stage } from '../../harness/run/scenarios/scenario.ts'
import { serf } from '../../harness/subjects/serf/serf.ts'
import { cli } from '../support/cli.ts'
import { untunedHeap, useMocks } from '../support/mocks.ts'
import { shortRun } from '../support/short-run.ts'
import { temporaryFolder } from '../support/temporary-folder.ts'
import { makeHosts } from '../support/virtual-hosts.ts'

useMocks(untunedHeap)

const NEVER = new AbortController().signal
const SILENT: RunObserver = { progress() {}, note() {} }
/** Runners must exit when their connection closes. This is below their 20 s idle timeout, which would hide a failure. */
const GONE_MS_MAX = 15_000
const HANG_MS = 300_000
/** Every cut outlasts the suspicion timeout. */
const protocol = configFrom('default', {
  probeIntervalMs: 300,
  probeTimeoutMs: 200,
  suspicionMs: 2000,
  gossipIntervalMs: 100,
  leaveMs: 200,
})

const made = makeHosts()
const skip = typeof made === 'string' && made

describe('on other hosts', { skip }, () => {
  const hosts = typeof made === 'string' ? undefined : made
  after(() => hosts?.[Symbol.dispose]())
  const { names = [] } = hosts ?? {}
  const bySsh = { by: 'ssh', hosts: names } as const
  const twoBySsh = { ...bySsh, hosts: names.slice(0, 2) }

  const nothingRuns = async () => {
    const byMs = performance.now() + GONE_MS_MAX
    while ((hosts?.processes.length ?? 0) > 0 && performance.now() < byMs) await sleep(50)
    assert.deepEqual(hosts?.processes, [])
  }

  test('swimbench copies itself to a host, and measures its clock offset', async () => {
    const startMs = performance.now()
    await using reached = await Hosts.open({ by: 'ssh', hosts: names.slice(0, 1) }, 0, NEVER)
    const openingNs = (performance.now() - startMs) * 1e6
    const [host] = reached.all
    assert.ok(host !== undefined && hosts !== undefined)
    const theirsNs = await host.call('nowNs')
    const trueNs = theirsNs - hosts.aheadNs(host.name)
    const { boundNs } = host.clock
    assert.ok(
      Math.abs(host.clock.toHarnessClock(theirsNs) - trueNs) <= boundNs,
      `more than ${boundNs} ns off`,
    )
    // The bound comes from the best of 100 round trips, which all happened while opening.
    assert.ok(boundNs > 0 && boundNs < openingNs / 100, `${boundNs} ns`)
  })

  test('all survivors detect a crash, spans arrive, and the record lists every host', async () => {
    await using base = await temporaryFolder()
    const run = { nodes: 3, scenario: 'crash', scenarioOptions: { crashes: 1 }, spans: true }
    // No stall of a busy machine gets a running member declared dead.
    const patient = { ...protocol, suspicionMs: 6000 }
    const record = await recordRun(
      shortRun(base.path, { ...run, protocol: patient, hosts: twoBySsh }),
      SILENT,
    )
    const [crash] = record.detection
    assert.equal(crash?.detectedBy, 2)
    assert.equal(record.falsePositives.deaths, 0)
    assert.equal(record.world, 'hosts')
    assert.deepEqual(
      record.hosts?.map(({ name }) => name),
      twoBySsh.hosts,
    )
    assert.ok((record.telemetry?.received ?? 0) > 0)
    await nothingRuns()
  })

  test('members on all hosts share one virtual network, with loss, delay and cut links', async () => {
    await using base = await temporaryFolder()
    const run = {
      nodes: 4,
      hosts: twoBySsh,
      packets: true,
      protocol,
      durationMs: 10_000,
      scenario: 'partition',
      scenarioOptions: { cutFor: 6000 },
      weather: { delayMs: 15 },
    }
    const record = await recordRun(shortRun(base.path, run), SILENT)
    assert.equal(record.world, 'virtual-network')
    assert.deepEqual(
      record.hosts?.map(({ members }) => members.length),
      [2, 2],
    )
    assert.ok((record.rtt?.min ?? 0) >= 0.03)
    assert.ok(record.interruptions.length >= 4, 'every member was cut off from others')
    assert.ok(record.interruptions.some(({ detectedBy }) => detectedBy > 0))
    assert.ok((record.network?.lost ?? 0) > 0)
    await nothingRuns()
  })

  test('under Slurm, unmodified Serf is measured, including its RTT and updates', async () => {
    await using base = await temporaryFolder()
    const program = { ...(await serf.open('local', () => {})), commit: null }
    const settings = { preset: 'local', protocol: PRESETS.local, program }
    const choice = { by: 'slurm', hosts: 2 } as const
    const record = await recordRun(
      shortRun(base.path, {
        ...settings,
        nodes: 4,
        // Each member probes once a second.
        durationMs: 4000,
        hosts: choice,
        updates: { rate: 5, bytes: 64 },
      }),
      SILENT,
    )
    assert.equal(record.outcome, 'complete')
    assert.equal(record.implementation.name, 'serf')
    assert.equal(record.hosts?.length, 2)
    assert.ok((record.probes.acked ?? 0) > 0)
    assert.notEqual(record.convergenceS, null)
    assert.ok((record.updates?.missed ?? 1) < 0.5, JSON.stringify(record.updates))
    await nothingRuns()
  })

  test('a temporarily unreachable host is recorded as cut off, and a permanently unreachable one as lost', async () => {
    await using base = await temporaryFolder()
    using scenario = registerScenario({
      summary: 'Cuts h3 off for good, and h2 until its member is declared dead.',
      async run(stage: Stage) {
        const { members, until, view, wait } = stage
        const [observer = '', away = '', gone = ''] = [1, 2, 3].map((host) =>
          members.find((member) => member.startsWith(`10.78.0.${host}:`)),
        )
        hosts?.cut('h3')
        hosts?.cut('h2')
        // A host counts as cut off after 2 s of silence, and as lost after 15 s. TCP's back-off can double the silence.
        const isDead = () =>
          view(observer).some(({ member, status }) => member === away && status === 'dead')
        await Promise.all([wait(4000), until(isDead, HANG_MS)])
        hosts?.mend('h2')
        await until(() => !stage.members.includes(gone), HANG_MS)
      },
    })
    const run = { nodes: 4, protocol, hosts: bySsh, scenario: scenario.key }
    const record = await recordRun(shortRun(base.path, run), SILENT).finally(() =>
      hosts?.mend('h3'),
    )
    assert.equal(record.outcome, 'complete')
    const cut = record.faults.filter(({ kind }) => kind === 'cut')
    assert.ok(cut.some(({ to }) => to?.some((member) => member.startsWith('10.78.0.2:'))))
    const lost = record.hosts?.filter(({ lostAtS }) => lostAtS !== null)
    assert.deepEqual(
      lost?.map(({ name }) => name),
      ['h3'],
    )
    assert.ok(record.warnings.some(({ code }) => code === 'host-lost'))
    // All other members report the cut-off members, so counting those reports would give several false positives.
    // A death between the two other hosts can only come from a stall of this machine, and is rightly counted.
    const stalls = record.accusations.filter(
      ({ member, by, outcome }) =>
        outcome === 'confirmed' && [member, by].every((one) => /^10\.78\.0\.[14]:/.test(one)),
    )
    assert.ok(
      (record.falsePositives.deaths ?? 0) - stalls.length <= 1,
      JSON.stringify([record.accusations, cut]),
    )
  })

  test('Ctrl-C keeps what was measured and leaves nothing running', async () => {
    await using base = await temporaryFolder()
    const args = ['run', '--hosts', 'h1,h2', '--launcher', hosts?.launcher ?? '']
    let isInterrupted = false
    const members = ['-n', '4', '--agents-per-process', '2', '--no-spans']
    const { code, stdout } = await cli([...args, ...members, '--no-bare-rtt', '--out', base.path], {
      onOutput({ stderr }, kill) {
        // Send only one SIGINT, because a second would end the process immediately.
        if (!isInterrupted && stderr.includes('measuring')) kill('SIGINT')
        isInterrupted ||= stderr.includes('measuring')
      },
    })
    assert.equal(code, 130)
    assert.match(stdout, /interrupted/)
    await nothingRuns()
  })

  test('no process outlives a killed harness', async () => {
    await using base = await temporaryFolder()
    const args = [
      'run',
      '--hosts',
      'ssh:h1,h2',
      '-n',
      '2',
      '--no-spans',
      '--no-bare-rtt',
      '--out',
      base.path,
    ]
    const { code } = await cli(args, {
      onOutput({ stderr }, kill) {
        if (stderr.includes('measuring')) kill('SIGKILL')
      },
    })
    assert.equal(code, 137)
    await nothingRuns()
  })

  test('a missing privilege on a host is reported before any member starts', async () => {
    const withoutRights = `${hosts?.launcher} setpriv --bounding-set -sys_admin --`
    const args = ['run', '--hosts', 'h1,h2', '--launcher', withoutRights, '--loss', '5%']
    const { code, stderr } = await cli(args)
    assert.equal(code, 1)
    assert.match(stderr, /h1: cannot create a virtual network \(unshare failed \(EPERM\)\)/)
    await nothingRuns()
  })
})
