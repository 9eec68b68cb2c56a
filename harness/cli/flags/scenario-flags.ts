/** `--scenario`, and the flags that scenarios bring along: `deafFor` is --deaf-for. */
import { type Command, Flags } from '@oclif/core'
import { durationFlag, writeDuration } from '../../machine/duration.ts'
import { UserError } from '../../machine/errors.ts'
import { findScenario, scenarioName } from '../../run/scenarios/find-scenario.ts'
import { SCENARIOS } from '../../run/scenarios/registry.ts'
import type { Scenario, ScenarioOption } from '../../run/scenarios/scenario.ts'
import { shareFlag } from './share-flag.ts'

/** By the unit of an option. */
const FLAGS = {
  duration: durationFlag,
  share: shareFlag,
  count: (props: { readonly summary: string }) => Flags.integer({ ...props, helpValue: '<n>' }),
}

export const scenarioFlag = Flags.string({
  summary: 'Faults to inject: a built-in scenario or your own file (docs/fault-injection.md).',
  description: Object.entries(SCENARIOS)
    .map(([name, { summary }]) => `${name}: ${summary}`)
    .join('\n'),
  default: 'steady',
  helpValue: '<name|file.ts>',
})

/** Of all scenarios that are built in. A name that several have is one flag. */
export const scenarioOptionFlags: FlagShapes = Object.entries(SCENARIOS)
  .map(([name, scenario]) => flagsOf(name, scenario))
  .reduce(joined)

/** The flags of the scenario in a file, where `argv` names one. None may take the name of one in `others`. */
export async function flagsOfOwnScenario(
  argv: readonly string[],
  others: FlagShapes,
): Promise<FlagShapes> {
  const at = argv.findLastIndex((word) => /^--scenario(=|$)/.test(word))
  const named = argv[at]?.includes('=') ? argv[at].slice('--scenario='.length) : argv[at + 1]
  if (at === -1 || named === undefined || Object.hasOwn(SCENARIOS, named)) return {}
  const own = flagsOf(scenarioName(named), await findScenario(named))
  const taken = Object.keys(own).find((name) => name in others && !(name in scenarioOptionFlags))
  if (taken === undefined) return own
  throw new UserError(`scenario ${named}: --${taken} is already a built-in flag`, {
    suggestion: 'Give that option another name.',
    exitCode: 2,
  })
}

/** What the command line says of the scenario's own options. One that belongs to another scenario is refused. */
export async function scenarioOptionsFrom(
  flags: Readonly<Record<string, unknown>> & { readonly scenario: string },
): Promise<Record<string, number>> {
  const { options = {} } = await findScenario(flags.scenario)
  const own = new Set(Object.keys(options).map(flagName))
  const foreign = Object.keys(scenarioOptionFlags).find(
    (name) => flags[name] !== undefined && !own.has(name),
  )
  if (foreign !== undefined) {
    const others = Object.keys(SCENARIOS).filter(
      (name) => foreign in flagsOf(name, SCENARIOS[name]),
    )
    throw new UserError(`--${foreign} does not apply to scenario ${flags.scenario}`, {
      suggestion: `Add --scenario ${others.join(' or ')}.`,
      exitCode: 2,
    })
  }
  return Object.fromEntries(
    Object.entries(options).flatMap(([option, shape]) => {
      const value = flags[flagName(option)]
      return typeof value === 'number' ? [[option, checked(value, option, shape)]] : []
    }),
  )
}

type FlagShapes = Record<string, Command.Flag.Any>

function joined(some: FlagShapes, more: FlagShapes): FlagShapes {
  const all = { ...some }
  for (const [name, flag] of Object.entries(more)) {
    const known = some[name]
    all[name] = known ? { ...flag, summary: `${known.summary} ${flag.summary}` } : flag
  }
  return all
}

function flagsOf(scenario: string, { options = {} }: Pick<Scenario, 'options'> = {}): FlagShapes {
  return Object.fromEntries(
    Object.entries(options).map(([option, shape]) => {
      const { unit, summary } = shape
      const usual = Number.isFinite(shape.default) ? ` (${written(shape.default, shape)})` : ''
      const text = `${scenario}: ${summary.replace(/\.$/, '')}${usual}.`
      const props = { summary: text, helpGroup: 'scenario' }
      return [flagName(option), FLAGS[unit](props)]
    }),
  )
}

function flagName(option: string): string {
  return option.replaceAll(/[A-Z]/g, (letter) => `-${letter.toLowerCase()}`)
}

function written(value: number, { unit }: ScenarioOption): string {
  if (unit === 'share') return `${Number((value * 100).toPrecision(4))}%`
  return unit === 'duration' ? writeDuration(value) : String(value)
}

function checked(value: number, option: string, shape: ScenarioOption): number {
  const { min = 0, max } = shape
  if (min <= value && (max === undefined || value <= max)) return value
  const write = (one: number) => written(one, shape)
  const range = max === undefined ? `at least ${write(min)}` : `${write(min)} to ${write(max)}`
  throw new UserError(`--${flagName(option)} takes ${range}, not ${write(value)}`, { exitCode: 2 })
}
