/** The allowance of this process, which is examined once. */
import { realpathSync } from 'node:fs'
import { shellWord } from '../../../analysis/formatting/shell-word.ts'
import { findProgram } from '../command.ts'
import { maskSecrets } from '../credentials.ts'
import { thisMachine } from '../doctor/examine.ts'
import { unlessGone } from '../process-info.ts'
import { type Allowance, examineAllowance } from './allowance.ts'

let examined: Promise<Allowance> | undefined

export function allowance(): Promise<Allowance> {
  examined ??= examineAllowance(thisMachine(), invocation())
  return examined
}

/** Makes the next call examine the machine again. */
export function forgetAllowance(): void {
  examined = undefined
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
