/** A run that cannot proceed gives one clear error, and neither it nor a killed harness leaves anything behind. */
import assert from 'node:assert/strict'
import { createSocket } from 'node:dgram'
import { once } from 'node:events'
import { mkdir, readdir, readFile, rm, rmdir, writeFile } from 'node:fs/promises'
import { dirname, join } from 'node:path'
import { describe, test } from 'node:test'
import { setTimeout as sleep } from 'node:timers/promises'
import { configFrom } from '../../agent/protocol/presets.ts'
import { parseRunRecord } from '../../analysis/records/run-record.ts'
import { findProgram, runCommand, startCommand } from '../../harness/machine/command.ts'
import { UserError } from '../../harness/machine/errors.ts'
import { descendantsOf, isRunnable } from '../../harness/machine/process-info.ts'
import { resolveRun } from '../../harness/store/store.ts'
import { cli } from '../support/cli.ts'
import { untunedHeap, useMocks } from '../support/mocks.ts'
import { PRIVILEGE_STAYS, WITHOUT_PRIVILEGE } from '../support/realtime.ts'
import { agentPids, isGone, PATIENT, runShort, shortRun } from '../support/short-run.ts'
import { temporaryFolder } from '../support/temporary-folder.ts'

useMocks(untunedHeap)

const GONE_MS_MAX = 2000
/** Ends the wait for a process that never sleeps. */
const HANG_MS = 15_000
const POLL_MS = 10

test('all agents, even stopped ones, exit within two seconds after the harness is killed', async () => {
  await using base = await temporaryFolder()
  const script = `
    import { recordRun } from ${JSON.stringify(new URL('../../harness/run/run.ts', import.meta.url).href)}
    import { shortRun } from ${JSON.stringify(new URL('../support/short-run.ts', import.meta.url).href)}
    const options = shortRun(${JSON.stringify(base.path)}, { durationMs: 300_000, isCold: true })
    await recordRun(options, { progress: ({ phase }) => console.log(phase), note() {} })`
  await using harness = await startCommand(
    process.execPath,
    ['--input-type=module', '-e', script],
    // The cleanup must not depend on any system program.
    { environment: { PATH: '/nonexistent' } },
  )
  for await (const phase of harness.lines()) if (phase === 'measuring') break
  const pids = await agentPids(shortRun(base.path).tracesDir, 3)
  assert.deepEqual(pids.filter(isGone), [])
  process.kill(pids[0] ?? 0, 'SIGSTOP')
  const family = [harness.pid, ...descendantsOf(harness.pid).map(({ pid }) => pid)]
  harness.signal('SIGKILL')
  // Only the time in which all of these processes sleep is counted, because a busy machine stretches the rest.
  const deadlineMs = performance.now() + HANG_MS
  const isOver = () => pids.every(isGone) || performance.now() > deadlineMs
  for (let idleMs = 0; idleMs < GONE_MS_MAX && !isOver(); await sleep(POLL_MS)) {
    if (!family.some(isRunnable)) idleMs += POLL_MS
  }
  assert.deepEqual(
    pids.filter((pid) => !isGone(pid)),
    [],
  )
})

describe('a run', () => {
  test('without the real-time privilege gives one error with a remedy', {
    skip: PRIVILEGE_STAYS,
  }, async () => {
    await using base = await temporaryFolder()
    const run = [
      'run',
      '--realtime',
      '--no-spans',
      '-n',
      '2',
      '--base-port',
      '0',
      '--no-bare-rtt',
      '--out',
      base.path,
    ]
    const { code, stderr } = await cli(run, { under: WITHOUT_PRIVILEGE })
    assert.equal(code, 1)
    assert.match(stderr, /SCHED_FIFO\s+EPERM:\s+run\s+as\s+root/)
  })

  test('whose port is in use gives one error that names the owner, and leaves nothing behind', async () => {
    await using base = await temporaryFolder()
    const socket = createSocket('udp4')
    socket.bind(0, '127.0.0.1')
    await once(socket, 'listening')
    const options = shortRun(base.path, { basePort: socket.address().port, nodes: 2 })
    await assert.rejects(runShort(options), (error) => {
      assert.ok(error instanceof UserError)
      assert.match(error.message, new RegExp(`in use \\(udp\\) by pid ${process.pid}`))
      return true
    })
    socket.close()
    assert.deepEqual(
      [await readdir(options.resultsDir), await readdir(options.tracesDir)],
      [[], []],
    )
  })

  test('whose output folder is a file gives one error before any agent starts', async () => {
    await using base = await temporaryFolder()
    await writeFile(join(base.path, 'results'), '')
    await assert.rejects(runShort(shortRun(base.path)), /results\/.* cannot be written: ENOTDIR/)
  })

  test('with an unsuitable or unknown scenario is refused', async () => {
    await using base = await temporaryFolder()
    const unfit = shortRun(base.path, { scenario: 'crash', agentsPerProcess: 2 })
    await assert.rejects(runShort(unfit), /needs a process for each agent/)
    const unknown = shortRun(base.path, { scenario: 'earthquake' })
    await assert.rejects(runShort(unknown), /there is no scenario earthquake/)
    assert.deepEqual(await readdir(base.path), [])
  })

  for (const [where, sizeKiB] of [
    ['while it is measured', 64],
    ['when its report is written', 1200],
  ] as const) {
    test(`whose disk is full ${where} still returns its metrics, and leaves no partial file under a final name`, async (t) => {
      await using base = await temporaryFolder()
      const disk = join(base.path, 'disk')
      await mkdir(disk)
      const mount = ['-t', 'tmpfs', '-o', `size=${sizeKiB}k`, 'tmpfs', disk]
      const isMounted =
        findProgram('mount') !== undefined && (await runCommand('mount', mount)).exit.code === 0
      if (!isMounted) return t.skip('mounting a small disk needs root')
      try {
        const options = shortRun(disk, {
          nodes: 2,
          durationMs: 2000,
          report: true,
          protocol: PATIENT,
          isCold: true,
        })
        const { rtt, warnings } = await runShort(options)
        const messages = warnings.map(({ message }) => message).join('\n')
        assert.ok(rtt.count > 0)
        assert.match(messages, /cannot be written: ENOSPC/)
        const [, copy] = /saved in (\S+) instead/.exec(messages) ?? []
        const saved = await resolveRun(copy ?? 'latest', options.resultsDir)
        if (copy) {
          await rm(copy, { recursive: true })
          // Another test of this process may have a copy beside it.
          await rmdir(dirname(copy)).catch(() => {})
        }
        assert.equal(saved.record.rtt.count, rtt.count)
        for (const id of await readdir(options.resultsDir)) {
          const names = await readdir(join(options.resultsDir, id))
          assert.ok(!names.some((name) => name.endsWith('.unfinished')), names.join())
          assert.ok(!names.includes('report.html'))
          if (!names.includes('record.json')) continue
          const text = await readFile(join(options.resultsDir, id, 'record.json'), 'utf8')
          assert.equal(parseRunRecord(text).ok, true)
        }
      } finally {
        await runCommand('umount', [disk])
      }
    })
  }

  test('whose agent fails to start gives one error with the reason', async () => {
    await using base = await temporaryFolder()
    const protocol = configFrom('default', { probeIntervalMs: 10, probeTimeoutMs: 20 })
    await assert.rejects(runShort(shortRun(base.path, { protocol })), (error) => {
      assert.ok(error instanceof UserError)
      assert.match(error.message, /during startup \(exit code \d+: .*[Pp]robe.?[Tt]imeout/s)
      return true
    })
    const [id = '', ...others] = await readdir(join(base.path, 'results'))
    const record = JSON.parse(await readFile(join(base.path, 'results', id, 'record.json'), 'utf8'))
    assert.deepEqual([record.outcome, record.exits.length > 0, others], ['failed', true, []])
    const output = await readFile(join(base.path, 'traces', id, 'events.jsonl'), 'utf8')
    assert.match(output, /[Pp]robe.?[Tt]imeout/)
  })
})
