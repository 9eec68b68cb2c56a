/**
 * `trace-syscalls` on real agents in a real cluster: what each tool captures, how tracing affects the member, and that
 * no process is left stopped, traced or running by mistake.
 */
import assert from 'node:assert/strict'
import { mkdtempSync, readFileSync, statSync } from 'node:fs'
import { join } from 'node:path'
import { describe, type TestContext, test } from 'node:test'
import { configFrom } from '../../agent/protocol/presets.ts'
import { type CaptureRecord, parseCaptureRecord } from '../../analysis/records/capture-record.ts'
import { ProcessCluster } from '../../harness/cluster/processes/process-cluster.ts'
import { readCommandLine, readText } from '../../harness/machine/process-info.ts'
import { NETWORK_CALLS } from '../../harness/machine/tools/call-filter.ts'
import type { ToolName } from '../../harness/machine/tools/tool.ts'
import { ownAgent } from '../../harness/subjects/own-agent.ts'
import { analyzeFiles } from '../../harness/syscalls/files/analyze-files.ts'
import { recordTrace, type TraceOptions } from '../../harness/syscalls/record-trace.ts'
import { TOOLS } from '../../harness/syscalls/tracers/registry.ts'
import { startChatting } from '../support/chatting-process.ts'
import { cli } from '../support/cli.ts'
import { cliInProcess } from '../support/cli-in-process.ts'
import { emptyCharts, untunedHeap, useMocks } from '../support/mocks.ts'
import { temporaryFolder } from '../support/temporary-folder.ts'
import { toolMissing } from '../support/tool-missing.ts'

useMocks(emptyCharts, untunedHeap)

type SyscallCapture = Extract<CaptureRecord, { readonly kind: 'syscalls' }>

/** Only a hang reaches it. */
const LONG_MS = 300_000
const DATAGRAMS_MIN = 50
const TOOL_NAMES: readonly ToolName[] = ['bpftrace', 'perf', 'strace']
const missing = new Map<ToolName, string | false>()
for (const name of TOOL_NAMES) missing.set(name, await toolMissing(name))
const straceMissing = missing.get('strace')
const { signal } = new AbortController()
const silent = { progress() {}, note() {} }

function options(base: string, some: Partial<TraceOptions>): TraceOptions {
  return {
    request: {},
    join: [],
    nodes: 1,
    probeIntervalMs: undefined,
    tool: 'strace',
    calls: NETWORK_CALLS,
    filterText: 'network',
    durationMs: 2000,
    hasControl: false,
    resultsDir: join(base, 'results'),
    tracesDir: join(base, 'traces'),
    signal,
    ...some,
  }
}

/** Whether the strace that is attached to a process has recorded some datagrams. */
function hasTraced(pid: number): boolean {
  const tracer = Number(/^TracerPid:\s+(\d+)/m.exec(readText(`/proc/${pid}/status`))?.[1])
  const words = readCommandLine(tracer)
  return readText(words[words.indexOf('-o') + 1] ?? '').split('sendmsg(').length > DATAGRAMS_MIN
}

/** Traces a process until the capture has some datagrams, and then calls `end`, or interrupts it. */
function traceDatagrams(base: string, some: Partial<TraceOptions>, end?: () => void) {
  const interruption = new AbortController()
  const wanted = { ...some, durationMs: LONG_MS, signal: interruption.signal }
  const tracesDir = mkdtempSync(join(base, 'traces-'))
  return recordTrace(options(base, { ...wanted, tracesDir }), {
    ...silent,
    progress({ phase }) {
      if (phase !== 'tracing' || !hasTraced(some.request.pid)) return
      if (end === undefined) interruption.abort()
      else end()
    },
  })
}

/**
 * Starts three agents that probe ten times a second on any machine, and tracks which are ever declared dead. That takes
 * a silence of four seconds, which a tool can cause but a busy machine does not.
 */
async function startCluster(): Promise<{
  readonly cluster: ProcessCluster
  readonly dead: string[]
}> {
  const dead: string[] = []
  const cluster = await ProcessCluster.start(
    {
      program: ownAgent(),
      name: 'swimbench',
      nodes: 3,
      agentsPerProcess: 1,
      basePort: 0,
      protocol: configFrom('default', {
        probeIntervalMs: 100,
        suspicionMs: 4000,
        localHealthMax: 0,
      }),
      seed: 1,
      spans: false,
      transport: 'auto',
      environment: { SWIMBENCH_COLD: '1' },
      signal,
    },
    {
      line() {},
      event(_, event) {
        if (event.event === 'member' && event.state === 'dead') dead.push(event.peer)
      },
      ended() {},
    },
  )
  await cluster.until(() => cluster.views.agreedSinceNs !== undefined, LONG_MS, signal)
  return { cluster, dead }
}

/** Neither stopped nor traced. */
function assertFree(pid: number): void {
  const status = readFileSync(`/proc/${pid}/status`, 'utf8')
  assert.doesNotMatch(status, /^State:\s+[Tt]/m)
  assert.match(status, /^TracerPid:\s+0$/m)
}

describe('each tool', { concurrency: true }, () => {
  for (const tool of TOOL_NAMES) {
    test(`${tool}: a member is traced for ten seconds and stays in the cluster`, {
      skip: missing.get(tool) ?? false,
    }, async (context) => {
      await using base = await temporaryFolder()
      const { cluster, dead } = await startCluster()
      await using _ = cluster
      const [address = ''] = cluster.addresses
      const [pid = 0] = cluster.pids
      const wanted = { request: { address }, tool, durationMs: 10_000 }
      const { record, folders } = await recordTrace(options(base.path, wanted), silent)
      assertFree(pid)
      holdRecord(record, { tool, address, pid })
      holdCalls(record, tool, context)
      const stored = parseCaptureRecord(readFileSync(join(folders.results, 'capture.json'), 'utf8'))
      assert.ok(stored.ok && stored.record.kind === 'syscalls')
      assert.deepEqual(stored.record, JSON.parse(JSON.stringify(record)))
      const again = await analyzeFiles([join(folders.traces, TOOLS[tool].captureName)])
      assert.deepEqual(again.report.bySyscall, record.syscalls.bySyscall)
      // strace can slow a member enough to get it declared dead, which must cause a warning. The other tools must not.
      if (tool !== 'strace') assert.deepEqual(dead, [])
      else if (dead.includes(address)) {
        assert.ok(record.warnings.some(({ code }) => code === 'member-doubted'))
      }
    })
  }
})

function holdRecord(
  { outcome, tool, target, durationS, files }: SyscallCapture,
  wanted: { readonly tool: ToolName; readonly address: string; readonly pid: number },
): void {
  assert.equal(outcome, 'complete')
  assert.equal(tool.name, wanted.tool)
  assert.deepEqual(
    [target.pid, target.address, target.startedByUs],
    [wanted.pid, wanted.address, false],
  )
  assert.ok(durationS >= 9.9)
  assert.ok(files.includes(TOOLS[wanted.tool].captureName))
}

/** Every line is accounted for, and there is a round trip for nearly every probe. */
function holdCalls(
  { syscalls, warnings }: SyscallCapture,
  tool: ToolName,
  context: TestContext,
): void {
  const { lines, protocol, calls } = syscalls
  assert.ok(lines !== null && calls > 500, `${calls} calls`)
  const { lines: all, unrecognized, ...kinds } = lines
  assert.equal(unrecognized, 0, JSON.stringify(syscalls.unrecognized))
  assert.equal(
    Object.values(kinds).reduce((sum, count) => sum + count, 0),
    all,
  )
  assert.equal(lines.calls, calls)
  // strace uses the wall clock, which may be set back during the capture.
  if (tool !== 'strace') assert.equal(syscalls.inOrder, true)
  if (tool === 'perf') {
    // perf captures no payloads, so the summary must make no claims about the protocol.
    assert.equal(protocol, null)
    assert.ok(warnings.some(({ code }) => code === 'no-datagrams'))
    return
  }
  assert.ok(protocol !== null)
  const { cycles } = protocol
  context.diagnostic(
    `${cycles.pings} pings, RTT p50 ${((cycles.rtt.p50S ?? 0) * 1e6).toFixed(0)} µs`,
  )
  assert.ok(cycles.pings >= 50, `${cycles.pings} pings`)
  assert.ok(cycles.answered >= 0.9 * cycles.pings, `${cycles.answered} answered`)
  assert.ok((cycles.rtt.p50S ?? 1) < 0.1)
  assert.ok((cycles.callsPerCycle ?? 0) >= 2)
  assert.ok(syscalls.peers.length >= 2)
}

describe('a capture', { skip: straceMissing || false, concurrency: 2 }, () => {
  test('of an agent started for it includes the agent’s own reports and the tracing overhead', async () => {
    await using base = await temporaryFolder()
    const { cluster } = await startCluster()
    await using _ = cluster
    const [seed = ''] = cluster.addresses
    // Reuse the address of a member that is killed first.
    const gone = cluster.addresses[2] ?? ''
    const [, , pid = 0] = cluster.pids
    await cluster.kill(gone)
    assert.throws(() => process.kill(pid, 0))
    const { code, stdout, stderr } = await cli([
      ...['trace-syscalls', gone, '--join', seed, '--tool', 'strace', '--duration', '4s'],
      ...['--filter', 'all', '--json', '--out', base.path],
    ])
    assert.equal(code, 0, stderr)
    assert.match(stderr, /Started an agent on .*, pid \d+\./)
    const record = JSON.parse(stdout) as SyscallCapture
    assert.equal(record.target.startedByUs, true)
    assert.throws(() => process.kill(record.target.pid, 0), { code: 'ESRCH' })
    const { cost, syscalls } = record
    assert.ok((cost?.cpuCores.control ?? -1) >= 0 && (cost?.cpuCores.watched ?? -1) >= 0)
    assert.ok((cost?.rttSamples.control ?? 0) > 0 && (cost?.rttSamples.watched ?? 0) > 0)
    assert.match(cost?.rttSource ?? '', /^reported by the agent on /)
    assert.ok((syscalls.protocol?.cycles.reported?.joined ?? 0) > 0)
    assert.ok(syscalls.threads.some(({ name }) => name === 'protocol'))
  })

  test('of a process that exits mid-capture covers the time until its exit', async () => {
    await using base = await temporaryFolder()
    const { process: chatting } = await startChatting()
    await using _ = chatting
    const wanted = { request: { pid: chatting.pid } }
    const { record } = await traceDatagrams(base.path, wanted, () => chatting.signal('SIGKILL'))
    assert.equal(record.outcome, 'target-ended')
    assert.ok(record.durationS < LONG_MS / 1000)
    assert.ok(record.syscalls.calls > 0)
    assert.equal(record.syscalls.lines?.unrecognized, 0)
    assert.deepEqual(
      record.warnings.map(({ code }) => code).filter((code) => code.startsWith('target')),
      ['target-ended'],
    )
    assert.ok(record.warnings.every(({ code }) => code !== 'capture-incomplete'))
  })

  test('of another protocol is not mistaken for the built-in agent’s', async () => {
    await using base = await temporaryFolder()
    const { process: chatting } = await startChatting()
    await using _ = chatting
    const { record } = await traceDatagrams(base.path, { request: { pid: chatting.pid } })
    assert.equal(record.syscalls.protocol, null)
    assert.ok(record.syscalls.sent.datagrams > 0)
  })

  test('that is interrupted is still analysed, and the tracer detaches', async () => {
    await using base = await temporaryFolder()
    const { process: chatting, chat } = await startChatting()
    await using _ = chatting
    let timer: NodeJS.Timeout | undefined
    const args = ['trace-syscalls', '--pid', String(chatting.pid), '--tool', 'strace']
    const { code, stdout, stderr } = await cli(
      [...args, '--no-control', '--duration', '1h', '--full', '--out', base.path],
      {
        onOutput: ({ stderr: soFar }, kill) => {
          if (!/^tracing/m.test(soFar)) return
          timer ??= setInterval(() => {
            if (!hasTraced(chatting.pid)) return
            clearInterval(timer)
            kill('SIGINT')
          }, 100)
        },
      },
    ).finally(() => clearInterval(timer))
    assert.equal(code, 130, stderr)
    assert.match(stderr, /Stopping/)
    assert.match(stdout, /^System calls of /)
    assert.match(stdout, /The capture was interrupted\./)
    assert.match(stdout, /sendmsg/)
    assertFree(chatting.pid)
    await chat()
  })

  test('can be compared with another, and analysed again', async () => {
    await using base = await temporaryFolder()
    const { process: chatting } = await startChatting()
    await using _ = chatting
    const wanted = { request: { pid: chatting.pid } }
    const one = await traceDatagrams(base.path, wanted)
    const other = await traceDatagrams(base.path, { ...wanted, calls: undefined })
    const diff = await cliInProcess([
      ...['trace-syscalls', 'diff', one.record.id, other.folders.results, '--out', base.path],
    ])
    assert.equal(diff.code, 0, diff.stderr)
    assert.match(
      diff.stdout,
      new RegExp(`^ {2}A {2}${one.record.id}\n {2}B {2}${other.record.id}\n`, 'm'),
    )
    assert.match(diff.stdout, /^ {2}sendmsg +[\d.]+ +[\d.]+/m)
    const raw = join(one.folders.traces, 'strace.txt')
    assert.equal(statSync(raw).mode & 0o777, 0o600)
    const analyzed = await cli(['trace-syscalls', '-', '--json'], {
      stdin: readFileSync(raw, 'utf8'),
    })
    assert.equal(analyzed.code, 0, analyzed.stderr)
    const { tool, syscalls } = JSON.parse(analyzed.stdout)
    assert.deepEqual([tool, syscalls.calls], ['strace', one.record.syscalls.calls])
    const listed = await cliInProcess(['report', '--out', base.path])
    assert.ok(listed.stdout.includes(one.record.id), listed.stdout)
    const report = await cliInProcess(['report', one.record.id, '--out', base.path])
    assert.match(report.stdout, /System calls of /)
  })
})
