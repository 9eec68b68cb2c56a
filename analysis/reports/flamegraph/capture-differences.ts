/** Says how the two captures of a diff were set up differently, since any such difference can explain a change. */
import { formatBytes, formatDurationShort } from '../../formatting/format.ts'
import type { CaptureRecord } from '../../records/capture-record.ts'
import { shortCommand } from '../captures/short-command.ts'

/** The program that was profiled, without its version. */
export function programOf({ target: { cluster, command } }: CaptureRecord): string {
  return cluster === undefined ? shortCommand(command) : (cluster.subject ?? 'swimbench')
}

/** `The captures differ in members (4 → 8) and …`. */
export function differencesText(before: CaptureRecord, after: CaptureRecord): string {
  const [a, b] = [setUpOf(before), setUpOf(after)]
  const differences = [...new Set([...a.keys(), ...b.keys()])]
    .filter((name) => a.get(name) !== b.get(name))
    .map((name) => `${name} (${a.get(name) ?? 'not set'} → ${b.get(name) ?? 'not set'})`)
  return differences.length === 0
    ? 'the captures record the same settings'
    : `the captures differ in ${differences.join(', ')}`
}

function setUpOf(record: CaptureRecord): Map<string, unknown> {
  const { target, commit, updates, scenario, tool, environment } = record
  const { version, nodes, peers, probeIntervalMs, settings } = target.cluster ?? {}
  // Without a cluster, the commit is that of the working directory, which need not be the program's.
  const revision = target.cluster && commit
  return new Map(
    Object.entries({
      program: programOf(record),
      version,
      commit: revision ? `${revision.sha.slice(0, 8)}${revision.dirty ? '+' : ''}` : undefined,
      members: nodes,
      'scripted peers': peers,
      ...settings,
      probeIntervalMs: undefined,
      'probe interval': probeIntervalMs && formatDurationShort(probeIntervalMs / 1000),
      updates: updates && `${updates.rate}/s of ${formatBytes(updates.bytes)}`,
      scenario: scenario?.name,
      ...scenario?.options,
      profiler: tool.name,
      host: environment.host,
    }),
  )
}
