/** The guarantees that `check` applies: flags override the adapter's, which replace the defaults. */
import type { ProtocolConfig } from '../../../agent/protocol/config.ts'
import type { Guarantees } from '../../../analysis/conformance/guarantees.ts'
import type { StatedGuarantees } from '../../../analysis/conformance/limits.ts'
import { swimGuarantees } from '../../cluster/implementations/swim-guarantees.ts'
import { UserError } from '../../machine/errors.ts'
import type { CheckFlags } from './check-flags.ts'

const SYNC_INTERVAL_MS = 10_000
const BEYOND_SWIM = {
  'udp-blocked': 'SWIM does not require a TCP fallback. --guaranteed udp-blocked requires it.',
  'long-partition':
    'SWIM does not reconnect to dead members. --guaranteed long-partition requires it.',
}

export function refuseInvalidGuarantees(flags: Partial<CheckFlags>): void {
  for (const name of ['detection-time', 'repair-time', 'tolerated-pause'] as const) {
    if (flags[name] === 0) throw new UserError(`--${name} must be above zero`, { exitCode: 2 })
  }
  if ((flags['tolerated-pause'] ?? 0) >= (flags['detection-time'] ?? Number.POSITIVE_INFINITY)) {
    throw new UserError('--tolerated-pause must be shorter than --detection-time', { exitCode: 2 })
  }
  const both = flags.guaranteed?.find((name) => flags['not-guaranteed']?.includes(name))
  if (both === undefined) return
  throw new UserError(`${both} cannot be both --guaranteed and --not-guaranteed`, { exitCode: 2 })
}

export function statedGuarantees(
  flags: Partial<CheckFlags>,
  protocol: ProtocolConfig,
  declared: Guarantees | undefined,
): StatedGuarantees {
  const base: StatedGuarantees = declared ?? {
    ...swimGuarantees(protocol),
    toleratedOutageMs: undefined,
    syncIntervalMs: Math.min(SYNC_INTERVAL_MS, flags['repair-time'] ?? SYNC_INTERVAL_MS),
    notGuaranteed: BEYOND_SWIM,
  }
  const notGuaranteed = { ...base.notGuaranteed }
  for (const name of flags.guaranteed ?? []) delete notGuaranteed[name]
  for (const name of flags['not-guaranteed'] ?? [])
    notGuaranteed[name] = 'Declared with --not-guaranteed.'
  return {
    ...base,
    detectionMs: flags['detection-time'] ?? base.detectionMs,
    repairMs: flags['repair-time'] ?? base.repairMs,
    toleratedOutageMs: flags['tolerated-pause'] ?? base.toleratedOutageMs,
    retentionMs: flags.retention ?? base.retentionMs,
    notGuaranteed,
  }
}
