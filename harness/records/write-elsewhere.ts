/** Writes reports where somebody wants them as well: into files, or to stdout for `-`. */
import { basename, dirname } from 'node:path'
import type { Link } from '../../analysis/reports/document.ts'
import { writeWhole } from '../machine/files/write.ts'

/** `path` is undefined where nobody wants it. */
export type Wish = {
  readonly label: string
  readonly path: string | undefined
  readonly content: string
}

/** What was written, and what is for stdout; undefined where nothing is. */
export async function writeElsewhere(
  wishes: readonly Wish[],
): Promise<{ readonly files: readonly Link[]; readonly output: string | undefined }> {
  const files: Link[] = []
  const outputs: string[] = []
  for (const { label, path, content } of wishes) {
    if (path === '-') outputs.push(content)
    else if (path !== undefined) {
      await writeWhole(dirname(path), basename(path), content)
      files.push({ label, path })
    }
  }
  return { files, output: outputs.length === 0 ? undefined : outputs.join('\n') }
}
