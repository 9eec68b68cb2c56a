/** `swimbench doctor`: checks this machine, remote hosts or a member program. */

import { Args } from '@oclif/core'
import type { DoctorCheck } from '../../machine/doctor/doctor-check.ts'
import { listenForInterruption } from '../../machine/interruption.ts'
import { integer, readOptions, refuse, toggle } from '../../machine/option.ts'
import { hostsFrom, hostsOptions } from '../../run/options/common.ts'
import { directOptions } from '../../run/run-options.ts'
import { ADAPTER_FILE } from '../../subjects/project-folder.ts'
import { subjectIn } from '../../subjects/typed-commands.ts'
import { BaseCommand } from '../command-line/base-command.ts'
import { exitAfter } from '../command-line/exit-codes.ts'
import { flagsOf, valuesOf } from '../flags/option-flags.ts'

type Diagnosis = {
  readonly ok: boolean
  readonly findings?: readonly DoctorCheck[]
  /** The checks of each host, with --hosts or --launcher. */
  readonly hosts?: Readonly<Record<string, readonly DoctorCheck[]>>
}

const IMPLEMENTATION_HINT = 'To check an implementation, name it: swimbench doctor memberlist'

const options = {
  save: toggle(
    `Save an adapter for a quoted command as ${ADAPTER_FILE}. An existing file is never overwritten.`,
  ),
  nodes: integer('Members to try, for a program that needs a certain number. Default: 4.', {
    char: 'n',
    min: 3,
  }),
  basePort: directOptions.basePort,
  ...hostsOptions,
}

export default class Doctor extends BaseCommand {
  static override summary = 'Check this machine or your program, and draft an adapter.'
  static override description =
    'Checks the tools and permissions of this machine, and prints how to get whatever is missing. With SUBJECT, tries it in a small cluster. For a quoted command, it finds the log lines that report a join and a death, and --save writes them to an adapter that the other commands then use. Exits with 1 if no run is possible or the subject fails; missing optional tools are just reported.'
  static override usage = 'doctor [SUBJECT]'
  static override args = {
    subject: Args.string({
      description: `Check that this subject can be measured: a quoted command, a folder, an adapter file or a name. Without it, the machine is checked, and then ${ADAPTER_FILE} or the program of the last run in this folder.`,
      multiple: true,
    }),
  }
  static override examples = [
    '<%= config.bin %> doctor',
    '<%= config.bin %> doctor --json',
    "<%= config.bin %> doctor './mine --bind {address} --join {seeds}' --save",
    { description: 'Check remote hosts', command: '<%= config.bin %> doctor --hosts ssh:a,b,c' },
  ]
  static override enableJsonFlag = true
  static override flags = flagsOf(options)

  override async run(): Promise<Diagnosis> {
    const { args, flags } = await this.parse(Doctor)
    const command = subjectIn(args.subject ?? [])
    const { save, nodes, basePort, ...values } = valuesOf(options, flags)
    const size = { nodes, basePort }
    const choice = hostsFrom(values)
    if (save && (command === undefined || choice !== undefined)) {
      const { SAVE_EXAMPLE } = await import('../../doctor/draft-adapter.ts')
      refuse('--save needs a quoted command, and no --hosts', SAVE_EXAMPLE)
    }
    const { canRun, examine, thisMachine } = await import('../../machine/doctor/examine.ts')
    const { examineImplementation } = await import('../../doctor/examine-program.ts')
    const { examineImplementations } = await import('../../subjects/examine.ts')
    const { doctorReport, hostsReport } = await import('../terminal/doctor-report.ts')
    const { columnsOf, paintFor } = await import('../terminal/paint.ts')
    using interruption = listenForInterruption(() => {})
    const layout = { columns: columnsOf(process.stdout), paint: paintFor(process.stdout) }
    if (choice !== undefined) {
      const { examineHosts } = await import('../../cluster/hosts/examine-hosts.ts')
      const hosts = await examineHosts(choice, interruption.signal)
      this.print(hostsReport(hosts, layout))
      const ok = [...hosts.values()].every(canRun)
      exitAfter({ hasFailed: !ok })
      return { ok, hosts: Object.fromEntries(hosts) }
    }
    const note = (text: string): void => this.logToStderr(text)
    const checks = command === undefined ? [...(await examine())] : []
    // Only the JSON lists every built-in implementation. A person asks about one by its name.
    if (command === undefined && this.jsonEnabled())
      checks.push(...(await examineImplementations(thisMachine())))
    const { resolveSubject } = await import('../../subjects/default-subject.ts')
    const resolved = canRun(checks) ? await resolveSubject(command, size, note) : undefined
    const subject = resolved?.spec
    if (subject !== undefined) {
      const kept = readOptions(options, resolved?.cluster ?? {})
      const trial = { ...size, ...kept, folder: resolved?.folder, saves: save }
      checks.push(...(await examineImplementation(subject, interruption.signal, note, trial)))
    }
    const { PERMISSIONS, permissionsCheck } = await import('../../machine/doctor/permissions.ts')
    if (command !== undefined) {
      const { examineAllowance } = await import('../../machine/rights/allowance.ts')
      const allowance = await examineAllowance(thisMachine())
      if (allowance.missing !== undefined) checks.push(permissionsCheck(allowance))
    }
    // The one remedy for all missing permissions comes last.
    const isLast = ({ name }: DoctorCheck): number => Number(name === PERMISSIONS)
    checks.sort((one, other) => isLast(one) - isLast(other))
    this.print(doctorReport(checks, layout))
    const endsInRemedy = checks.at(-1)?.name === PERMISSIONS && checks.at(-1)?.advice !== null
    if (subject === undefined && !endsInRemedy)
      this.print(`\n${layout.paint('dim', IMPLEMENTATION_HINT)}`)
    const ok = canRun(checks)
    exitAfter({ hasFailed: !ok })
    return { ok, findings: checks }
  }
}
