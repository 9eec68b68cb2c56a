/** The environment and configuration of a run, as lists of facts. */

import type { Fact } from '../../documents/document.ts'
import { formatBytes, formatDuration, formatNumber, plural } from '../../formatting/format.ts'
import {
  backendOf,
  circumstanceName,
  circumstanceText,
  settingsOf,
} from '../../metrics/circumstances.ts'
import type { RunRecord, RuntimeUse } from '../../records/run-record.ts'

type Pauses = RuntimeUse['telemetryDelay']

export function environmentFacts(record: RunRecord): Fact[] {
  const { environment: machine, implementation, commit, measuredUnder } = record
  const tools = Object.entries(machine.tools).map(
    ([tool, version]) => `${tool} ${version ?? 'not installed'}`,
  )
  return [
    ['started', record.startedAt],
    [circumstanceName('world'), circumstanceText('world', backendOf(record))],
    ['implementation', implementationText(implementation)],
    ...(implementation.notes ?? []).map((note): Fact => ['adapter note', note]),
    ['commit', commitText(commit)],
    ['instrumentation', measuredText(measuredUnder)],
    ['host', `${machine.host}, ${machine.platform} ${machine.arch}, kernel ${machine.kernel}`],
    ['CPU', `${machine.cores} × ${machine.cpuModel}`],
    ['memory', formatBytes(machine.memoryBytes)],
    ['virtualization', machine.virtualization ?? 'unknown'],
    ['frequency governor', machine.governor ?? 'unknown'],
    ['clock source', machine.clockSource ?? 'unknown'],
    ['load average at start', formatNumber(machine.loadAverage1m)],
    ['Node', `${machine.node} (V8 ${machine.v8})`],
    ['swimbench', machine.swimbench],
    ['tools', tools.length === 0 ? 'none' : tools.join(', ')],
  ]
}

export function configFacts(record: RunRecord): Fact[] {
  const settings = Object.entries(settingsOf(record)).map(
    ([key, value]): Fact => [circumstanceName(key), circumstanceText(key, value)],
  )
  return [...settings, ['seed', String(record.seed)]]
}

/**
 * Summarizes runtime pauses: `35 times, 12.4 ms in total, at most 1.20 ms`. If the longest pause may have occurred
 * during the agent's startup, the text says so.
 */
export function pausesText({ count, totalS, maxS, measuredMaxS }: Pauses): string {
  const maxNote =
    measuredMaxS !== null
      ? `, at most ${formatDuration(measuredMaxS)}`
      : maxS === null
        ? ''
        : `, none longer than the ${formatDuration(maxS)} seen at startup`
  return count === 0
    ? 'never'
    : `${plural(count, 'time')}, ${formatDuration(totalS)} in total${maxNote}`
}

function implementationText({ name, version, transport }: RunRecord['implementation']): string {
  const transportNote = transport === null ? '' : ` over ${transport}`
  return `${name}${version === null ? '' : ` ${version}`}${transportNote}`
}

function commitText(commit: RunRecord['commit']): string {
  if (commit === null) return 'not in a repository'
  const ref = commit.ref === null ? '' : ` (${commit.ref})`
  return `${commit.sha.slice(0, 12)}${ref}${commit.dirty ? ', with uncommitted changes' : ''}`
}

function measuredText(measuredUnder: RunRecord['measuredUnder']): string {
  const { spans, contextOnWire, realtime, tool, rttSource } = measuredUnder
  const context = contextOnWire ? ', trace context propagated' : ''
  const priority = realtime ? ', real-time priority' : ''
  const source = rttSource === undefined ? '' : `, RTT source: ${rttSource}`
  return `spans ${spans ? 'on' : 'off'}${context}${priority}, tool ${tool}${source}`
}
