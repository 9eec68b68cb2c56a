/**
 * Reads the file of `--config`, whose keys are flag names: `{"options": {"duration": "30s", "no-lifeguard": true},
 * "thresholds": ["rtt.p99<1ms"]}`.
 */
import { z } from 'zod'
import { closest } from '../../machine/closest.ts'
import { messageOf, systemCode, UserError } from '../../machine/errors.ts'
import { readTextOrPipe } from '../../machine/files/read.ts'
import {
  flagName,
  type Input,
  type OptionTable,
  readOptions,
  refuse,
  setOptions,
} from '../../machine/option.ts'
import { withScenario } from './scenario.ts'

/** These options apply to a single call, so a file cannot set them. */
const PER_CALL_OPTIONS = ['config', 'name', 'open', 'threshold']
/** A file that is shared with the command line may have these. The library skips them. */
const TERMINAL_KEYS = ['quiet', 'ui', 'ui-at']
const EXAMPLE =
  'It should look like {"options": {"duration": "30s"}, "thresholds": ["rtt.p95<5ms"]}.'

const configFile = z.strictObject({
  options: z.record(z.string(), z.unknown()).default({}),
  thresholds: z.array(z.string()).default([]),
})

/** Replaces the option `config` with the file's options. The caller's options win, and thresholds add up. */
export async function withConfigFile(
  table: OptionTable,
  { config, ...input }: Input,
): Promise<Input> {
  const [path] = setOptions(table, { config }).flatMap(({ texts }) => texts)
  if (path === undefined) return input
  const given = Object.fromEntries(Object.entries(input).filter(([, value]) => value !== undefined))
  const base = await withScenario(table, given['scenario'])
  try {
    const { options, thresholds } = await readConfig(path)
    const fullTable = 'scenario' in given ? base : await withScenario(table, options['scenario'])
    const fromFile = Object.fromEntries(
      Object.entries(options).flatMap((entry) => optionFor(fullTable, ...entry)),
    )
    readOptions(fullTable, fromFile)
    const { threshold = [] } = given
    return { ...fromFile, ...given, threshold: [thresholds, threshold].flat() }
  } catch (error) {
    if (error instanceof UserError) refuse(`${path}: ${error.message}`, error.suggestion)
    const problem = systemCode(error) === 'ENOENT' ? 'there is no such file' : messageOf(error)
    return refuse(`${path}: ${error instanceof SyntaxError ? 'not JSON: ' : ''}${problem}`, EXAMPLE)
  }
}

async function readConfig(path: string): Promise<z.infer<typeof configFile>> {
  const parsed = configFile.safeParse(JSON.parse(await readTextOrPipe(path)))
  if (parsed.success) return parsed.data
  const [{ path: keys = [], message = 'invalid' } = {}] = parsed.error.issues
  return refuse(keys.length === 0 ? message : `${keys.join('.')}: ${message}`, EXAMPLE)
}

/** Numbers become text, because in a file they have no implied unit. */
function optionFor(table: OptionTable, key: string, value: unknown): [string, unknown][] {
  const names = Object.keys(table).filter((name) => !PER_CALL_OPTIONS.includes(name))
  const name = names.find((one) => flagName(one) === key)
  if (name === undefined) {
    if (TERMINAL_KEYS.includes(key)) return []
    const closestName = closest(key.replace(/^--/, ''), names.map(flagName))
    const rule = 'Options have the same names as the flags in swimbench run --help.'
    refuse(
      `there is no option ${JSON.stringify(key)}`,
      closestName ? `Did you mean ${closestName}?` : rule,
    )
  }
  const isSwitch = table[name]?.kind === 'switch'
  const types = isSwitch ? ['boolean'] : ['string', 'number']
  if (types.includes(typeof value)) return [[name, isSwitch ? value : String(value)]]
  const expectedType = isSwitch ? 'true or false' : 'a value'
  return refuse(`${key} takes ${expectedType}, not ${JSON.stringify(value)}`, EXAMPLE)
}
