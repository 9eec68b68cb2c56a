/** The allowance of this process, which is examined once. */
import { realpathSync } from 'node:fs'
import { shellWord } from '../../../analysis/formatting/shell-word.ts'
import { findProgram } from '../command.ts'
import { maskSecrets } from '../credentials.ts'
import type { Machine } from '../doctor/doctor-check.ts'
import { thisMachine } from '../doctor/examine.ts'
import { unlessGone } from '../process-info.ts'
import { type Allowance, examineAllowance } from './allowance.ts'
import { privilegedAdvice, withSudo } from './remedy.ts'
import type { Right } from './rights.ts'

/** The trial of namespaces finds its program on the PATH, which a caller of the library may change. */
const examined = new Map<string | undefined, Promise<Allowance>>()

export function allowance(): Promise<Allowance> {
  const path = process.env['PATH']
  const answer = examined.get(path) ?? examineAllowance(thisMachine(), invocation())
  examined.set(path, answer)
  return answer
}

/**
 * The advice for an instrument that was refused this right. If we have it, something else refused it, and
 * there is none. Tests pass their own `machine`.
 */
export async function remedyIfLacking(
  right: Right,
  machine?: Machine,
): Promise<string | undefined> {
  const { may, missing, missingToAttach } = await (machine
    ? examineAllowance(machine, invocation())
    : allowance())
  return may[right] ? undefined : (right === 'attachOthers' ? missingToAttach : missing)?.remedy
}

/** The advice for what only root may do, whatever the settings. */
export function rootAdvice(machine: Machine = thisMachine()): string {
  return privilegedAdvice(machine, invocation())
}

/** Under sudo, the advice for a build or member that has failed as the user. */
export function asRootAdvice(): string {
  return `If it needs root, repeat the command${withSudo(invocation(), 'SWIMBENCH_AS_ROOT=1')}`
}

/** Makes the next call examine the machine again. */
export function forgetAllowance(): void {
  examined.clear()
}

/** The command that the user typed. Undefined for a library call, and if it has a secret or does not fit on one line. */
function invocation(): string | undefined {
  const [, script = '', ...args] = process.argv
  const main = resolved(script)
  if (main === undefined || !/\/harness\/cli\/main\.[jt]s$/.test(main)) return undefined
  // npx and `npm run` extend the PATH, so the user's own shell may not find what this process finds.
  const isOnPath =
    process.env['npm_command'] === undefined && resolved(findProgram('swimbench')) === main
  const program = isOnPath ? ['swimbench'] : [process.execPath, script]
  const line = [...program, ...args].map(shellWord).join(' ')
  const hasSecret = [line, ...args].some((text) => maskSecrets(text) !== text)
  return hasSecret || /\p{Cc}/u.test(line) ? undefined : line
}

function resolved(path: string | undefined): string | undefined {
  return path ? unlessGone(undefined, () => realpathSync(path)) : undefined
}
