/** `swimbench run` and the commands that read its results, as a user runs them. */
import assert from 'node:assert/strict'
import { createSocket } from 'node:dgram'
import { once } from 'node:events'
import { readdir, readFile, writeFile } from 'node:fs/promises'
import { join } from 'node:path'
import { describe, test } from 'node:test'
import { findingOf } from '../../analysis/judgement/findings/assess-run.ts'
import { parseRunRecord, type RunRecord } from '../../analysis/records/run-record.ts'
import { cli } from '../support/cli.ts'
import { interruptAt } from '../support/interrupt-at.ts'
import { temporaryFolder } from '../support/temporary-folder.ts'
import { type ToldRecord, told } from '../support/told-record.ts'

/** No stall of a busy machine gets an agent declared dead. */
const FAST = [
  '--probe-interval',
  '100ms',
  '--suspicion',
  '1m',
  '--base-port',
  '0',
  '--warmup',
  '0',
  '--no-bare-rtt',
]
const PLAIN = [...FAST, '--no-spans', '--nodes', '2']

function recordIn(text: string): ToldRecord {
  const parsed = parseRunRecord(text)
  if (!parsed.ok) assert.fail(parsed.problem)
  return told(parsed.record)
}

describe('swimbench run', { concurrency: 2 }, () => {
  test('measures, prints a report, and stores results that the other commands can read', async () => {
    await using folder = await temporaryFolder()
    const args = ['run', ...FAST, '--duration', '2s', '--seed', '7', '--out', folder.path]
    const { code, stdout, stderr } = await cli([...args, '--full'])
    assert.equal(code, 0, stderr)
    assert.match(stdout, /^\S+-steady-4x-\w{4} · started /m)
    assert.match(stdout, /^ {2}p50 +[\d.]+ [µm]s +[\d.]+ [µm]s … [\d.]+ [µm]s +[\d.]+ [µm]s$/m)
    assert.match(stderr, /^measuring {2}\d/m)

    const listed = await cli(['report', '--out', folder.path, '--json'])
    const [record] = JSON.parse(listed.stdout) as RunRecord[]
    assert.equal(record?.seed, 7)
    // A stall of the machine lengthens the run, and may make the agents skip most of their probes.
    const [, shownS, mark = ''] =
      /^4 swimbench agents, steady, ([\d.]+) s, preset default\n(.) /.exec(stdout) ?? []
    assert.ok(Number(shownS) >= 2 && Math.abs(Number(shownS) - record.durationS) <= 0.5, stdout)
    assert.equal(record.config.requestedDurationS, 2)
    assert.ok(record.durationS < 8, `${record.durationS} s`)
    assert.match(mark, findingOf(record, 'probes-skipped') ? /✗/ : /[✓!]/, stdout)
    const again = await cli(['report', 'latest', '--full', '--out', folder.path])
    assert.equal(again.code, 0, again.stderr)
    assert.equal(again.stdout, stdout)
    for (const name of ['record.json', 'report.html', 'report.md', 'charts']) {
      assert.ok(
        (await readdir(join(folder.path, 'results', record?.id ?? ''))).includes(name),
        name,
      )
    }
  })

  test('continues when its stderr is closed', async () => {
    await using folder = await temporaryFolder()
    const args = ['run', ...PLAIN, '--duration', '1s', '--name', 'unheard', '--out', folder.path]
    const { code } = await cli(args, { isStderrClosed: true })
    assert.equal(code, 0)
    const text = await readFile(join(folder.path, 'results', 'unheard', 'record.json'), 'utf8')
    assert.equal(recordIn(text).outcome, 'complete')
    const again = await cli(args)
    assert.equal(again.code, 2)
    assert.match(again.stderr, /run unheard already exists/)
  })

  test('with --json prints exactly the record, and is silent with --quiet', async () => {
    await using folder = await temporaryFolder()
    const args = ['run', ...PLAIN, '--duration', '1s', '--json', '--quiet', '--out', folder.path]
    const { code, stdout, stderr } = await cli(args)
    assert.equal(code, 0, stderr)
    assert.equal(stderr, '')
    const { id, probes, outcome } = recordIn(stdout)
    const stored = await readFile(join(folder.path, 'results', id, 'record.json'), 'utf8')
    assert.deepEqual(JSON.parse(stdout), JSON.parse(stored))
    assert.equal(outcome, 'complete')
    const { intended, sent, skipped, acked, ackedIndirect, timedOut, inFlight } = probes
    assert.equal(intended, sent + skipped)
    assert.equal(sent, acked + ackedIndirect + timedOut + inFlight)
    assert.ok(sent > 0)
  })

  test('keeps its measurements and exits with 130 when interrupted', async () => {
    await using folder = await temporaryFolder()
    const args = ['run', ...PLAIN, '--duration', '1h', '--json', '--out', folder.path]
    const startMs = performance.now()
    const { code, stdout, stderr } = await cli(args, {
      onOutput: interruptAt(/^measuring {2}(?:[5-9]|\d\d)/m),
    })
    const tookS = (performance.now() - startMs) / 1000
    assert.equal(code, 130, stderr)
    const { outcome, durationS, rtt, id } = recordIn(stdout)
    assert.equal(outcome, 'interrupted')
    assert.ok(durationS > 4 && durationS < tookS)
    assert.ok(rtt.count > 0)
    assert.ok((await readdir(join(folder.path, 'results', id))).includes('report.html'))
  })

  test('names the process that holds a port it needs', async () => {
    await using folder = await temporaryFolder()
    const socket = createSocket('udp4').bind(0, '127.0.0.1')
    await once(socket, 'listening')
    const { port } = socket.address()
    try {
      const args = [
        'run',
        '--no-bare-rtt',
        '--no-spans',
        '--base-port',
        String(port),
        '--out',
        folder.path,
      ]
      const { code, stderr } = await cli(args)
      assert.equal(code, 1)
      assert.match(stderr, new RegExp(`port ${port} is in use .*pid\\s+${process.pid}`, 's'))
      assert.match(stderr, /--base-port 0/)
    } finally {
      socket.close()
    }
  })

  test('fails immediately if the output folder is not writable', async () => {
    await using folder = await temporaryFolder()
    const file = join(folder.path, 'file')
    await writeFile(file, '')
    const { code, stdout, stderr } = await cli(['run', ...PLAIN, '--out', file, '--json'])
    assert.equal(code, 1)
    const { error } = JSON.parse(stdout) as { error: { message: string } }
    assert.match(error.message, /file/)
    assert.doesNotMatch(stderr, /measuring/)
  })
})
