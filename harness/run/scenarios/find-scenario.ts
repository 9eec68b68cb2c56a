/** Finds a scenario by name: built in, in a user's file, or passed to the library as an object. */

import { randomUUID } from 'node:crypto'
import { basename, extname } from 'node:path'
import { z } from 'zod'
import { closest } from '../../machine/closest.ts'
import { messageOf, UserError } from '../../machine/errors.ts'
import { refuse } from '../../machine/option.ts'
import { importUserModule } from '../../machine/user-module.ts'
import { SCENARIOS } from './registry.ts'
import type { Scenario } from './scenario.ts'

const MODULE = /\.[cm]?[jt]s$/

const scenarioSchema = z.object({
  summary: z.string(),
  options: z
    .record(
      z.string().regex(/^[a-z][a-zA-Z0-9]*$/, 'option names must be camelCase, like deafFor'),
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
  needs: z
    .array(z.enum(['network', 'packet-sizes', 'processes', 'timeline', 'key', 'name', 'advertise']))
    .exactOptional(),
  membersMin: z.number().int().exactOptional(),
  run: z.custom<Scenario['run']>((value) => typeof value === 'function', 'has to be a function'),
})

const registeredScenarios = new Map<
  string,
  { readonly name: string; readonly scenario: Scenario }
>()

/** Run options are stored and compared as data, so they refer to a scenario object by a unique key. */
export function registerScenario(
  scenario: unknown,
  name = 'custom',
): Disposable & { readonly key: string } {
  const key = `${name}-${randomUUID()}`
  registeredScenarios.set(key, { name, scenario: validated(scenario, 'scenario') })
  return { key, [Symbol.dispose]: () => void registeredScenarios.delete(key) }
}

export function isScenarioObject(key: string): boolean {
  return registeredScenarios.has(key)
}

export function isScenarioFile(nameOrFile: string): boolean {
  return MODULE.test(nameOrFile)
}

/** The scenario's name in records. */
export function scenarioName(nameOrFile: string): string {
  const registered = registeredScenarios.get(nameOrFile)
  if (registered !== undefined) return registered.name
  return MODULE.test(nameOrFile) ? basename(nameOrFile, extname(nameOrFile)) : nameOrFile
}

export async function findScenario(nameOrFile: string): Promise<Scenario> {
  const scenarioByName = Object.hasOwn(SCENARIOS, nameOrFile)
    ? SCENARIOS[nameOrFile]
    : registeredScenarios.get(nameOrFile)?.scenario
  if (scenarioByName !== undefined) return scenarioByName
  if (!MODULE.test(nameOrFile)) {
    const similarName = closest(nameOrFile, Object.keys(SCENARIOS))
    refuse(
      `there is no scenario ${nameOrFile}`,
      similarName === undefined
        ? `Use one of ${Object.keys(SCENARIOS).join(', ')}, or the path of your own scenario, such as ./mine.ts.`
        : `Did you mean ${similarName}?`,
    )
  }
  let module: unknown
  try {
    module = await importUserModule(nameOrFile)
  } catch (error) {
    throw new UserError(`scenario ${nameOrFile} cannot be read: ${messageOf(error)}`, {
      suggestion: 'Check the path, and that the file is a valid TypeScript or JavaScript module.',
      exitCode: 2,
      cause: error,
    })
  }
  return validated(module, `scenario ${nameOrFile}: the default export`)
}

function validated(value: unknown, subject: string): Scenario {
  const parsed = scenarioSchema.safeParse(value)
  if (parsed.success) return value as Scenario
  const [issue] = parsed.error.issues
  refuse(
    `${[subject, ...(issue?.path ?? [])].join('.')}: ${issue?.message ?? 'invalid'}`,
    'A scenario looks like { summary: "…", async run({ members, wait, … }) { … } }.',
  )
}
