/** Checks of the external programs that captures and reports use. */

import { INSTALL_FOR_USER } from '../npm-package.ts'
import { isConfined, isInContainer, isUnconfinedRoot } from '../rights/restrictions.ts'
import { namespaceProblem, versionIn } from '../tools/requirements.ts'
import { type DoctorCheck, doctorCheck, type Examiner, type Machine } from './doctor-check.ts'
import { packageManager, packageNames } from './package-manager.ts'

/** As in 6.8.0-1021-azure. Mainline builds have six digits in the middle. */
const UBUNTU_KERNEL = /^\d+\.\d+\.0-\d{1,4}-[a-z][a-z\d-]*$/

export const PORTABLE_TOOL_CHECKS: readonly Examiner[] = [
  (machine) => checkTool(machine, 'tcpdump'),
  clinic,
]

export const TOOL_CHECKS: readonly Examiner[] = [
  (machine) => checkTool(machine, 'strace'),
  perf,
  bpftrace,
  (machine) => checkTool(machine, 'valgrind'),
  chromium,
  ...PORTABLE_TOOL_CHECKS,
]

export function installCommand(machine: Machine, debianPackages: string): string {
  const manager = packageManager(machine)
  const names = packageNames(debianPackages, manager)
  if (manager === undefined) return `Install ${names} with your package manager.`
  const sudo = machine.isRoot ? '' : 'sudo '
  // Images come without package lists.
  const update =
    isInContainer(machine) && manager.install.startsWith('apt-get')
      ? `${sudo}apt-get update && `
      : ''
  const install = `${update}${sudo}${manager.install}`
  if (names !== 'linux-tools-generic') return `${install} ${names}`
  // Ubuntu's perf is a script that looks for the build for the running kernel. Another kernel's build works too, if it
  // is called directly, and that is the only way with a kernel that is not from this Ubuntu release.
  const release = machine.read('/proc/sys/kernel/osrelease') ?? ''
  return UBUNTU_KERNEL.test(release) && !isInContainer(machine)
    ? `${install} linux-tools-${release}`
    : `${install} ${names} && ${sudo}ln -sf "$(ls -v /usr/lib/linux-tools/*/perf | tail -1)" /usr/local/bin/perf`
}

async function chromium(machine: Machine): Promise<DoctorCheck> {
  const programs = ['chromium', 'chromium-browser', 'google-chrome']
  const installation = await checkTool(machine, 'Chromium', 'chromium', programs)
  return installation.status === 'ok'
    ? installation
    : { ...installation, detail: "not installed; only swimbench's tests need it" }
}

/** Finds the first of `programs` that is installed. */
async function checkTool(
  machine: Machine,
  name: string,
  debianPackage = name,
  programs: readonly string[] = [name],
): Promise<DoctorCheck> {
  for (const program of programs) {
    const output = await machine.run(program, ['--version'])
    if (output === undefined) continue
    return doctorCheck(name, 'ok', versionIn(output.text) ?? 'of unknown version')
  }
  return doctorCheck(name, 'missing', 'not installed', installCommand(machine, debianPackage))
}

async function perf(machine: Machine): Promise<DoctorCheck> {
  const installation = await checkTool(machine, 'perf', 'linux-perf')
  if (installation.status === 'missing') return installation
  const statOutput = await machine.run('perf', ['stat', '-e', 'cycles', '--', 'true'])
  const text = statOutput?.text ?? ''
  // Ubuntu's and older Debian's wrapper scripts.
  if (/perf not found for kernel|perf_[\d.]+: not found/.test(text))
    return doctorCheck(
      'perf',
      'missing',
      'not installed for this kernel',
      installCommand(machine, 'linux-perf'),
    )
  if (text.includes('<not supported>')) {
    const advice = 'This virtual machine shows no hardware counters; only its host can change that.'
    return limited(installation, 'software events only', advice)
  }
  return statOutput?.code === 0
    ? doctorCheck('perf', 'ok', `${installation.detail}, hardware counters`)
    : limited(installation, 'not permitted to count events')
}

async function bpftrace(machine: Machine): Promise<DoctorCheck> {
  const installation = await checkTool(machine, 'bpftrace')
  if (installation.status === 'missing') return installation
  const problem = await namespaceProblem(machine, installation.detail)
  if (problem !== undefined) return doctorCheck('bpftrace', 'warn', problem.reason, problem.advice)
  if (isUnconfinedRoot(machine)) return installation
  const need = isConfined(machine) ? 'needs a privileged container' : 'needs root'
  return limited(installation, need, 'trace-syscalls uses another tracer instead.')
}

/** The warning for a tool that is installed, but has a limitation. */
function limited({ name, detail }: DoctorCheck, limitation: string, advice?: string): DoctorCheck {
  return doctorCheck(name, 'warn', `${detail}, ${limitation}`, advice)
}

function clinic(machine: Machine): DoctorCheck {
  const version = machine.packageVersion('clinic')
  return version === undefined
    ? doctorCheck(
        'clinic',
        'missing',
        'not installed; only swimbench clinic needs it',
        `${INSTALL_FOR_USER} clinic@13`,
      )
    : doctorCheck('clinic', 'ok', version)
}
