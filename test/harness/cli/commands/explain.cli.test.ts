/** `swimbench explain` on logs and captures of real Serf members, and on stored runs. */
import assert from 'node:assert/strict'
import { readdirSync } from 'node:fs'
import { readFile, writeFile } from 'node:fs/promises'
import { join } from 'node:path'
import { describe, test } from 'node:test'
import { fileURLToPath } from 'node:url'
import { explainInputs } from '../../../../harness/explain/explain-inputs.ts'
import { cli } from '../../../support/cli.ts'
import { cliInProcess } from '../../../support/cli-in-process.ts'
import { untunedHeap, useMocks } from '../../../support/mocks.ts'
import { temporaryFolder } from '../../../support/temporary-folder.ts'

useMocks(untunedHeap)

const FOLDER = fileURLToPath(new URL('../../../fixtures/flapping/', import.meta.url))
const SWARM = fileURLToPath(new URL('../../../fixtures/swarm/', import.meta.url))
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
      const { code, stdout, stderr } = await cliInProcess(['explain', ...files, '--json'])
      assert.equal(code, 0, stderr)
      const { findings } = JSON.parse(stdout) as { findings: { member: string }[] }
      assert.deepEqual(findings.map(({ member }) => member).sort(), [KILLED, STOPPED])
    })
  }

  test("shows one member's timeline", async () => {
    const story = ['explain', join(FOLDER, 'packets.pcapng.gz'), '--member', KILLED]
    const { stdout } = await cliInProcess(story, { environment: { COLUMNS: '200' } })
    assert.match(stdout, /Timeline of 10\.77\.0\.3:9000/)
    assert.match(stdout, /declared dead after [\d.]+ s .*down/)
  })

  test('traces a suspicion step by step, even in a truncated capture', async () => {
    await using base = await temporaryFolder()
    const cut = join(base.path, 'cut.pcapng.gz')
    const whole = await readFile(join(FOLDER, 'packets.pcapng.gz'))
    await writeFile(cut, whole.subarray(0, whole.length - 100))
    const { stdout } = await cliInProcess(['explain', cut, '--at', '2026-12-17 16:24:40.329 UTC'], {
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

  test('gives the same result for a pipe as for a file', async () => {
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
    const { code, stdout } = await cliInProcess([
      'explain',
      ...LOGS,
      '--json',
      '--fail-on',
      'problems',
    ])
    assert.equal(code, 99)
    assert.deepEqual(JSON.parse(stdout), await explainInputs(LOGS))
    await assert.rejects(explainInputs(LOGS, { signal: AbortSignal.abort() }), { exitCode: 130 })
    const stdin = '2026/03/09 10:00:00 [INFO] serf: EventMemberLeave: elm 192.0.2.14\n'
    assert.equal((await cli(['explain', '-', '--fail-on', 'inconclusive'], { stdin })).code, 3)
  })

  test('--html has the timeline, reachability and evidence', async () => {
    await using base = await temporaryFolder()
    const path = join(base.path, 'incident.html')
    await cliInProcess(['explain', ...LOGS, '--html', path])
    const page = await readFile(path, 'utf8')
    for (const id of ['lanes', 'reachability', 'evidence-1'])
      assert.ok(page.includes(`id="${id}"`), id)
  })

  test('lists the supported inputs when it recognizes none', async () => {
    await using base = await temporaryFolder()
    const path = join(base.path, 'web.log')
    await writeFile(path, 'GET / 200\n\u001b]0;gotcha\u0007\n')
    for (const [args, problem] of [
      [[path], /no gossip/],

      [[path, join(base.path, 'gone.log')], /there is no file/],
      [['gone'], /there is no run gone/],
      [[join(FOLDER, 'tcpdump-lo.pcap.gz'), '--key-file', path], /holds no key/],
    ] as const) {
      const { code, stderr } = await cliInProcess(['explain', ...args])
      assert.notEqual(code, 0)
      assert.match(stderr, problem)
    }
  })
})

test('Docker Swarm logs show which member was isolated and which was killed', async () => {
  const files = [1, 2, 3].map((node) => join(SWARM, `node${node}.log`))
  const findings = async (...names: readonly string[]) => {
    return (await explainInputs(names)).findings.map(({ member }) => member)
  }
  // The logs end too soon after the last failed probe of node2 to call it resolved.
  assert.deepEqual(await findings(...files), ['node2', 'node3'])
  // The isolated member declares both others dead.
  assert.deepEqual(await findings(files[2] ?? ''), ['node3', '10.88.0.2'])
})

test('a run is explained by the path of its record, too', async () => {
  const record = fileURLToPath(
    new URL('../../../../results/reference-crash/record.json', import.meta.url),
  )
  const { code, stderr } = await cliInProcess(['explain', record])
  assert.equal(code, 0, stderr)
})
