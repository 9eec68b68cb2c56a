/** The folders under `--out`. */
import { join } from 'node:path'

export type OutFolders = { readonly resultsDir: string; readonly tracesDir: string }

export function foldersOf(out: string): OutFolders {
  return { resultsDir: join(out, 'results'), tracesDir: join(out, 'traces') }
}
