/** The scenario option and the options that scenarios declare, and their conversion to the workload of a run. */
import { type updateOptions, updatesFrom } from '../../cluster/workload/update-options.ts'
import { writeDuration } from '../../machine/duration.ts'
import {
  duration,
  flagName,
  type Input,
  integer,
  type Option,
  type OptionTable,
  refuse,
  share,
  text,
  type Values,
} from '../../machine/option.ts'
import { foldersOf } from '../../store/out-folders.ts'
import type { RunOptions } from '../run-options.ts'
import { findScenario, scenarioName } from '../scenarios/find-scenario.ts'
import { SCENARIOS } from '../scenarios/registry.ts'
import type { Scenario, ScenarioOption } from '../scenarios/scenario.ts'
import type { conditionOptions } from './common.ts'

const TYPES = { duration, share, count: integer }

/** The options of all built-in scenarios. Scenarios that use the same name share one option. */
const builtInOptions = optionsOf(Object.entries(SCENARIOS))

export const scenarioOptions = {
  scenario: text(
    'Faults to inject. Name a built-in scenario or your own file (docs/reference/scenarios.md).',
    {
      description: Object.entries(SCENARIOS)
        .map(([name, { summary }]) => `${name}: ${summary}`)
        .join('\n'),
      default: 'steady',
      placeholder: '<name|file.ts>',
    },
  ),
  ...builtInOptions,
}

/** Adds the options of a user's scenario to `table`. `flags` has the names of further flags that the command takes. */
export async function withScenario<Table extends OptionTable>(
  table: Table,
  scenario: unknown,
  flags: readonly string[] = [],
): Promise<Table> {
  if (typeof scenario !== 'string' || Object.hasOwn(SCENARIOS, scenario)) return table
  const own = optionsOf([[scenarioName(scenario), await findScenario(scenario)]])
  const isTaken = (name: string): boolean => name in table || flags.includes(flagName(name))
  const taken = Object.keys(own).find((name) => isTaken(name) && !(name in builtInOptions))
  if (taken === undefined) return { ...table, ...own }
  return refuse(
    `scenario ${scenario}: --${flagName(taken)} is already a built-in flag`,
    'Give that option another name.',
  )
}

type Workload = Pick<
  RunOptions,
  | 'scenario'
  | 'scenarioOptions'
  | 'nodes'
  | 'durationMs'
  | 'warmupMs'
  | 'weather'
  | 'updates'
  | 'resultsDir'
  | 'tracesDir'
>
type WorkloadValues = Values<typeof conditionOptions> &
  Partial<Values<typeof updateOptions>> &
  Readonly<Record<'scenario' | 'out', string> & Record<'nodes' | 'duration' | 'warmup', number>>

/** The part of `RunOptions` that real and simulated runs have in common. */
export async function workloadFrom(values: WorkloadValues): Promise<Workload> {
  const { nodes, duration, warmup, out } = values
  if (duration <= 0) refuse('--duration must be above zero')
  const updates = updatesFrom(values)
  return {
    nodes,
    durationMs: duration,
    warmupMs: warmup,
    ...foldersOf(out),
    ...(await scenarioFrom(values)),
    ...(updates && { updates }),
  }
}

/** The scenario with its options, and the network conditions. */
export async function scenarioFrom(
  values: Pick<WorkloadValues, 'scenario' | 'loss' | 'delay'>,
): Promise<Pick<Workload, 'scenario' | 'scenarioOptions' | 'weather'>> {
  const { scenario, loss, delay } = values
  const hasNoNetworkFaults = loss === undefined && delay === undefined
  return {
    scenario,
    scenarioOptions: await scenarioValues(scenario, values),
    weather: hasNoNetworkFaults ? undefined : { ...(loss !== undefined && { loss }), ...delay },
  }
}

async function scenarioValues(scenario: string, values: Input): Promise<Record<string, number>> {
  const { options = {} } = await findScenario(scenario)
  const inapplicableOption = Object.keys(builtInOptions).find(
    (name) => values[name] !== undefined && !(name in options),
  )
  if (inapplicableOption !== undefined) {
    const scenariosWithOption = Object.keys(SCENARIOS).filter(
      (name) => SCENARIOS[name]?.options?.[inapplicableOption],
    )
    refuse(
      `--${flagName(inapplicableOption)} does not apply to scenario ${scenario}`,
      `Add --scenario ${scenariosWithOption.join(' or ')}.`,
    )
  }
  const entries = Object.entries(options).flatMap(([name, shape]) => {
    const [value, { min = 0, max }] = [values[name], shape]
    if (typeof value !== 'number') return []
    if (min <= value && value <= (max ?? value)) return [[name, value]]
    const [low, high] = [min, max ?? min].map((bound) => format(bound, shape))
    const range = max === undefined ? `at least ${low}` : `${low} to ${high}`
    return refuse(`--${flagName(name)} takes ${range}, not ${format(value, shape)}`)
  })
  return Object.fromEntries(entries)
}

function optionsOf(scenarios: readonly (readonly [string, Scenario])[]): OptionTable {
  const table: Record<string, Option> = {}
  for (const [scenario, { options = {} }] of scenarios) {
    for (const [name, shape] of Object.entries(options)) {
      const defaultText = Number.isFinite(shape.default) ? ` (${format(shape.default, shape)})` : ''
      const scenarioSummary = `${scenario}: ${shape.summary.replace(/\.$/, '')}${defaultText}.`
      const summary = [table[name]?.summary ?? [], scenarioSummary].flat().join(' ')
      table[name] = TYPES[shape.unit](summary, { group: 'scenario' })
    }
  }
  return table
}

function format(value: number, { unit }: ScenarioOption): string {
  if (unit === 'share') return `${Number((value * 100).toPrecision(4))}%`
  return unit === 'duration' ? writeDuration(value) : String(value)
}
