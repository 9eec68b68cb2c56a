/**
 * Reads the same packets with a subject's decoder and by inference, and compares the two RTTs. Exits with 1 if their
 * medians or counts differ by more than 5 %.
 */
import { readFile } from 'node:fs/promises'
import { join } from 'node:path'
import { parseArgs } from 'node:util'
import { median } from 'simple-statistics'
import { formatDuration } from '../../analysis/formatting/format.ts'
import { CycleInference } from '../../harness/cluster/packets/cycle-inference.ts'
import { RunObserver } from '../../harness/cluster/packets/run-observer.ts'
import type { ObservedCycle } from '../../harness/cluster/telemetry/cycle-spans.ts'
import { run } from '../../harness/library/api.ts'
import { PacketReader, type SeenPacket } from '../../harness/network/packet-reader.ts'
import { decoderOf } from '../../harness/subjects/adapter-decoder.ts'
import { temporaryFolder } from '../support/temporary-folder.ts'
import { atMost, printTable, printTargets } from './rtt/targets.ts'

const SUBJECTS = ['swimbench', 'memberlist', 'serf', 'dskit', 'consul', 'alertmanager']
const HELP = `node test/benchmarks/inference-agreement.ts [SUBJECT[=CAPTURE]...] [--seconds N]

  SUBJECT      ${SUBJECTS.join(', ')}; all by default
  CAPTURE      the packets.pcapng of an earlier run, instead of a new run
  --seconds N  length of each run; 30 by default`
const ERROR_PERCENT_MAX = 5

const { values, positionals } = parseArgs({
  allowPositionals: true,
  options: {
    seconds: { type: 'string', default: '30' },
    help: { type: 'boolean', default: false },
  },
})

async function capture(implementation: string): Promise<Buffer> {
  await using out = await temporaryFolder()
  const duration = `${values.seconds}s`
  const { id } = await run({
    implementation,
    duration,
    packets: true,
    bareRtt: false,
    out: out.path,
  })
  return await readFile(join(out.path, 'traces', id, 'packets.pcapng'))
}

/** The RTTs in the last `--seconds` of a capture. The time before them is the warm-up. */
function readBothWays(subject: string, file: Buffer): { decodedS: number[]; inferredS: number[] } {
  const packets: SeenPacket[] = []
  new PacketReader().take(file, { packet: (packet) => packets.push(packet) })
  const endNs = packets.at(-1)?.sentNs ?? 0
  const startNs = endNs - Number(values.seconds) * 1e9
  const [decoded, inferred]: [ObservedCycle[], ObservedCycle[]] = [[], []]
  const decoder = decoderOf(subject === 'swimbench' ? subject : 'memberlist')()
  const observer = new RunObserver(decoder, (cycle) => decoded.push(cycle))
  const inference = new CycleInference()
  const firstMeasured = packets.find(({ sentNs }) => sentNs >= startNs)
  for (const packet of packets) {
    observer.take(packet)
    if (packet === firstMeasured) inference.restartCoverage(startNs)
    if (inference.add(packet)) inferred.push(...inference.analyze(packet.sentNs, (host) => host))
  }
  observer.report(endNs)
  inferred.push(...inference.analyze(endNs, (host) => host))
  const rttsS = (cycles: readonly ObservedCycle[]): number[] =>
    cycles.flatMap(({ transit: { sentNs }, answer }) =>
      answer?.by === 'target' && sentNs >= startNs ? (answer.atNs - sentNs) / 1e9 : [],
    )
  return { decodedS: rttsS(decoded), inferredS: rttsS(inferred) }
}

async function main(): Promise<void> {
  const rows: string[][] = []
  const targets = []
  for (const argument of positionals.length > 0 ? positionals : SUBJECTS) {
    const [subject = '', path] = argument.split('=')
    const file = await (path === undefined ? capture(subject) : readFile(path))
    const { decodedS, inferredS } = readBothWays(subject, file)
    const count = [decodedS.length, inferredS.length]
    const p50 = [decodedS, inferredS].map((rttsS) =>
      rttsS.length === 0 ? Number.NaN : median(rttsS),
    )
    rows.push([subject, ...count.map(String), ...p50.map((one) => formatDuration(one))])
    for (const [name, [expected = 0, actual = 0]] of Object.entries({ count, p50 })) {
      const errorPercent = Math.round(1000 * Math.abs(actual / expected - 1)) / 10
      targets.push(atMost(`${subject}: error of the ${name}, %`, errorPercent, ERROR_PERCENT_MAX))
    }
  }
  const headers = ['subject', 'decoded acks', 'inferred', 'decoded p50', 'inferred']
  printTable(
    headers.map((header, index) => ({ header, align: index === 0 ? 'left' : 'right' })),
    rows,
  )
  printTargets(targets)
  if (targets.some(({ isMet }) => !isMet)) process.exitCode = 1
}

if (values.help) console.log(HELP)
else await main()
