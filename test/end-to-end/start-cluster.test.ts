/** Every command that starts a cluster meets the same faulty members, and must report them in the same way. */
import assert from 'node:assert/strict'
import { randomUUID } from 'node:crypto'
import { readdir, readFile, writeFile } from 'node:fs/promises'
import { join } from 'node:path'
import { describe, test } from 'node:test'
import { setTimeout as sleep } from 'node:timers/promises'
import { fileURLToPath } from 'node:url'
import { captureDocument } from '../../analysis/report/capture-document.ts'
import { recordCapture } from '../../harness/capture/record-capture.ts'
import { openTargetOrCluster } from '../../harness/capture/target/target-or-cluster.ts'
import { examineImplementation } from '../../harness/doctor/examine-program.ts'
import { messageOf } from '../../harness/machine/errors.ts'
import { listRuns } from '../../harness/store/store.ts'
import { openSubject } from '../../harness/subjects/subject.ts'
import { cli } from '../support/cli.ts'
import { emptyCharts, untunedHeap, useMocks } from '../support/mocks.ts'
import { networkMissing } from '../support/network-missing.ts'
import { processesWith } from '../support/processes-with.ts'
import { runShort, shortRun } from '../support/short-run.ts'
import { temporaryFolder } from '../support/temporary-folder.ts'

useMocks(emptyCharts, untunedHeap)

const PLANTED = fileURLToPath(new URL('../fixtures/planted/adapter.ts', import.meta.url))
const { signal } = new AbortController()
const skip = await networkMissing()

/** The index of the member that a capture inspects. */
const INSPECTED = 2
const READY = `echo '{"event":"ready"}'`
const PANIC = 'echo "panic: divide by zero" >&2; exit 7'
/** Runs the real member as a child, and lists its pid in a file. */
const WRAPPED = `sh -c 'echo $$ >> "$FOLDER/pids"; exec "$@"' sh "$@"; exit`
const IDLE = `${READY}; read line`

/** Writes an adapter whose members run `script`, with a working member's command as its arguments. */
async function adapterIn(folder: string, script: string) {
  // Only a cluster that never converges waits until its deadline.
  const joinTimeoutMs = script === IDLE ? 1 : 300_000
  const path = join(folder, 'adapter.mjs')
  const mark = randomUUID()
  await writeFile(
    path,
    `import planted from ${JSON.stringify(PLANTED)}
    export default {
      name: 'faulty',
      defaults: { joinTimeoutMs: ${joinTimeoutMs} },
      command: (member) => ['sh', '-c', ${JSON.stringify(script)}, 'sh', ...planted.command(member)],
      environment: ({ index }) => ({ INDEX: String(index), FOLDER: ${JSON.stringify(folder)}, MARK: '${mark}' }),
    }`,
  )
  return { path, survivors: () => [...processesWith(`MARK=${mark}`).values()] }
}

/** `pids`: the processes that the command identifies as members, if it names any. */
type Outcome = { readonly problems: readonly string[]; readonly pids?: readonly number[] }

const COMMANDS: Record<string, (adapter: string, folder: string) => Promise<Outcome>> = {
  async run(adapter, folder) {
    const { program, protocol } = await openSubject(adapter)
    const options = shortRun(folder, { program, protocol, durationMs: 100, warmupMs: 0 })
    await runShort(options).catch(() => {})
    const [stored] = (await listRuns(options.resultsDir)).runs
    assert.ok(stored)
    const ofStart = /^(?:cluster-not-formed|partial-views|members-unreached)$/
    const warnings = stored.record.warnings.filter(({ code }) => ofStart.test(code))
    return { problems: warnings.map(({ message }) => message) }
  },
  async capture(subject) {
    const options = { request: { subject }, join: [], nodes: 3, probeIntervalMs: undefined, signal }
    await using target = await openTargetOrCluster(options)
    return { problems: target.warnings().map(({ message }) => message), pids: [target.pid] }
  },
  async doctor(adapter) {
    const findings = await examineImplementation(adapter, signal)
    const failed = findings.filter(({ name, status }) => status === 'missing' || name === 'process')
    return { problems: failed.map(({ detail }) => detail) }
  },
  async cluster(adapter) {
    const options = { stdin: 'status\n', environment: { COLUMNS: '200' } }
    const { stdout, stderr } = await cli(['cluster', adapter, '--nodes', '3'], options)
    const unwrapped = `${stdout}${stderr.replaceAll(/\n +/g, ' ')}`
    const problems = unwrapped.match(/(?<=(?:Warning|error): ).*[^.\n]/g) ?? []
    return { problems, pids: stdout.match(/(?<=:9000 +)\d+/g)?.map(Number) ?? [] }
  },
}

const MEMBERS = [
  { kind: 'never converges', script: IDLE, reason: ' s, no member sees another' },
  {
    kind: 'exits',
    script: `if [ $INDEX = 1 ]; then ${READY}; ${PANIC}; fi; ${IDLE}`,
    reason:
      'the cluster did not form: agent 10.77.0.2:9000 ended (exit code 7: panic: divide by zero)',
  },
  { kind: 'is behind a wrapper', script: WRAPPED, reason: undefined },
]

describe('a started cluster', { concurrency: true, skip }, () => {
  for (const { kind, script, reason } of MEMBERS) {
    for (const [name, command] of Object.entries(COMMANDS)) {
      test(`${name}, with a member that ${kind}`, async () => {
        await using folder = await temporaryFolder()
        const adapter = await adapterIn(folder.path, script)
        const { problems, pids } = await command(adapter.path, folder.path).catch(
          (error: unknown): Outcome => ({ problems: [messageOf(error)] }),
        )
        const endings = problems.map((problem) => problem.slice(-(reason ?? problem).length))
        assert.deepEqual(endings, reason === undefined ? [] : [reason])
        assert.deepEqual(adapter.survivors(), [])
        if (reason !== undefined || pids === undefined) return
        const members = (await readFile(join(folder.path, 'pids'), 'utf8')).split('\n').map(Number)
        assert.ok(pids.length > 0 && pids.every((pid) => members.includes(pid)), `${pids}`)
      })
    }
  }

  test('a run whose first member exits before it is ready leaves its exit and its output', async () => {
    await using folder = await temporaryFolder()
    const { program, protocol } = await openSubject((await adapterIn(folder.path, PANIC)).path)
    const options = shortRun(folder.path, { program, protocol, report: true })
    await assert.rejects(runShort(options), { exitCode: 1 })
    const { record } = (await listRuns(options.resultsDir)).runs[0] ?? assert.fail('no record')
    assert.deepEqual(
      record.exits?.map(({ code, lastLines }) => [code, lastLines]),
      [[7, ['panic: divide by zero']]],
    )
    assert.match(await outputIn(options.tracesDir), /panic: divide by zero/)
  })

  for (const [who, index, outcome] of [
    ['the inspected member', INSPECTED, 'target-ended'],
    ['a peer', 1, 'complete'],
  ] as const) {
    test(`a capture during which ${who} exits has that in its headline`, async () => {
      await using folder = await temporaryFolder()
      const { record, folders } = await captureWithExit(folder.path, index)
      assert.equal(record.outcome, outcome)
      assert.deepEqual(
        record.exits?.map(({ members, code }) => [members, code]),
        [[[`10.77.0.${index + 1}:9000`], 7]],
      )
      const { tone, text = '', quote } = captureDocument(record).verdict ?? {}
      assert.deepEqual([tone, quote?.at(-1)], ['bad', 'panic: divide by zero'])
      assert.match(text, /^1 of 3 members exited \(code 7\)/)
      assert.match(await outputIn(join(folders.traces, '..')), /panic: divide by zero/)
    })
  }

  test('a capture whose member exits before the tool attaches names the exit, and keeps the output', async () => {
    await using folder = await temporaryFolder()
    await assert.rejects(
      captureWithExit(folder.path, INSPECTED, true),
      /exited \(code 7\).*divide by zero/s,
    )
    assert.match(await outputIn(join(folder.path, 'traces')), /panic: divide by zero/)
  })
})

async function outputIn(tracesDir: string): Promise<string> {
  const [id = ''] = await readdir(tracesDir)
  return await readFile(join(tracesDir, id, 'events.jsonl'), 'utf8')
}

/** Makes a capture with a no-op tool. The member with this index crashes when the tool attaches, or before. */
async function captureWithExit(folder: string, index: number, isEarly = false) {
  const script = `sh -c 'echo $$ > "$FOLDER/pid-$INDEX"; exec "$@"' sh "$@"; [ $? = 0 ] || { ${PANIC}; }`
  const { path: subject } = await adapterIn(folder, script)
  const options = {
    ...shortRun(folder),
    // The exit of the inspected member ends the capture. That of a peer is awaited before it begins.
    durationMs: index === INSPECTED ? 300_000 : 100,
    request: { subject },
    join: [],
    probeIntervalMs: undefined,
  }
  return recordCapture('clinic', options, { progress() {}, note() {} }, async (capture) => {
    await using target = await capture.open(options)
    const pid = Number(await readFile(join(folder, `pid-${index}`), 'utf8'))
    const crash = async () => {
      process.kill(pid, 'SIGKILL')
      while (!target.conduct().exits?.length) await sleep(10)
    }
    if (isEarly) {
      await crash()
      await capture.warmUp(target)
    }
    const attach = async () => {
      await crash()
      return { async stop() {}, async [Symbol.asyncDispose]() {} }
    }
    const { seen: _, ...facts } = await capture.watch('watching', target, attach, undefined)
    const tool = { name: 'none', version: '', options: [] }
    const clinic = { view: 'none', page: '' }
    return { ...capture.head, ...facts, kind: 'clinic', tool, clinic, files: [], warnings: [] }
  })
}
