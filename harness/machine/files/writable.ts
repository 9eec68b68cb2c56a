/** Checks an output path before long work, without touching a file that is already there. */
import { stat } from 'node:fs/promises'
import { basename, dirname, join } from 'node:path'
import { messageOf, UserError } from '../errors.ts'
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
    throw refusal(messageOf(error).replace(probe, () => basename(path)))
  }
  await removeLeftovers([join(dirname(path), probe)])
}
