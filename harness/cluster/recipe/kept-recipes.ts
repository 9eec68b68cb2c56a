/** What the members of a typed command have shown. It is kept in the user's cache, by working directory and command, for later commands. */
import { createHash } from 'node:crypto'
import { join } from 'node:path'
import { z } from 'zod'
import { runFootprint } from '../../../analysis/records/run-footprint.ts'
import { userCache } from '../../machine/files/user-cache.ts'
import { writeWhole } from '../../machine/files/write.ts'
import { jsonObject } from '../../machine/json-object.ts'
import { readText } from '../../machine/process-info.ts'
import { type Needs, type Program, placeOn, type Recipe } from './recipe.ts'

const recipe = z.object({
  place: z.enum(['one-host', 'host-each']),
  ports: z.object({ first: z.int().exactOptional(), step: z.int() }),
  ownAddresses: z.array(z.string().regex(/^[\d.]+:\d+$/)).exactOptional(),
  firstSeed: z.enum(['itself', 'none', 'empty', 'peer']).exactOptional(),
})

const kept = z.object({
  /** By `keyOf` the needs that they were found for. */
  recipes: z.record(z.string(), recipe),
  /** The members printed no event in the last run. */
  isSilent: z.boolean().exactOptional(),
  /** From the last steady run. */
  footprint: runFootprint.exactOptional(),
})

type Kept = Omit<z.infer<typeof kept>, 'recipes'> & {
  readonly recipes: Readonly<Record<string, Recipe | undefined>>
}

export function keptRecipe(program: Program, needs: Partial<Needs>): Recipe | undefined {
  return readKept(program).recipes[keyOf(needs)]
}

/** Undefined forgets it. */
export async function keepRecipe(
  program: Program,
  needs: Partial<Needs>,
  recipe: Recipe | undefined,
): Promise<void> {
  await updateKept(program, { recipes: { ...readKept(program).recipes, [keyOf(needs)]: recipe } })
}

/** Empty if nothing is kept, or the file is damaged. */
export function readKept({ typedCommand }: Program): Kept {
  const text = typedCommand === undefined ? '' : readText(join(folder(), fileNameOf(typedCommand)))
  return kept.safeParse(jsonObject(text)).data ?? { recipes: {} }
}

/** It never throws, because a later command can find out again. */
export async function updateKept(program: Program, changes: Partial<Kept>): Promise<void> {
  if (program.typedCommand === undefined) return
  const before = readKept(program)
  const text = JSON.stringify({ ...before, ...changes })
  if (text === JSON.stringify(before)) return
  await writeWhole(folder(), fileNameOf(program.typedCommand), text).catch(() => {})
}

function keyOf({ network, hasOnePort, basePort }: Partial<Needs>): string {
  const place = network === undefined ? 'any' : placeOn(network)
  return `${hasOnePort ? 'one-port' : place} ${basePort || 'default'}`
}

function folder(): string {
  return join(userCache(), 'recipes')
}

function fileNameOf(command: string): string {
  return createHash('sha256').update(`${process.cwd()}\0${command}`).digest('hex')
}
