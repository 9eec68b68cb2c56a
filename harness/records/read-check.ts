/** Reads the stored result of `swimbench check`. */
import { parseCheck } from '../../analysis/conformance/parse-check.ts'
import type { CheckResult } from '../../analysis/conformance/result.ts'
import { UserError } from '../machine/errors.ts'
import { readText } from '../machine/files/read.ts'

export async function readCheck(path: string): Promise<CheckResult> {
  const parsed = parseCheck(await readText(path))
  if (parsed.ok) return parsed.value
  throw new UserError(`${path} is not a valid check result: ${parsed.problem}`, {
    suggestion: 'Run swimbench check again.',
  })
}
