/** The scenario that somebody named: a built-in one, or a module of theirs. */
import { basename, extname } from 'node:path'
import { z } from 'zod'
import { closest } from '../../machine/closest.ts'
import { messageOf, UserError } from '../../machine/errors.ts'
import { importUserModule } from '../../machine/user-module.ts'
import { SCENARIOS } from './registry.ts'
import type { Scenario } from './scenario.ts'

const MODULE = /\.[cm]?[jt]s$/

const shape = z.object({
  summary: z.string(),
  options: z
    .record(
      z.string().regex(/^[a-z][a-zA-Z0-9]*$/, 'names of options are written like deafFor'),
      z.object({
        unit: z.enum(['duration', 'share', 'count']),
        summary: z.string(),
        default: z.union([z.number(), z.literal(Number.POSITIVE_INFINITY)]),
        min: z.number().exactOptional(),
        max: z.number().exactOptional(),
        endsRun: z.boolean().exactOptional(),
      }),
    )
    .exactOptional(),
  needs: z.array(z.enum(['network', 'processes'])).exactOptional(),
  membersMin: z.number().int().exactOptional(),
  run: z.custom<Scenario['run']>((value) => typeof value === 'function', 'has to be a function'),
})

/** What a scenario is called in records: modules by their name without the folder. */
export function scenarioName(nameOrFile: string): string {
  return MODULE.test(nameOrFile) ? basename(nameOrFile, extname(nameOrFile)) : nameOrFile
}

export async function findScenario(nameOrFile: string): Promise<Scenario> {
  const known = Object.hasOwn(SCENARIOS, nameOrFile) ? SCENARIOS[nameOrFile] : undefined
  if (known !== undefined) return known
  if (!MODULE.test(nameOrFile)) {
    const near = closest(nameOrFile, Object.keys(SCENARIOS))
    throw new UserError(`there is no scenario ${nameOrFile}`, {
      suggestion:
        near === undefined
          ? `There are ${Object.keys(SCENARIOS).join(', ')}; one of your own is named by its file, such as ./mine.ts.`
          : `Did you mean ${near}?`,
      exitCode: 2,
    })
  }
  let module: unknown
  try {
    module = await importUserModule(nameOrFile)
  } catch (error) {
    throw new UserError(`scenario ${nameOrFile} cannot be read: ${messageOf(error)}`, {
      suggestion:
        'It has to be a module that Node can run; TypeScript may only have types that can be left out.',
      exitCode: 2,
      cause: error,
    })
  }
  const parsed = shape.safeParse(module)
  if (parsed.success) return module as Scenario
  const [issue] = parsed.error.issues
  const where = ['the default export', ...(issue?.path ?? [])].join('.')
  throw new UserError(`scenario ${nameOrFile}: ${where}: ${issue?.message ?? 'invalid'}`, {
    suggestion: 'It should export default { summary: "…", async run({ members, wait, … }) { … } }.',
    exitCode: 2,
  })
}
