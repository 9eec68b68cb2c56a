/** `swimbench clinic`: an agent under clinic.js. */
import type { CaptureRecord } from '../../../analysis/records/capture-record.ts'
import { CaptureCommand } from '../command-line/capture-command.ts'
import { clinicArgs, clinicFlags, clinicOptionsFrom } from '../flags/clinic-flags.ts'

export default class ClinicCommand extends CaptureCommand {
  static override summary = 'Run an agent under clinic.js and keep the page that it makes.'
  static override description =
    "Keeps a cluster busy and starts one of its agents under clinic, or, with --bind, an agent of its own. clinic sees one thread and its event loop, so that agent runs its protocol in the main thread, over node:dgram. Leaves clinic's page and data in traces/<capture>/ and capture.json in results/<capture>/. clinic is an optional dependency: npm install --save-dev clinic@13. Ctrl-C ends it early; the page is made of what was seen."
  static override usage = 'clinic TOOL [FLAGS]'
  static override examples = [
    '<%= config.bin %> clinic doctor --open',
    {
      description: 'What an agent allocates that joins a cluster which runs',
      command:
        '<%= config.bin %> clinic heapprofiler --bind :9010 --join 127.0.0.1:9000 --duration 30s',
    },
  ]
  static override args = clinicArgs
  static override flags = clinicFlags

  override async run(): Promise<CaptureRecord> {
    const { args, flags } = await this.parse(ClinicCommand)
    const { recordClinic } = await import('../../inspect/clinic/record-clinic.ts')
    return this.capture(flags.open, async (signal, observer) =>
      recordClinic(clinicOptionsFrom(args, flags, signal), observer),
    )
  }
}
