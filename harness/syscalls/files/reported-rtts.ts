/**
 * The RTTs that agents reported, by prober, target and sequence number. Reports show them beside the RTTs that were
 * measured between system calls.
 */
import { join } from 'node:path'
import type { AgentEvent } from '../../../agent/contract.ts'
import { ATTRIBUTES, SPAN_NAMES } from '../../../agent/telemetry/attributes.ts'
import type { SummaryOptions } from '../../../analysis/syscalls/metrics/summarize.ts'
import { parseAgentLine } from '../../cluster/members/parse-agent-line.ts'
import { plainAttributes, spansOf } from '../../cluster/telemetry/otlp.ts'
import { isRegular, linesIn } from '../../machine/files/read.ts'
import { jsonObject } from '../../machine/json-object.ts'

export class ReportedRtts {
  readonly #rttNs = new Map<string, number>()

  get size(): number {
    return this.#rttNs.size
  }

  add(agent: string, peer: string, sequence: number, rttNs: number): void {
    this.#rttNs.set(keyOf(agent, peer, sequence), rttNs)
  }

  /** Adds the RTTs of a `probes` event. Only transports that report the ack's arrival include its sequence number. */
  take(event: AgentEvent): void {
    if (event.event !== 'probes') return
    for (const [at, [, target, , sentNs, ackNs]] of event.rows.entries()) {
      const sequence = event.arrivals?.[at]?.[0]
      const peer = event.targets[target]
      if (sequence === undefined || peer === undefined || ackNs === null) continue
      this.add(event.agent, peer, sequence, ackNs - sentNs)
    }
  }

  /** Looks an RTT up by the probed peer, the sequence number and the prober's own address. */
  readonly lookup: NonNullable<SummaryOptions['reportedRtt']> = (peer, sequence, ownAddress) =>
    this.#rttNs.get(keyOf(ownAddress, peer, sequence))
}

function keyOf(agent: string, peer: string, sequence: number): string {
  return `${agent} ${peer} ${sequence}`
}

/** Reads the RTTs from a run's spans or, if it has none, from its agents' output. Unreadable lines are skipped. */
export async function readRunRtts(tracesFolder: string): Promise<ReportedRtts> {
  const rtts = new ReportedRtts()
  await eachLine(join(tracesFolder, 'spans.jsonl'), (line) => takeSpans(rtts, line))
  if (rtts.size === 0) {
    await eachLine(join(tracesFolder, 'events.jsonl'), (line) => takeEvent(rtts, line))
  }
  return rtts
}

async function eachLine(path: string, take: (line: string) => void): Promise<void> {
  if (!isRegular(path)) return
  for await (const line of linesIn(path)) take(line)
}

function takeSpans(rtts: ReportedRtts, line: string): void {
  // Most lines have no probe span, and are skipped without being parsed.
  if (!line.includes(ATTRIBUTES.sequence)) return
  for (const span of spansOf(jsonObject(line) ?? {}) ?? []) {
    if (span.name !== SPAN_NAMES.probe) continue
    const attributes = plainAttributes(span.attributes)
    const agent = attributes[ATTRIBUTES.agent]
    const host = String(attributes[ATTRIBUTES.peerAddress])
    const port = attributes[ATTRIBUTES.peerPort]
    const sequence = attributes[ATTRIBUTES.sequence]
    const rttS = attributes[ATTRIBUTES.rtt]
    if (typeof sequence !== 'number' || typeof rttS !== 'number') continue
    const peer = host.includes(':') ? `[${host}]:${port}` : `${host}:${port}`
    rtts.add(String(agent), peer, sequence, Math.round(rttS * 1e9))
  }
}

function takeEvent(rtts: ReportedRtts, line: string): void {
  if (!line.includes('"arrivals"')) return
  const captured = jsonObject<{ readonly line?: unknown }>(line) ?? {}
  const event = parseAgentLine(JSON.stringify(captured.line ?? null))
  if (event.ok) rtts.take(event.event)
}
