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
  const differences = differingSetUp(before, after).map(
    ({ name, from, to }) => `${name} (${from ?? 'not set'} → ${to ?? 'not set'})`,
  )
  const settings =
    differences.length === 0 ? 'record the same settings' : `differ in ${differences.join(', ')}`
  return `the captures ${settings}${editsText(before, after)}`
}

function editsText(before: CaptureRecord, after: CaptureRecord): string {
  if (![before, after].every(({ target, commit }) => target.cluster && commit?.dirty)) return ''
  const [one, other] = [before.commit?.changes, after.commit?.changes]
  if (!one || !other) return '; both had uncommitted changes, which may differ'
  return `; they had ${one === other ? 'the same' : 'different'} uncommitted changes`
}

/** Whether two captures differ at most in the version of their program, so that it alone can explain a difference. */
export function areSetUpAlike(before: CaptureRecord, after: CaptureRecord): boolean {
  return differingSetUp(before, after).every(({ name }) => name === 'version' || name === 'commit')
}

function differingSetUp(
  before: CaptureRecord,
  after: CaptureRecord,
): { readonly name: string; readonly from: unknown; readonly to: unknown }[] {
  const [a, b] = [setUpOf(before), setUpOf(after)]
  // Older captures do not record their network.
  if (!a.get('network') || !b.get('network')) for (const side of [a, b]) side.delete('network')
  return [...new Set([...a.keys(), ...b.keys()])]
    .map((name) => ({ name, from: a.get(name), to: b.get(name) }))
    .filter(({ from, to }) => from !== to)
}

function setUpOf(record: CaptureRecord): Map<string, unknown> {
  const { target, commit, updates, scenario, tool, environment } = record
  const { version, nodes, peers, probeIntervalMs, settings, world, loopback } = target.cluster ?? {}
  // The recorded commit has nothing to do with a process that was already running.
  const revision = target.cluster && commit
  return new Map(
    Object.entries({
      program: programOf(record),
      version,
      commit: revision ? `${revision.sha.slice(0, 8)}${revision.dirty ? '+' : ''}` : undefined,
      members: nodes,
      network: world && (world === 'local' ? `${loopback} loopback` : 'virtual'),
      'scripted peers': peers,
      'replayed pings': record.kind === 'flamegraph' && record.profile.replay ? 'yes' : 'no',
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
