/** Writes a sample run to disk in the layout that `run` uses. */
import { join } from 'node:path'
import { histogramOf } from '../../analysis/metrics/latency/rtt-histogram.ts'
import type { RunRecord } from '../../analysis/records/run-record.ts'
import { writeRun } from '../../harness/store/write-run.ts'
import { type SampleRun, sampleRun } from './sample-run.ts'

/** Returns the run's id. */
export async function storeSampleRun(
  base: string,
  options: Parameters<typeof sampleRun>[0] = { agents: 3, durationS: 20 },
): Promise<string> {
  const run = sampleRun(options)
  await writeSample(join(base, 'results', run.record.id), run)
  return run.record.id
}

export async function writeSample(
  folder: string,
  { record, probes, changes }: Pick<SampleRun, 'probes' | 'changes'> & { record: RunRecord },
): Promise<void> {
  const rtts = histogramOf([probes.answerS.filter((answerS) => !Number.isNaN(answerS))])
  await writeRun(folder, record, { rtts, probes, views: changes })
}

export const SWIM_RS_LOG = `2025-06-01T10:00:00.000000Z  INFO swim_rs: Node listening on 127.0.0.1:9000
2025-06-01T10:00:01.000000Z  INFO swim_rs::protocol::node: Received ACK seq=1 from 127.0.0.1:9001 (RTT: 134.56µs)
2025-06-01T10:00:02.000000Z  INFO swim_rs::protocol::node: Received ACK seq=2 from 127.0.0.1:9002 (RTT: 1.2ms)
2025-06-01T10:00:03.000000Z  INFO swim_rs::protocol::node: Received ACK seq=3 from 127.0.0.1:9001 (RTT: 140.00µs)
2025-06-01T10:00:04.000000Z  INFO swim_rs::protocol::node: Member 127.0.0.1:9002 is now SUSPECT
2025-06-01T10:00:06.000000Z  INFO swim_rs::protocol::node: Member 127.0.0.1:9002 is now DEAD
`
