/**
 * An interleaved measurement as it stands on disk, in `results/<id>/blocks.json`: its plan, and which
 * runs belong to the blocks that were finished. The runs lie beside it, a folder each, as any other run.
 */
import { existsSync } from 'node:fs'
import { join } from 'node:path'
import { z } from 'zod'
import type { Implementation } from '../../cluster/implementations/implementation.ts'
import { messageOf, systemCode, UserError } from '../../machine/errors.ts'
import { readText } from '../../machine/files/read.ts'
import { writeWhole } from '../../machine/files/write.ts'
import { BLOCKS_FILE } from '../../records/store/recorded-folders.ts'
import { renamedOptions } from './block-run-options.ts'

const sideName = z.enum(['base', 'candidate'])

const revision = z.object({
  name: z.string(),
  commit: z.object({ sha: z.string(), dirty: z.boolean(), ref: z.string().nullable() }).nullable(),
  checkout: z.string(),
  subject: z.string(),
})

const blockEntry = z.object({
  /** Counts from 1. */
  block: z.number().int().positive(),
  first: sideName,
  /** Names of folders beside this file; null where no run of that side came to its end. */
  base: z.string().nullable(),
  candidate: z.string().nullable(),
  /** What went wrong in runs that failed, also where a second attempt succeeded. */
  problems: z.array(z.string()),
})

const blockSet = z.object({
  schemaVersion: z.literal(1),
  id: z.string().regex(/^[A-Za-z0-9][A-Za-z0-9._-]*$/),
  startedAt: z.iso.datetime(),
  seed: z.number().int().nonnegative(),
  /** How many blocks were decided on beforehand. */
  planned: z.number().int().positive(),
  base: revision,
  candidate: revision,
  /** Options of every run, named as in the harness. */
  options: z.record(z.string(), z.unknown()).transform(renamedOptions),
  /** How the result is to be judged. Older files and bisections do not have it. */
  criteria: z
    .object({
      margin: z.number().positive(),
      primary: z.array(z.string()).readonly().optional(),
      normalizeBy: z.enum(['none', 'bare-rtt']),
    })
    .optional(),
  /** The settings of implementations other than our agent, by `settingsKey`. */
  settings: z.record(z.string(), z.record(z.string(), z.unknown())).optional(),
  blocks: z.array(blockEntry),
})

export type BlockSet = z.infer<typeof blockSet>
export type BlockEntry = z.infer<typeof blockEntry>

/** Two commands can share a name, such as `python3`, and differ in the settings that they take. */
export function settingsKey({ name, knobs }: Implementation): string {
  return [name, ...knobs].join(' ')
}

export async function writeBlockSet(folder: string, set: BlockSet): Promise<void> {
  await writeWhole(folder, BLOCKS_FILE, `${JSON.stringify(set, null, 2)}\n`)
}

export function holdsBlocks(folder: string): boolean {
  return existsSync(join(folder, BLOCKS_FILE))
}

/** Undefined where `folder` holds none. */
export async function readBlockSet(folder: string): Promise<BlockSet | undefined> {
  const path = join(folder, BLOCKS_FILE)
  try {
    return blockSet.parse(JSON.parse(await readText(path)))
  } catch (error) {
    if (systemCode(error) === 'ENOENT') return undefined
    const problem = error instanceof z.ZodError ? z.prettifyError(error) : messageOf(error)
    throw new UserError(`${path} is not a valid comparison plan: ${problem}`, {
      suggestion: 'Start again without --resume.',
      cause: error,
    })
  }
}
