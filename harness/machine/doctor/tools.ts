/** Checks of the external programs that captures and reports use. */

import { namespaceProblem } from '../tools/bpftrace-version.ts'
import { type Check, type Finding, finding, type Machine } from './finding.ts'
import { packageManager, packageNames } from './package-manager.ts'

const FIRST_VERSION = /\d+(?:\.\d+)+/

export const PORTABLE_TOOL_CHECKS: readonly Check[] = [
  (machine) => checkTool(machine, 'tcpdump', ['tcpdump'], ['--version'], 'tcpdump'),
  clinic,
]

export const TOOL_CHECKS: readonly Check[] = [
  (machine) => checkTool(machine, 'strace', ['strace'], ['--version'], 'strace'),
  perf,
  bpftrace,
  chromium,
  ...PORTABLE_TOOL_CHECKS,
]

export function installCommand(machine: Machine, debianPackages: string): string {
  const manager = packageManager(machine)
  const names = packageNames(debianPackages, manager)
  if (manager === undefined) return `Install ${names} with your package manager.`
  return `${machine.isRoot ? '' : 'sudo '}${manager.install} ${names}`
}

async function chromium(machine: Machine): Promise<Finding> {
  const programs = ['chromium', 'chromium-browser', 'google-chrome']
  const installation = await checkTool(machine, 'Chromium', programs, ['--version'], 'chromium')
  return installation.status === 'ok'
    ? installation
    : { ...installation, detail: "not installed; only swimbench's tests need it" }
}

/** Finds the first of `programs` that is installed. */
async function checkTool(
  machine: Machine,
  name: string,
  programs: readonly string[],
  args: readonly string[],
  debianPackage: string,
): Promise<Finding> {
  for (const program of programs) {
    const output = await machine.run(program, args)
    if (output === undefined) continue
    const version = FIRST_VERSION.exec(output.text)?.[0] ?? 'of unknown version'
    return finding(name, 'ok', version)
  }
  return finding(name, 'missing', 'not installed', installCommand(machine, debianPackage))
}

async function perf(machine: Machine): Promise<Finding> {
  const installation = await checkTool(machine, 'perf', ['perf'], ['--version'], 'linux-perf')
  if (installation.status === 'missing') return installation
  const statOutput = await machine.run('perf', ['stat', '-e', 'cycles', '--', 'true'])
  const text = statOutput?.text ?? ''
  if (statOutput?.code === 0 && !text.includes('<not supported>')) {
    return finding('perf', 'ok', `${installation.detail}, hardware counters`)
  }
  return text.includes('<not supported>')
    ? finding(
        'perf',
        'warn',
        `${installation.detail}, software events only`,
        'This virtual machine shows no hardware counters; only its host can change that.',
      )
    : finding(
        'perf',
        'warn',
        `${installation.detail}, not permitted to count events`,
        'sudo sysctl kernel.perf_event_paranoid=1',
      )
}

async function bpftrace(machine: Machine): Promise<Finding> {
  const installation = await checkTool(machine, 'bpftrace', ['bpftrace'], ['--version'], 'bpftrace')
  if (installation.status === 'missing') return installation
  const problem = await namespaceProblem(machine, installation.detail)
  if (problem !== undefined) return finding('bpftrace', 'warn', problem.reason, problem.advice)
  if (machine.isRoot) return installation
  return finding(
    'bpftrace',
    'warn',
    `${installation.detail}, needs root`,
    'Run captures with sudo.',
  )
}

function clinic(machine: Machine): Finding {
  const version = machine.packageVersion('clinic')
  return version === undefined
    ? finding(
        'clinic',
        'missing',
        'not installed; only swimbench clinic needs it',
        'npm install --save-dev clinic@13',
      )
    : finding('clinic', 'ok', version)
}
