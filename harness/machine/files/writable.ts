/** Checks an output path before long work, without touching a file that is already there. */
import { stat } from 'node:fs/promises'
import { basename, dirname, join } from 'node:path'
import { messageOf, systemCode, UserError } from '../errors.ts'
import { removeLeftovers, writeWhole } from './write.ts'

export async function refuseUnwritable(path: string, flag: string): Promise<void> {
  const refusal = (problem: string) =>
    new UserError(`${flag} ${path}: ${problem}`, {
      suggestion: 'Name a file in a writable directory.',
      exitCode: 2,
    })
  const existing = await stat(path).catch(() => undefined)
  if (/^-?$|\/$/.test(path) || existing?.isFile() === false) throw refusal('not a regular file')
  const probe = `${basename(path)}.${process.pid}.probe`
  try {
    await writeWhole(dirname(path), probe, '')
  } catch (error) {
    const code = error instanceof Error ? systemCode(error.cause) : undefined
    throw refusal(`cannot create a file in ${dirname(path)} (${code ?? messageOf(error)})`)
  }
  await removeLeftovers([join(dirname(path), probe)])
}
