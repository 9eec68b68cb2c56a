/**
 * Compares the probe cycles inferred from packets with those that the members themselves report for the same run. The
 * members' messages are scrambled and all have the same size. Exits with 1 if a target is missed.
 */
import { readdir, readFile } from 'node:fs/promises'
import { join } from 'node:path'
import { parseArgs } from 'node:util'
import { median } from 'simple-statistics'
import type { ProbeRow } from '../../agent/contract.ts'
import { ATTRIBUTES } from '../../agent/telemetry/attributes.ts'
import { formatDuration } from '../../analysis/formatting/format.ts'
import type { RunRecord } from '../../analysis/records/run-record.ts'
import { run } from '../../harness/library/api.ts'
import { temporaryFolder } from '../support/temporary-folder.ts'
import { atMost, printTable, printTargets } from './rtt/targets.ts'

const HELP = `node test/benchmarks/inferred-rtt.ts [--seconds N] [--period S] [--only TEXT]

  --seconds N  length of each run; 15 by default
  --period S   probe interval in seconds; 0.2 by default
  --only TEXT  only the cases whose name matches this regular expression`

const { values } = parseArgs({
  options: {
    seconds: { type: 'string', default: '15' },
    period: { type: 'string', default: '0.2' },
    only: { type: 'string', default: '' },
    help: { type: 'boolean', default: false },
  },
})

type Case = {
  readonly name: string
  readonly flags?: string
  readonly network?: { readonly loss?: string; readonly delay?: string }
}

const MEMBER = 'test/fixtures/adapters/probing-member.py'
const PLANTED_S = 400e-6
const CASES: readonly Case[] = [
  { name: 'plain' },
  { name: 'planted delay', flags: `--answer-delay ${PLANTED_S}` },
  { name: 'gossip after the ping, second port', flags: '--gossip after-ping --other-port' },
  { name: 'gossip after the ack', flags: '--gossip after-ack' },
  { name: 'gossip on its own timer', flags: '--gossip timer' },
  { name: 'probes in phase', flags: '--in-phase' },
  { name: '10 % loss, 3 ms delay', network: { loss: '10%', delay: '3ms' } },
  { name: 'heartbeats', flags: '--gossip only' },
  { name: 'heartbeats in phase', flags: '--gossip only --in-phase' },
]

type Result = Case & { readonly record: RunRecord; readonly own: readonly ProbeRow[] }

async function measure(one: Case): Promise<Result> {
  await using out = await temporaryFolder()
  await using reports = await temporaryFolder()
  const flags = `--period ${values.period} --report ${reports.path} ${one.flags ?? ''}`
  const record = await run({
    implementation: `python3 ${MEMBER} {address} {peers} ${flags}`,
    duration: `${values.seconds}s`,
    bareRtt: false,
    out: out.path,
    ...one.network,
  })
  const files = await readdir(reports.path)
  const texts = await Promise.all(files.map((file) => readFile(join(reports.path, file), 'utf8')))
  const rows = texts.join('').split('\n').filter(Boolean)
  // A cycle's span uses the members' clock, while the record gives its time since the start of the measurement.
  const traced = record.slowest.find(({ spans }) => spans.length > 0)
  const beganNs =
    Number(traced?.spans[0]?.attributes[ATTRIBUTES.monotonicNs]) - (traced?.atS ?? 0) * 1e9
  const own = rows
    .map((row) => JSON.parse(row) as ProbeRow)
    .filter(({ 3: sentNs }) => sentNs >= beganNs && sentNs < beganNs + record.durationS * 1e9)
  return { ...one, record, own }
}

function ownRttsS({ own }: Result): number[] {
  return own.flatMap(([, , , sentNs, ackNs, outcome]) =>
    outcome === 'acked' ? ((ackNs ?? 0) - sentNs) / 1e9 : [],
  )
}

function errorPercent(actual: number | null | undefined, expected: number): number {
  return Math.round(1000 * Math.abs((actual ?? Number.NaN) / expected - 1)) / 10
}

/** The cycle count is unknown once a doubtful pair is left out. The same limit then applies to the samples. */
function countTarget(result: Result): ReturnType<typeof atMost> {
  const { name, record, own } = result
  if (name.startsWith('heartbeats'))
    return atMost(`${name}: RTT samples`, record.rtt?.count ?? 0, 0)
  if (record.probes.sent !== null)
    return atMost(
      `${name}: error of the cycle count, %`,
      errorPercent(record.probes.sent, own.length),
      2,
    )
  const error = errorPercent(record.rtt?.count ?? 0, ownRttsS(result).length)
  return atMost(`${name}: cycles unknown, error of the sample count, %`, error, 2)
}

async function main(): Promise<void> {
  const results: Result[] = []
  for (const one of CASES.filter(({ name }) => new RegExp(values.only).test(name))) {
    results.push(await measure(one))
  }
  const headers = ['case', 'own cycles', 'inferred', 'own acks', 'inferred', 'own p50', 'inferred']
  printTable(
    headers.map((header, index) => ({ header, align: index === 0 ? 'left' : 'right' })),
    results.map((result) => {
      const [{ name, record, own }, rttsS] = [result, ownRttsS(result)]
      const counts = [own.length, record.probes.sent, rttsS.length, record.rtt?.count]
      const medians = [rttsS.length === 0 ? null : median(rttsS), record.rtt?.p50]
      return [name, ...counts.map((count) => String(count ?? '–')), ...medians.map(formatDuration)]
    }),
  )
  for (const { name, record } of results) {
    if (record.rttWithheld !== undefined) console.log(`${name}: ${record.rttWithheld}`)
  }
  const targets = results.map(countTarget)
  const [plain, planted] = ['plain', 'planted delay'].map(
    (name) => results.find((result) => result.name === name)?.record,
  )
  if (plain !== undefined && planted !== undefined) {
    const foundS = (planted.rtt?.p50 ?? Number.NaN) - (plain.rtt?.p50 ?? Number.NaN)
    targets.push(atMost('error of the planted 400 µs, %', errorPercent(foundS, PLANTED_S), 20))
  }
  printTargets(targets)
  if (targets.some(({ isMet }) => !isMet)) process.exitCode = 1
}

if (values.help) console.log(HELP)
else await main()
