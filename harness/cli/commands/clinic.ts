/** `swimbench clinic`: an agent under clinic.js. */

import { Args } from '@oclif/core'
import type { CaptureRecord } from '../../../analysis/records/capture-record.ts'
import { CLINIC_TOOLS, type ClinicTool } from '../../clinic/clinic-tools.ts'
import type { ClinicOptions } from '../../clinic/record-clinic.ts'
import { refuse, text, type Values } from '../../machine/option.ts'
import { subjectIn } from '../../subjects/typed-commands.ts'
import { CaptureCommand } from '../command-line/capture-command.ts'
import {
  captureOptions,
  captureOptionsFrom,
  faultOptions,
  requestFrom,
  targetOrClusterFrom,
} from '../flags/capture-flags.ts'
import { flagsOf } from '../flags/option-flags.ts'

const { duration, join, keyFile, nodes, probeInterval, open, out } = captureOptions
const TOOL_NAMES = Object.keys(CLINIC_TOOLS) as ClinicTool[]
/** clinic's data grows with the duration, and clinic reads all of it into memory. */
const DURATION_MS_MAX = 600_000

export const clinicArgs = {
  tool: Args.option({ options: TOOL_NAMES })({
    description: Object.entries(CLINIC_TOOLS)
      .map(([name, { summary }]) => `${name}: ${summary}`)
      .join('\n'),
    default: 'doctor' as ClinicTool,
    ignoreStdin: true,
  }),
  subject: Args.string({
    description:
      "A Node.js implementation: a folder, an adapter file, or a command such as 'node mine.js {address} {seeds}'. Default: swimbench.adapter.ts, the program of the last run in this folder, or else the built-in agent.",
    ignoreStdin: true,
  }),
}

export const clinicOptions = {
  duration,
  bind: text('Address of the profiled agent (default: a free loopback port).', {
    placeholder: '<address>',
  }),
  join,
  keyFile,
  nodes,
  peers: captureOptions.peers,
  probeInterval,
  ...faultOptions,
  open,
  out,
  quiet: captureOptions.quiet,
}

export async function clinicOptionsFrom(
  {
    tool,
    subject: implementation,
  }: { readonly tool: ClinicTool; readonly subject: string | undefined },
  values: Values<typeof clinicOptions>,
  signal: AbortSignal,
): Promise<ClinicOptions> {
  if (implementation !== undefined && values.bind !== undefined) {
    refuse('--bind does not apply to an implementation, which gets a new cluster', 'Omit --bind.')
  }
  const request = await requestFrom(
    implementation === undefined ? 'address' : 'subject',
    implementation ?? values.bind,
    values,
  )
  return {
    tool,
    ...captureOptionsFrom(values, signal, DURATION_MS_MAX),
    ...targetOrClusterFrom(values, request, 'clinic doctor --bind :9010'),
  }
}

export default class ClinicCommand extends CaptureCommand {
  static override summary = 'Profile a Node.js member with clinic.js.'
  static override description =
    "Starts a Node.js member under clinic, with peers to probe. clinic sees only the main thread, so the built-in agent runs its protocol there, over node:dgram. Writes clinic's report and data to traces/<capture>/ and capture.json to results/<capture>/. Ctrl-C stops early and still writes the report. Install clinic first: npm install --global --prefix ~/.local clinic@13."
  static override usage = 'clinic [TOOL] [SUBJECT] [FLAGS]'
  static override examples = [
    '<%= config.bin %> clinic doctor --open',
    {
      description: 'Profile the allocations of an agent that joins a running swimbench cluster',
      command:
        '<%= config.bin %> clinic heapprofiler --bind :9010 --join 127.0.0.1:9000 --duration 30s',
    },
    {
      description: 'Find where an agent spends its CPU time during a rollout',
      command: '<%= config.bin %> clinic flame --peers 1000 --scenario churn',
    },
  ]
  static mainFlags: readonly string[] = ['duration', 'peers', 'scenario', 'join', 'open']
  static override args = clinicArgs
  /** oclif allows no repeated argument after an optional one, and the subject may be several commands. */
  static override strict = false
  static override flags = flagsOf(clinicOptions)

  override async run(): Promise<CaptureRecord> {
    const { args: words, values, faults } = await this.parseCapture(clinicOptions)
    const args = { tool: words[0] as ClinicTool, subject: subjectIn(words.slice(1)) }
    const { recordClinic } = await import('../../clinic/record-clinic.ts')
    const { clinicDocument } = await import('../../../analysis/clinic/clinic-document.ts')
    return this.capture(values, clinicDocument, async (signal, observer) =>
      recordClinic({ ...(await clinicOptionsFrom(args, values, signal)), faults }, observer),
    )
  }
}
