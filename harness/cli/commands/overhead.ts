/** `swimbench overhead`: what measuring costs what it measures. */
import { resolve } from 'node:path'
import type { Overhead as Measured } from '../../../analysis/reports/overhead-document.ts'
import { interleavedOptions } from '../../library/options/interleaved.ts'
import { protocolOptions, settingsRequest } from '../../library/options/protocol.ts'
import { setIn } from '../../library/options/recorded-command.ts'
import { INTERRUPTED_EXIT_CODE } from '../../machine/errors.ts'
import { choice, type Input, integer, refuse, repeatable, text } from '../../machine/option.ts'
import type { OverheadOptions } from '../../measurements/overhead.ts'
import { ARMS } from '../../measurements/overhead-arms.ts'
import { swimbench } from '../../subjects/own-agent.ts'
import { chooseSettings } from '../../subjects/settings.ts'
import { ReportCommand } from '../command-line/base-command.ts'
import { flagsOf, valuesOf } from '../flags/option-flags.ts'
import { terminalOptions } from '../flags/terminal-options.ts'

const { duration, warmup, nodes, seed, transport, resume } = interleavedOptions
// The arms differ in whether trace context is sent.
const { contextOnWire: _, ...settings } = protocolOptions
const arm = choice(ARMS.map(({ name }) => name))

const options = {
  duration,
  nodes,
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
  quiet: terminalOptions.quiet,
  ...settings,
  // Enough probes for a p99 in a short run.
  probeInterval: { ...settings.probeInterval, default: '100ms' },
}

export function overheadOptionsFrom(flags: Input): OverheadOptions {
  const { arm, rounds, nodes, duration, warmup, transport, seed, keep, ...rest } = valuesOf(
    options,
    flags,
  )
  if (duration <= 0) refuse('--duration must be above zero')
  const { preset, protocol } = chooseSettings(swimbench, settingsRequest(rest))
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

export default class Overhead extends ReportCommand {
  static override summary = 'Measure the overhead of spans, bpftrace and strace.'
  static override description =
    'Runs the same cluster in several configurations (arms): without telemetry, with spans, with ' +
    'trace context in messages, and with spans under each available tracer. Each round runs every ' +
    'arm once, in random order. Confidence intervals come from the variation between rounds; an ' +
    'interval containing 1 means no significant difference. Ctrl-C stops early and keeps the ' +
    'finished runs, and --resume continues.'
  static override usage = 'overhead [FLAGS]'
  static override examples = [
    '<%= config.bin %> overhead',
    {
      description: 'Measure only the overhead of spans, with narrower intervals',
      command: '<%= config.bin %> overhead --arm spans-on --rounds 20',
    },
    {
      description: 'Also save the individual runs',
      command: '<%= config.bin %> overhead --keep /tmp/overhead',
    },
  ]
  static override flags = flagsOf(options)

  override async run(): Promise<Measured> {
    const { flags } = await this.parse(Overhead)
    const { TerminalSession } = await import('../command-line/terminal-session.ts')
    const { measureOverhead, storedOverhead } = await import('../../measurements/overhead.ts')
    const { resume, quiet } = valuesOf(options, flags)
    const stored = resume === undefined ? undefined : await storedOverhead(resume)
    const merged = { ...stored?.request, ...setIn(flags) }
    const chosen = overheadOptionsFrom(merged)
    const request = { ...merged, seed: `${chosen.seed}`, keep: chosen.keepDir }
    await using session = new TerminalSession('overhead', { quiet })
    const measured = await session.experiment((context) =>
      measureOverhead({ ...chosen, request, resumed: stored?.folder }, context),
    )
    const { overheadDocument } = await import('../../../analysis/reports/overhead-document.ts')
    await this.show(overheadDocument(measured))
    if (measured.outcome === 'interrupted') process.exitCode = INTERRUPTED_EXIT_CODE
    return measured
  }
}
