/** `swimbench explain` on what people have: logs and captures of real Serf members, and runs. */
import assert from 'node:assert/strict'
import { createSocket } from 'node:dgram'
import { readdirSync } from 'node:fs'
import { readFile, writeFile } from 'node:fs/promises'
import { join } from 'node:path'
import { describe, test } from 'node:test'
import { fileURLToPath } from 'node:url'
import { PRESETS } from '../../agent/index.ts'
import { diagnoseInputs, explainInputs } from '../../harness/inspect/explain/explain-inputs.ts'
import { thisMachine } from '../../harness/machine/doctor/examine.ts'
import { takePorts } from '../../harness/machine/ports.ts'
import { recordRun } from '../../harness/run/run.ts'
import { memberlist } from '../../harness/subjects/memberlist/memberlist.ts'
import { assertReleasedKeys } from '../compatibility/releases.ts'
import { cli } from '../support/cli.ts'
import { implementationMissing } from '../support/implementation-missing.ts'
import { shortRun } from '../support/short-run.ts'
import { temporaryFolder } from '../support/temporary-folder.ts'

const FOLDER = fileURLToPath(new URL('../fixtures/flapping/', import.meta.url))
const SWARM = fileURLToPath(new URL('../fixtures/swarm/', import.meta.url))
const [KILLED, STOPPED] = ['10.77.0.3:9000', '10.77.0.6:9000']
const LOGS = readdirSync(FOLDER)
  .filter((name) => name.endsWith('.log'))
  .map((name) => join(FOLDER, name))

describe('swimbench explain', () => {
  for (const [what, files] of [
    ['logs', LOGS],
    ['logs and packets', [...LOGS, join(FOLDER, 'packets.pcapng.gz')]],
    ['packets', [join(FOLDER, 'packets.pcapng.gz')]],
  ] as const) {
    test(`finds both who were at fault in ${what} of Serf, and nobody else`, async () => {
      const { code, stdout, stderr } = await cli(['explain', ...files, '--json'])
      assert.equal(code, 0, stderr)
      const { findings } = JSON.parse(stdout) as { findings: { member: string }[] }
      assert.deepEqual(findings.map(({ member }) => member).sort(), [KILLED, STOPPED])
    })
  }

  test('tells one member’s story', async () => {
    const story = ['explain', join(FOLDER, 'packets.pcapng.gz'), '--member', KILLED]
    const { stdout } = await cli(story, { environment: { COLUMNS: '200' } })
    assert.match(stdout, /Timeline of 10\.77\.0\.3:9000/)
    assert.match(stdout, /declared dead after [\d.]+ s .*down/)
  })

  test('tells step by step how an accusation came about, also of a capture that was cut', async () => {
    await using base = await temporaryFolder()
    const cut = join(base.path, 'cut.pcapng.gz')
    const whole = await readFile(join(FOLDER, 'packets.pcapng.gz'))
    await writeFile(cut, whole.subarray(0, whole.length - 100))
    const { stdout } = await cli(['explain', cut, '--at', '2026-12-17 16:24:40.329 UTC'], {
      environment: { COLUMNS: '200' },
    })
    assert.match(stdout, /10\.77\.0\.5:9000 suspected 10\.77\.0\.6:9000/)
    assert.match(stdout, /the ack came 9\.95 s after the ping: too late/)
    assert.match(stdout, /a suspicion timeout of 8\.\d+ s/)
    assert.match(stdout, /cut\.pcapng\.gz.*(truncated|middle|completely)/)
  })

  test('reads what tcpdump wrote, on all interfaces', async () => {
    const { findings } = await explainInputs([join(FOLDER, 'tcpdump-any.pcap.gz')])
    assert.deepEqual(
      findings.map(({ member, cause }) => [member, cause]),
      // The capture has only UDP, so no refused connection proves that the process was gone.
      [['127.0.0.1:17003', 'unreachable']],
    )
  })

  test('reads from a pipe what lies in a file', async () => {
    const [log = ''] = LOGS
    const told = (await cli(['explain', log, '--json'])).stdout
    const stdin = await readFile(log, 'utf8')
    assert.equal(
      (await cli(['explain', '-', '--json'], { stdin })).stdout,
      told.replaceAll(log, 'stdin'),
    )
    const substituted = ['bash', '-c', 'exec "$@" <(cat "$0") --json', log]
    assert.equal(
      (await cli(['explain'], { under: substituted })).stdout,
      told.replaceAll(log, 'pipe-1'),
    )
  })

  test('explains recorded runs', async () => {
    const { findings, injectedFaults = [] } = await explainInputs(['reference-crash'])
    assert.equal(injectedFaults.length, 3)
    assert.deepEqual(
      new Set(findings.map(({ member }) => member)),
      new Set(injectedFaults.flatMap(({ to }) => to)),
    )
  })

  test('--json equals the library result, and --fail-on sets the exit code', async () => {
    const { code, stdout } = await cli(['explain', ...LOGS, '--json', '--fail-on', 'problems'])
    assert.equal(code, 99)
    assert.deepEqual(JSON.parse(stdout), await explainInputs(LOGS))
    await assert.rejects(explainInputs(LOGS, { signal: AbortSignal.abort() }), { exitCode: 130 })
    const stdin = '2026/03/09 10:00:00 [INFO] serf: EventMemberLeave: elm 192.0.2.14\n'
    assert.equal((await cli(['explain', '-', '--fail-on', 'inconclusive'], { stdin })).code, 3)
  })

  test('--html has the timeline, reachability and evidence', async () => {
    await using base = await temporaryFolder()
    const path = join(base.path, 'incident.html')
    await cli(['explain', ...LOGS, '--html', path])
    const page = await readFile(path, 'utf8')
    for (const id of ['lanes', 'reachability', 'evidence-1'])
      assert.ok(page.includes(`id="${id}"`), id)
  })

  test('says what it can read when there is nothing of that', async () => {
    await using base = await temporaryFolder()
    const path = join(base.path, 'web.log')
    await writeFile(path, 'GET / 200\n\u001b]0;gotcha\u0007\n')
    for (const [args, problem] of [
      [[path], /no gossip/],

      [[path, join(base.path, 'gone.log')], /there is no file/],
      [['gone'], /there is no run gone/],
      [[join(FOLDER, 'tcpdump-lo.pcap.gz'), '--key-file', path], /holds no key/],
    ] as const) {
      const { code, stderr } = await cli(['explain', ...args])
      assert.notEqual(code, 0)
      assert.match(stderr, problem)
    }
  })
})

test('logs of a Docker swarm tell who was cut off, and who was killed', async () => {
  const files = [1, 2, 3].map((node) => join(SWARM, `node${node}.log`))
  const findings = async (...names: readonly string[]) => {
    return (await explainInputs(names)).findings.map(({ member }) => member)
  }
  assert.deepEqual(await findings(...files), ['node3', 'node2'])
  // Alone, it finds both others dead.
  assert.deepEqual(await findings(files[2] ?? ''), ['node3', '10.88.0.2'])
})

const noMemberlist = await implementationMissing(memberlist)

test('packets of real members say of nearly every accusation that it is the starved one’s fault', {
  skip: noMemberlist,
}, async () => {
  await using base = await temporaryFolder()
  const options = shortRun(base.path, {
    scenario: 'starve',
    nodes: 6,
    durationMs: 8000,
    preset: 'local' as const,
    protocol: PRESETS.local,
    program: { ...(await memberlist.open('local', () => {})), commit: null },
  })
  const { id, faults } = await recordRun(options, { progress() {}, note() {} })
  const starved = new Set(faults.flatMap(({ kind, to }) => (kind === 'starve' ? to : [])))
  const { diagnosis, details } = await diagnoseInputs([id], options)
  const accusations = diagnosis.suspicions
  assert.ok(accusations.length >= 3, `${accusations.length} accusations`)
  const right = accusations.filter(({ finding }) => starved.has(finding?.member ?? ''))
  assert.ok(
    right.length >= 0.8 * accusations.length,
    `${right.length} of ${accusations.length}, seed ${options.seed}`,
  )
  const timed = details?.accusers?.filter(({ cpu }) => (cpu?.usedS ?? 0) > 0) ?? []
  assert.ok(timed.length > 0, 'it is known how accusers fared on their CPU')
})

const noTcpdump = (await thisMachine().run('tcpdump', ['--version'])) === undefined
const skip = noTcpdump && process.env['CI'] === undefined && 'tcpdump is not installed'

test('swimbench watch sees who is accused in a cluster that is running', { skip }, async () => {
  await using base = await temporaryFolder()
  const [port = 0] = await takePorts('127.0.0.1', 0, 3)
  const crash = [
    'run',
    '--scenario',
    'crash',
    '--crashes',
    '2',
    '--nodes',
    '3',
    '--no-bare-rtt',
    '--no-spans',
  ]
  const running = cli([...crash, '--base-port', String(port), '--out', base.path])
  const [server = 0] = await takePorts('127.0.0.1', 0, 1)
  let metrics: Promise<string> | undefined
  const killer = Promise.withResolvers<(signal: NodeJS.Signals) => void>()
  const watch = ['watch', `:${port}`, '--duration', '1m', '--prometheus', `:${server}`]
  const asJson = cli(['watch', `:${port}`, '--duration', '1m', '--json', '--out', base.path], {
    onOutput: (_, kill) => killer.resolve(kill),
  })
  const watched = await cli([...watch, '--out', base.path], {
    onOutput({ stderr }, kill) {
      if (!stderr.includes('is suspect')) return
      metrics ??= fetch(`http://127.0.0.1:${server}/metrics`)
        .then((answer) => answer.text())
        .finally(() => kill('SIGINT'))
    },
  })
  const { code } = await running
  const stop = await killer.promise
  stop('SIGINT')
  assert.equal(code, 0)
  assert.equal(watched.code, 0, watched.stderr)
  assert.match(watched.stderr, /is suspect/)
  assertReleasedKeys('watch', JSON.parse((await asJson).stdout))
  const told = (await metrics) ?? ''
  assert.match(told, /^swim_accusations_total\{.*swim_member_state="suspect".*\} [1-9]/m)
  assert.match(told, /^swim_probe_duration_count\{.*swim_probe_outcome="acked".*\} [1-9]/m)
  assert.match(watched.stdout, /3 members and [1-9]\d* suspicions?/)
})

test('a run is explained by the path of its record, too', async () => {
  const record = fileURLToPath(
    new URL('../../results/reference-crash/record.json', import.meta.url),
  )
  const { code, stderr } = await cli(['explain', record])
  assert.equal(code, 0, stderr)
})

test('swimbench watch says soon when nothing can be read', { skip }, async (t) => {
  await using base = await temporaryFolder()
  const [port = 0] = await takePorts('127.0.0.1', 0, 1)
  const socket = createSocket('udp4')
  const chatter = setInterval(() => socket.send(Buffer.alloc(80, 0xff), port, '127.0.0.1'), 200)
  t.after(() => {
    clearInterval(chatter)
    socket.close()
  })
  let isTold = false
  const { code, stderr } = await cli(['watch', `:${port}`, '--out', base.path], {
    onOutput({ stderr }, kill) {
      if (isTold || !stderr.includes('No packet can be read so far')) return
      isTold = true
      kill('SIGINT')
    },
  })
  assert.equal(code, 1)
  assert.match(stderr, /add --key-file/)
})
