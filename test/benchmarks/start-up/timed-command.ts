/** Runs a built swimbench as a user does, and reads what its run has stored. */
import { spawn } from 'node:child_process'
import { once } from 'node:events'
import { readdirSync, readFileSync } from 'node:fs'
import { join } from 'node:path'
import type { AgentEvent, GcRow } from '../../../agent/contract.ts'
import { rowsWith } from '../../../analysis/records/probe-table.ts'
import type { RunRecord } from '../../../analysis/records/run-record.ts'
import { readRunData } from '../../../harness/store/read-run.ts'
import { temporaryFolder } from '../../support/temporary-folder.ts'

/** Seconds until the summary begins, and until the process has ended. */
export type Times = { readonly summaryS: number; readonly exitS: number }

export type Run = Times & {
  readonly record: RunRecord
  readonly probes: readonly { readonly sentAtS: number; readonly rttS: number }[]
  /** Garbage collections of the protocol threads, and the probes that overlap one of their own two members. */
  readonly collections: number
  readonly probesInCollections: number
}

export async function timed(cwd: string, ...args: string[]): Promise<Times> {
  const startMs = performance.now()
  const elapsedS = () => (performance.now() - startMs) / 1000
  const child = spawn(process.execPath, args, { cwd, stdio: ['ignore', 'pipe', 'inherit'] })
  let summaryS: number | undefined
  child.stdout.on('data', () => {
    summaryS ??= elapsedS()
  })
  const [code] = await once(child, 'close')
  if (code !== 0) throw new Error(`${args.join(' ')} exited with ${code}`)
  return { summaryS: summaryS ?? Number.NaN, exitS: elapsedS() }
}

export async function run(cli: string, ...args: string[]): Promise<Run> {
  await using folder = await temporaryFolder()
  const times = await timed(folder.path, cli, 'run', '--quiet', ...args)
  const [id = ''] = readdirSync(join(folder.path, 'results'))
  const results = join(folder.path, 'results', id)
  const record: RunRecord = JSON.parse(readFileSync(join(results, 'record.json'), 'utf8'))
  const { probes } = await readRunData(results)
  // A run that left out a baseline or its report would be quicker for the wrong reason.
  const hasBaseline = args.includes('--no-bare-rtt') || record.bareRtt?.after
  if (!hasBaseline || !probes || record.warnings.some(({ code }) => code === 'part-missing'))
    throw new Error(`${cli} did not do all the work of a run`)
  const events = readFileSync(join(folder.path, 'traces', id, 'events.jsonl'), 'utf8')
    .trimEnd()
    .split('\n')
    .map((text): AgentEvent => JSON.parse(text).line)
  return {
    ...times,
    record,
    probes: rowsWith(probes, 'acked').map((row) => ({
      sentAtS: probes.sentAtS[row],
      rttS: probes.answerS[row],
    })),
    ...collectionsIn(events),
  }
}

/** Counts from the agents' own events, because a record explains only its slowest probes. The warm-up is included. */
function collectionsIn(events: readonly AgentEvent[]) {
  const pauses = new Map<string, GcRow[]>()
  for (const event of events) {
    if (event?.event === 'stalls')
      pauses.set(event.agent, [...(pauses.get(event.agent) ?? []), ...event.gc])
  }
  const overlapping = events.flatMap((event) =>
    event?.event !== 'probes'
      ? []
      : event.rows.filter(([, target, , sentNs, ackNs]) =>
          [event.agent, event.targets[target]]
            .flatMap((agent) => pauses.get(agent) ?? [])
            .some(([fromNs, toNs]) => ackNs !== null && fromNs < ackNs && sentNs < toNs),
        ),
  )
  return {
    collections: [...pauses.values()].flat().length,
    probesInCollections: overlapping.length,
  }
}
