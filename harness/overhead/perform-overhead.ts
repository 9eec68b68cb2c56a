/** `overhead`: its options, and the function behind the command. */
import { resolve } from 'node:path'
import type { Overhead } from '../../analysis/overhead/overhead-document.ts'
import {
  choice,
  type Input,
  integer,
  readOptions,
  refuse,
  repeatable,
  text,
  withDefaults,
} from '../machine/option.ts'
import { requireLinux } from '../machine/platform.ts'
import { MeasurementHandle } from '../measurements/measurement.ts'
import { interleavedOptions } from '../measurements/options.ts'
import type { Session } from '../measurements/session.ts'
import { protocolOptions, settingsRequest } from '../run/options/protocol.ts'
import { swimbench } from '../subjects/own-agent.ts'
import { chooseSettings } from '../subjects/settings.ts'
import type { OverheadOptions } from './overhead.ts'
import { ARMS } from './overhead-arms.ts'

const { duration, warmup, seed, transport, resume } = interleavedOptions
// The arms differ in whether trace context is sent.
const { contextOnWire: _, ...settings } = protocolOptions
const arm = choice(ARMS.map(({ name }) => name))

export const overheadOptions = {
  duration,
  nodes: integer('Number of members in the cluster.', { char: 'n', default: 4, min: 2, max: 1000 }),
  seed,
  transport,
  resume,
  warmup: { ...warmup, default: '1s' },
  rounds: integer('Number of runs per arm. Fewer than 6 give wide confidence intervals.', {
    default: 6,
    min: 1,
    max: 1000,
  }),
  arm: repeatable(arm('Measure only this configuration and the baseline. Repeatable.')),
  keep: text('Save the runs in results/ and traces/ under this folder.', {
    placeholder: '<folder>',
  }),
  ...settings,
  // Enough probes for a p99 in a short run.
  probeInterval: { ...settings.probeInterval, default: '100ms' },
}

export async function performOverhead(callerInput: Input, session: Session): Promise<Overhead> {
  requireLinux('overhead')
  const { findOverhead, measureOverhead } = await import('./overhead.ts')
  const kind = { command: 'overhead', options: overheadOptions, find: findOverhead }
  await using owner = await MeasurementHandle.open(kind, [], callerInput)
  const options = overheadOptionsFrom(owner.input)
  owner.pin({ seed: options.seed, keep: options.keepDir })
  const context = { ...(await session.experimentContext()), owner }
  return await measureOverhead({ ...options, resumed: owner.resumed?.folder }, context)
}

export function overheadOptionsFrom(input: Input): OverheadOptions {
  const { arm, rounds, nodes, duration, warmup, transport, seed, keep, ...protocolValues } =
    withDefaults(overheadOptions, readOptions(overheadOptions, input))
  if (duration <= 0) refuse('--duration must be above zero')
  const { preset, protocol } = chooseSettings(swimbench, settingsRequest(protocolValues))
  return {
    arms: arm,
    rounds,
    nodes,
    preset,
    protocol,
    transport,
    seed,
    durationMs: duration,
    warmupMs: warmup,
    keepDir: keep && resolve(keep),
  }
}
