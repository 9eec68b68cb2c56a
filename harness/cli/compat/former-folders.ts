/**
 * Without --to, 0.1.0 wrote `visualize` to ./charts and `flamegraph diff` to ./flamegraph-diff, while
 * 0.2.0 writes both under results/. Scripts may read either place, so the former one gets a copy.
 */
import { readFile } from 'node:fs/promises'
import { basename } from 'node:path'
import { messageOf } from '../../machine/errors.ts'

const FOLDERS: ReadonlyMap<string, string> = new Map([
  ['visualize', 'charts'],
  ['flamegraph:diff', 'flamegraph-diff'],
])

type WrittenFiles = {
  readonly page?: string
  readonly pictures?: readonly string[]
  readonly files?: readonly string[]
}

/** `id` is the command that `argv` resolved to, and `result` is what it returned. */
export async function copyToFormerFolder(
  id: string,
  argv: readonly string[],
  result: unknown,
): Promise<void> {
  const folder = FOLDERS.get(id) ?? FOLDERS.get(argv[0] ?? '')
  if (folder === undefined || argv.some((word) => /^--to(?:=|$)/.test(word))) return
  const { page = [], pictures = [], files = [] } = (result ?? {}) as WrittenFiles
  const { exportFile } = await import('../../pages/export-file.ts')
  try {
    for (const path of [page, pictures, files].flat())
      await exportFile(folder, basename(path), await readFile(path))
  } catch (error) {
    process.stderr.write(`warning: could not copy the results to ${folder}/: ${messageOf(error)}\n`)
  }
}
