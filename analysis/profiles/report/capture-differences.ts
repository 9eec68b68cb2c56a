/** Says how the two captures of a diff were set up differently, since any such difference can explain a change. */

import { shortCommand } from '../../capture/short-command.ts'
import { formatBytes, formatDurationShort } from '../../formatting/format.ts'
import type { CaptureRecord } from '../../records/capture-record.ts'

/** The program that was profiled, without its version. */
export function programOf({ target: { cluster, command } }: CaptureRecord): string {
  return cluster === undefined ? shortCommand(command) : (cluster.subject ?? 'swimbench')
}

/** `The captures differ in members (4 → 8) and …`. */
export function differencesText(before: CaptureRecord, after: CaptureRecord): string {
  const [a, b] = [setUpOf(before), setUpOf(after)]
  // Older captures do not record their network.
  if (!a.get('network') || !b.get('network')) for (const side of [a, b]) side.delete('network')
  const differences = [...new Set([...a.keys(), ...b.keys()])]
    .filter((name) => a.get(name) !== b.get(name))
    .map((name) => `${name} (${a.get(name) ?? 'not set'} → ${b.get(name) ?? 'not set'})`)
  const settings =
    differences.length === 0 ? 'record the same settings' : `differ in ${differences.join(', ')}`
  const areEdited = [before, after].every(({ target, commit }) => target.cluster && commit?.dirty)
  return `the captures ${settings}${areEdited ? '; both had uncommitted changes, which may differ' : ''}`
}

function setUpOf(record: CaptureRecord): Map<string, unknown> {
  const { target, commit, updates, scenario, tool, environment } = record
  const { version, nodes, peers, probeIntervalMs, settings, world, loopback } = target.cluster ?? {}
  // The working directory has nothing to do with a process that was already running.
  const revision = target.cluster && commit
  return new Map(
    Object.entries({
      program: programOf(record),
      version,
      "the working directory's commit": revision
        ? `${revision.sha.slice(0, 8)}${revision.dirty ? '+' : ''}`
        : undefined,
      members: nodes,
      network: world && (world === 'local' ? `${loopback} loopback` : 'virtual'),
      'scripted peers': peers,
      ...settings,
      probeIntervalMs: undefined,
      'probe interval': probeIntervalMs && formatDurationShort(probeIntervalMs / 1000),
      updates: updates && `${updates.rate}/s of ${formatBytes(updates.bytes)}`,
      scenario: scenario?.name,
      ...scenario?.options,
      profiler: [tool.name, ...tool.options].join(' '),
      host: environment.host,
    }),
  )
}
