/** Complete runs with real agents: the results that they store, and how they handle interruptions and failures. */
import assert from 'node:assert/strict'
import { existsSync } from 'node:fs'
import { readdir, readFile } from 'node:fs/promises'
import { join } from 'node:path'
import { describe, test } from 'node:test'
import { setTimeout as sleep } from 'node:timers/promises'
import { ATTRIBUTES, SPAN_NAMES } from '../../agent/telemetry/attributes.ts'
import { parseRunRecord, type RunRecord } from '../../analysis/records/run-record.ts'
import { plainAttributes, spansOf } from '../../harness/cluster/telemetry/otlp.ts'
import { Receiver } from '../../harness/cluster/telemetry/receiver.ts'
import { UserError } from '../../harness/machine/errors.ts'
import { recordRun } from '../../harness/run/run.ts'
import type { RunOptions } from '../../harness/run/run-options.ts'
import { registerScenario } from '../../harness/run/scenarios/find-scenario.ts'
import type { Scenario } from '../../harness/run/scenarios/scenario.ts'
import { readRunData } from '../../harness/store/read-run.ts'
import { emptyCharts, untunedHeap, useMocks } from '../support/mocks.ts'
import { REALTIME_MISSING } from '../support/realtime.ts'
import {
  agentPids,
  isGone,
  PATIENT,
  runShort,
  SELF_HEALING,
  shortRun,
  withSamples,
} from '../support/short-run.ts'
import { temporaryFolder } from '../support/temporary-folder.ts'
import { type ToldRecord, told } from '../support/told-record.ts'

useMocks(emptyCharts, untunedHeap)

/** Only a hang reaches it. */
const LONG_MS = 300_000
/** No stall of a busy machine delays a member's report by more. */
const LATE_REPORT_S = 4
/** A member that a busy machine has silenced briefly is suspected, but is not dead by the time it is killed. */
const DETECTING = { ...SELF_HEALING, suspicionMs: 2000 }

function steadyRun(base: string, some: Partial<RunOptions> = {}): RunOptions {
  return shortRun(base, { nodes: 2, protocol: PATIENT, isCold: true, ...withSamples(20), ...some })
}

function assertBalanced(counts: ToldRecord['probes']): void {
  assert.equal(counts.intended, counts.sent + counts.skipped)
  const { sent, acked, ackedIndirect, timedOut, inFlight } = counts
  assert.equal(sent, acked + ackedIndirect + timedOut + inFlight)
}

/** The RTT of the slowest directly acked cycle. In `slowest`, cycles without a direct ack come first. */
function slowestAnswered({ slowest }: RunRecord): number | null | undefined {
  return slowest.find(({ outcome }) => outcome === 'acked')?.answerS
}

/** Warnings that a short run or a busy machine can cause. */
const EXPECTED_DOUBTS = [
  'dirty-tree',
  'no-fonts',
  'busy-machine',
  'cpu-stolen',
  'cores-exhausted',
  'cycles-skipped',
  'protocol-gc-pause',
  'telemetry-delayed',
  'probes-timed-out',
  'false-positives',
]

/** The warnings that are right if a member did not run for seconds. */
const AFTER_A_STALL = ['agents-silent', 'members-stalled', 'members-not-probing']

function doubts({ warnings, runtime, perAgent, implementation }: RunRecord): string[] {
  const intervalS = Number(implementation.settings['probeIntervalS'])
  const skippedS = perAgent.map(({ probes }) => (probes.skipped ?? 0) * intervalS)
  const hasStalled = Math.max(...skippedS, runtime?.telemetryDelay.measuredMaxS ?? 0) > 1
  const expected = [...EXPECTED_DOUBTS, ...(hasStalled ? AFTER_A_STALL : [])]
  return warnings.map(({ code }) => code).filter((code) => !expected.includes(code))
}

describe('a steady run', () => {
  test('stores a complete record, captures and report, and leaves no process running', async (t) => {
    await using base = await temporaryFolder()
    const options = steadyRun(base.path, {
      durationMs: 3000,
      nodes: 4,
      report: true,
      spans: true,
      isCold: false,
    })
    let pids: readonly number[] = []
    const { notes: _, ...record } = await runShort(options, (found) => {
      pids = found
    })
    const results = join(options.resultsDir, record.id)
    const traces = join(options.tracesDir, record.id)

    assert.equal(record.outcome, 'complete')
    assert.deepEqual(parseRunRecord(await readFile(join(results, 'record.json'), 'utf8')), {
      ok: true,
      record,
    })
    assert.deepEqual(doubts(record), [])
    assert.ok(record.durationS > 2.9)
    assert.equal(record.config.requestedDurationS, 3)
    assert.ok(record.convergenceS !== null && record.convergenceS > 0)
    assert.equal(record.commit === null, !existsSync('.git'))

    assertBalanced(record.probes)
    for (const agent of record.perAgent) {
      assertBalanced(agent.probes as ToldRecord['probes'])
      assert.equal(agent.outcome, 'stopped')
      assert.equal(agent.exit?.code, 0)
      assert.ok(agent.cpuCores !== null && agent.cpuCores >= 0 && agent.rssBytes !== null)
    }
    const onGrid = (4 * record.durationS) / 0.15
    // Skipped cycles are counted until a member reports, which a stall can delay beyond the measurement.
    const { intended, sent } = record.probes
    assert.ok(0.5 * onGrid < intended && sent < 1.2 * onGrid, `${sent} of ${intended} cycles sent`)
    assert.ok(intended < 1.2 * onGrid + (4 * LATE_REPORT_S) / 0.15, `${intended} cycles`)
    assert.equal(record.rtt.count, record.probes.acked)
    assert.equal(record.relayed.count, record.probes.ackedIndirect)
    const { count = 0, bytes = 0 } = record.messages.byType['ping'] ?? {}
    assert.ok(count >= record.probes.sent && bytes >= 9 * count)

    const { spans, exported, dropped, received } = record.telemetry
    assert.ok(spans >= record.probes.acked * 2)
    assert.deepEqual([exported, dropped, received], [spans, 0, spans])

    assert.deepEqual((await readdir(traces)).sort(), [
      'events.jsonl',
      'metrics.jsonl',
      'spans.jsonl',
    ])
    const written = await readdir(results)
    for (const name of [
      'probes.csv.gz',
      'record.json',
      'report.html',
      'report.md',
      'rtt.hdr',
      'views.csv',
    ]) {
      assert.ok(written.includes(name), name)
    }
    assert.deepEqual(
      written.filter((name) => name.startsWith('.')),
      ['.swimbench'],
    )

    assert.equal(pids.length, 4)
    assert.deepEqual(
      pids.filter((pid) => !isGone(pid)),
      [],
    )

    await t.test('has the same RTTs in its spans as in its report', async () => {
      const text = await readFile(join(options.tracesDir, record.id, 'spans.jsonl'), 'utf8')
      const inSpans = new Set<number>()
      for (const line of text.trimEnd().split('\n')) {
        for (const span of spansOf(JSON.parse(line)) ?? []) {
          if (span.name !== SPAN_NAMES.probe) continue
          const attributes = plainAttributes(span.attributes)
          inSpans.add(Math.round(Number(attributes[ATTRIBUTES.rtt]) * 1e9))
        }
      }
      const { probes, problems } = await readRunData(join(options.resultsDir, record.id))
      assert.deepEqual(problems, [])
      const answered = [...(probes?.answerS ?? [])].filter((answerS) => !Number.isNaN(answerS))
      assert.equal(answered.length, record.rtt.count + record.relayed.count)
      assert.deepEqual(
        answered.filter((answerS) => !inSpans.has(Math.round(answerS * 1e9))),
        [],
      )
      assert.equal(record.slowest.length, 10)
      assert.equal(slowestAnswered(record), record.rtt.max)
      for (const { spans } of record.slowest) assert.ok(spans.length >= 2)
    })
  })

  test('on virtual time lasts its duration, and has every cycle of that time', async () => {
    await using base = await temporaryFolder()
    const { durationS, probes, warnings } = await runShort(
      shortRun(base.path, { durationMs: 3000, nodes: 4, isSimulated: true }),
    )
    assert.deepEqual([durationS, probes.intended, probes.skipped], [3, 80, 0])
    assert.deepEqual(
      warnings.filter(({ code }) => AFTER_A_STALL.includes(code)),
      [],
    )
  })

  // Real members need a suspicion timeout that outlasts their run, so they could not show a false death.
  test('on virtual time has no false positive, although it outlasts many suspicion timeouts', async () => {
    await using base = await temporaryFolder()
    const { falsePositives } = await runShort(
      shortRun(base.path, { protocol: DETECTING, durationMs: 30_000, nodes: 4, isSimulated: true }),
    )
    assert.partialDeepStrictEqual(falsePositives, { suspicions: 0, deaths: 0 })
  })

  test('links the target’s span into the trace when messages carry trace context', async () => {
    await using base = await temporaryFolder()
    const options = steadyRun(base.path, {
      protocol: { ...PATIENT, contextOnWire: true },
      spans: true,
    })
    const record = await runShort(options)
    const names = record.slowest.flatMap(({ spans }) => spans.map(({ name }) => name))
    assert.ok(names.includes(SPAN_NAMES.ack))
    assert.equal(record.measuredUnder.contextOnWire, true)
    assert.deepEqual(doubts(record), [])
  })

  test('records that the agents had real-time priority', { skip: REALTIME_MISSING }, async () => {
    await using base = await temporaryFolder()
    const record = await runShort(steadyRun(base.path, { realtime: true, isCold: false }))
    assert.equal(record.measuredUnder.realtime, true)
    assert.deepEqual(doubts(record), [])
  })

  test('can host many agents in few processes, and run without spans', async () => {
    await using base = await temporaryFolder()
    const options = steadyRun(base.path, { nodes: 10, agentsPerProcess: 4 })
    const record = await runShort(options)
    assert.deepEqual(doubts(record), [])
    assert.equal(record.outcome, 'complete')
    assert.equal(new Set(record.perAgent.map(({ pid }) => pid)).size, 3)
    assertBalanced(record.probes)
    assert.deepEqual(record.telemetry, {
      spans: 0,
      exported: 0,
      dropped: 0,
      eventsDropped: 0,
      received: 0,
    })
    assert.deepEqual(await readdir(join(options.tracesDir, record.id)), ['events.jsonl'])
    assert.equal(record.slowest.length, 10)
    assert.equal(slowestAnswered(record), record.rtt.max)
    for (const { spans, traceId } of record.slowest) assert.deepEqual([spans, traceId], [[], null])
  })

  test('exports telemetry to the endpoint that the user configured', async () => {
    await using base = await temporaryFolder()
    let lines = 0
    await using elsewhere = await Receiver.start({
      traces: async () => void lines++,
      metrics: async () => {},
    })
    const environment = elsewhere.environment()
    Object.assign(process.env, environment)
    try {
      const record = await runShort(steadyRun(base.path, { spans: true }))
      assert.equal(record.telemetry.received, 0)
      assert.equal(elsewhere.spansReceived, record.telemetry.exported)
      assert.ok(lines > 0)
    } finally {
      for (const name of Object.keys(environment)) delete process.env[name]
    }
  })
})

describe('a crash run', () => {
  const threeCrashes = { scenario: 'crash', nodes: 4, scenarioOptions: { crashes: 3 }, seed: 5 }

  test('on virtual time has no suspicion before a crash', async () => {
    await using base = await temporaryFolder()
    const { detection } = await runShort(
      shortRun(base.path, { ...threeCrashes, isSimulated: true }),
    )
    assert.deepEqual(
      detection.map(({ firstSuspectS }) => (firstSuspectS ?? 0) > 0),
      [true, true, true],
    )
  })

  test('records full detection of every crash, and every rejoin', async () => {
    await using base = await temporaryFolder()
    const record = await runShort(
      shortRun(base.path, { ...threeCrashes, protocol: DETECTING, isCold: true }),
    )
    assert.equal(record.outcome, 'complete')
    assert.equal(record.detection.length, 3)
    for (const crash of record.detection) {
      assert.deepEqual([crash.survivors, crash.detectedBy], [3, 3])
      const { firstSuspectS, firstDeadS, allDeadS, backAtS, rejoinedAtS, goneAtS } = crash
      assert.ok(firstSuspectS !== null && firstDeadS !== null && allDeadS !== null)
      assert.ok(backAtS !== null && rejoinedAtS !== null)
      // It is zero if the member was already suspected, as it may be on a busy machine.
      assert.ok(0 <= firstSuspectS && firstSuspectS < firstDeadS && firstDeadS <= allDeadS)
      assert.ok(goneAtS + allDeadS < backAtS && backAtS < rejoinedAtS)
    }
    assert.deepEqual(
      record.faults.map(({ kind, to, endedAtS }) => [kind, to, endedAtS]),
      record.detection.map(({ member, backAtS }) => ['crash', [member], backAtS]),
    )
    const victims = new Set(record.detection.map(({ member }) => member))
    for (const { agent, outcome, exit } of record.perAgent) {
      assert.equal(outcome, victims.has(agent) ? 'killed' : 'stopped')
      assert.equal(exit?.signal === 'SIGKILL', victims.has(agent))
    }
    assertBalanced(record.probes)
    assert.equal(record.notes.filter((note) => note.startsWith('killed')).length, 3)
  })

  test('kills the same members when given the same seed', async () => {
    const victims = async () => {
      await using base = await temporaryFolder()
      const options = shortRun(base.path, {
        scenario: 'crash',
        nodes: 4,
        scenarioOptions: { crashes: 2 },
        seed: 9,
        protocol: SELF_HEALING,
        isSimulated: true,
      })
      const record = await runShort(options)
      const order = record.perAgent.map(({ agent }) => agent)
      return record.faults.map(({ to }) => order.indexOf(to?.[0] ?? ''))
    }
    const [first, second] = await Promise.all([victims(), victims()])
    assert.equal(first.length, 2)
    assert.deepEqual(first, second)
  })
})

describe('an interruption', () => {
  test('stops the agents and keeps the measurements', async () => {
    await using base = await temporaryFolder()
    const controller = new AbortController()
    const options = steadyRun(base.path, {
      durationMs: LONG_MS,
      signal: controller.signal,
      report: true,
      // Agents report a full batch of cycles without being asked.
      protocol: { ...PATIENT, probeIntervalMs: 50, probeTimeoutMs: 40 },
    })
    const record = told(
      await recordRun(options, {
        progress: ({ probes }) => void (probes > 100 && controller.abort()),
        note() {},
      }),
    )
    const pids = await agentPids(options.tracesDir, 2)
    assert.equal(record.outcome, 'interrupted')
    assert.ok(record.durationS < options.durationMs / 1000)
    assert.ok(record.rtt.count > 10)
    assertBalanced(record.probes)
    assert.deepEqual(doubts(record), ['run-interrupted'])
    assert.deepEqual(
      pids.filter((pid) => !isGone(pid)),
      [],
    )
    assert.ok(existsSync(join(options.resultsDir, record.id, 'report.html')))
  })

  test('before anything was measured leaves no run', async () => {
    await using base = await temporaryFolder()
    const controller = new AbortController()
    const { program } = shortRun(base.path)
    let starts = 0
    const options = shortRun(base.path, {
      signal: controller.signal,
      // Only the first member is an agent. The others never become ready, so the run cannot begin to measure.
      program: {
        ...program,
        start: (member) =>
          starts++ === 0 ? program.start(member) : { file: 'sh', args: ['-c', 'read line'] },
      },
    })
    const running = runShort(options)
    const [pid = 0] = await agentPids(options.tracesDir)
    controller.abort()
    await assert.rejects(running, (error) => error instanceof UserError && error.exitCode === 130)
    assert.equal(isGone(pid), true)
    assert.deepEqual(await readdir(options.resultsDir), [])
  })
})

describe('an agent that exits unexpectedly', () => {
  test('is named in the record, and the run continues without it', async () => {
    await using base = await temporaryFolder()
    using scenario = registerScenario({
      summary: 'Lasts until a member has exited and is declared dead.',
      async run(stage) {
        const { members } = stage
        const [, pid] = await agentPids(options.tracesDir, members.length)
        process.kill(pid ?? assert.fail('no second agent'), 'SIGABRT')
        await stage.until(() => stage.members.length < members.length, LONG_MS)
        await stage.declaredDead(members.find((one) => !stage.members.includes(one)) ?? '')
      },
    } satisfies Scenario)
    const options: RunOptions = shortRun(base.path, {
      scenario: scenario.key,
      nodes: 4,
      protocol: DETECTING,
      isCold: true,
    })
    const record = await runShort(options)
    assert.equal(record.outcome, 'complete')
    const died = record.perAgent.filter(({ outcome }) => outcome === 'died')
    assert.equal(died.length, 1)
    assert.equal(died[0]?.exit?.signal, 'SIGABRT')
    assert.ok((died[0]?.exit?.atS ?? -1) >= 0)
    assert.deepEqual(
      record.faults.map(({ kind, to }) => [kind, to]),
      [['died', [died[0]?.agent]]],
    )
    assert.deepEqual(record.detection, [], 'it is not an injected crash')
    const { views = [] } = await readRunData(join(options.resultsDir, record.id))
    const deaths = views.filter(
      ({ member, status }) => member === died[0]?.agent && status === 'dead',
    )
    assert.equal(new Set(deaths.map(({ agent }) => agent)).size, 3)
    const codes = record.warnings.map(({ code }) => code)
    assert.ok(codes.includes('agent-died') && codes.includes('agent-last-words'))
    assert.equal(record.notes.length, 1)
    assertBalanced(record.probes)
  })

  test('ends the run early as failed if it was the last agent', async () => {
    await using base = await temporaryFolder()
    const options = steadyRun(base.path, { durationMs: LONG_MS })
    const record = await runShort(options, async (pids) => {
      await sleep(500)
      for (const pid of pids) process.kill(pid, 'SIGKILL')
    })
    assert.equal(record.outcome, 'failed')
    assert.ok(record.durationS < options.durationMs / 1000)
    assert.equal(
      record.perAgent.every(({ outcome }) => outcome === 'died'),
      true,
    )
    assertBalanced(record.probes)
  })
})
