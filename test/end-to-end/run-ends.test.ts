/** A run always terminates and keeps its measurements, whenever it is interrupted and even if its files are deleted. */
import assert from 'node:assert/strict'
import { existsSync } from 'node:fs'
import { readdir, readFile, rm } from 'node:fs/promises'
import { join } from 'node:path'
import { describe, test } from 'node:test'
import { parseRunRecord } from '../../analysis/records/run-record.ts'
import { INTERRUPTED_EXIT_CODE } from '../../harness/machine/errors.ts'
import { descendantsOf, listPids, readCommandLine } from '../../harness/machine/process-info.ts'
import { registerScenario } from '../../harness/run/scenarios/find-scenario.ts'
import { cli } from '../support/cli.ts'
import { emptyCharts, untunedHeap, useMocks } from '../support/mocks.ts'
import { networkMissing } from '../support/network-missing.ts'
import {
  agentPids,
  isGone,
  PATIENT,
  runShort,
  shortRun,
  withSamples,
} from '../support/short-run.ts'
import { temporaryFolder } from '../support/temporary-folder.ts'

useMocks(emptyCharts, untunedHeap)

const noNetwork = await networkMissing()
const RUN = [
  ...['run', '--base-port', '0', '--probe-interval', '100ms', '--warmup', '300ms'],
  '--no-spans',
]
const PLAIN_RUN = [...RUN, '--no-bare-rtt']
const PAIR = ['--nodes', '2']
/** The agents skip their JIT warm-up, which is most of a short run's CPU time. */
const environment = { SWIMBENCH_COLD: '1' }
/** The delay before a second Ctrl-C. Signals in quick succession count as one, because npm delivers each twice. */
const AGAIN_AFTER_MS = 700

describe('Ctrl-C', { concurrency: 2 }, () => {
  for (const [phase, isMeasured] of [
    ['baseline RTT', false],
    ['starting', false],
    ['warming up', false],
    // cli-run.test.ts interrupts the measurement.
    ['stopping', true],
    ['recording', true],
  ] as const) {
    test(`while the run is ${phase} shuts it down cleanly`, async () => {
      await using base = await temporaryFolder()
      let isSent = false
      const run = phase === 'baseline RTT' ? RUN : PLAIN_RUN
      // However late the signal comes, it finds the run still going. Only the last two phases can end before it.
      const isEnding = phase === 'stopping' || phase === 'recording'
      const duration = ['--duration', isEnding ? '1s' : '5m']
      const { code, stderr } = await cli([...run, ...PAIR, ...duration, '--out', base.path], {
        ...(phase !== 'starting' && { environment }),
        onOutput({ stderr: soFar }, kill) {
          if (isSent || !soFar.includes(phase)) return
          isSent = true
          kill('SIGINT')
        },
      })
      assert.ok(isSent, stderr)
      assert.ok(code === INTERRUPTED_EXIT_CODE || (isEnding && code === 0), `${code}: ${stderr}`)
      const runs = await readdir(join(base.path, 'results')).catch(() => [])
      const records = runs.filter((id) => existsSync(join(base.path, 'results', id, 'record.json')))
      if (isMeasured) assert.equal(records.length, 1, stderr)
    })
  }

  test('pressed twice ends the run immediately', async () => {
    await using base = await temporaryFolder()
    let firstAtMs = 0
    const { code } = await cli([...PLAIN_RUN, ...PAIR, '--duration', '5m', '--out', base.path], {
      environment,
      onOutput({ stderr }, kill) {
        if (firstAtMs > 0 || !stderr.includes('measuring')) return
        firstAtMs = performance.now()
        kill('SIGINT')
        setTimeout(() => kill('SIGINT'), AGAIN_AFTER_MS)
      },
    })
    assert.equal(code, INTERRUPTED_EXIT_CODE)
  })
})

test('Ctrl-C during fault injection leaves no member and no network behind', {
  skip: noNetwork,
}, async () => {
  await using base = await temporaryFolder()
  // The seed marks this run's command, so it must differ from that of any other test process.
  const seed = String(3e9 + process.pid)
  const scenario = ['--nodes', '3', '--scenario', 'partition', '--duration', '60s', '--seed', seed]
  let started: readonly number[] = []
  let switches = 0
  const { code, stderr } = await cli([...PLAIN_RUN, ...scenario, '--out', base.path], {
    environment,
    onOutput({ stderr: soFar }, kill) {
      if (started.length > 0 || !soFar.includes('cut: ')) return
      const commands = listPids().filter((pid) => readCommandLine(pid).includes(seed))
      const children = commands.flatMap(descendantsOf).map(({ pid }) => pid)
      const ofSwitch = children.filter((pid) => /switch\/main/.test(readCommandLine(pid).join()))
      started = [...commands, ...ofSwitch]
      switches = ofSwitch.length
      kill('SIGINT')
    },
  })
  assert.equal(code, INTERRUPTED_EXIT_CODE, stderr)
  assert.equal(switches, 1)
  assert.deepEqual(
    started.filter((pid) => !isGone(pid)),
    [],
  )
  const members = await agentPids(join(base.path, 'traces'), 3)
  assert.deepEqual(
    members.filter((pid) => !isGone(pid)),
    [],
  )
})

test('a run whose captures are deleted mid-run still writes its record, which says what is missing', async () => {
  await using base = await temporaryFolder()
  using scenario = registerScenario({
    summary: 'Deletes the captures.',
    run: () => rm(join(base.path, 'traces'), { recursive: true }),
  })
  const options = shortRun(base.path, {
    scenario: scenario.key,
    nodes: 2,
    protocol: PATIENT,
    report: true,
    spans: true,
    isCold: true,
    ...withSamples(11),
  })
  const record = await runShort(options)
  assert.equal(record.outcome, 'complete')
  assert.ok(record.rtt.count > 10)
  const missing = record.warnings.filter(({ code }) => code === 'part-missing')
  assert.match(
    missing[0]?.message ?? '',
    /^spans of the slowest cycles could not be produced: ENOENT/,
  )
  const folder = join(options.resultsDir, record.id)
  assert.ok(existsSync(join(folder, 'report.html')))
  const { notes: _, ...written } = record
  const text = await readFile(join(folder, 'record.json'), 'utf8')
  assert.deepEqual(parseRunRecord(text), { ok: true, record: written })
})
