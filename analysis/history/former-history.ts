/** Deprecated fields of a history: release 0.1.0 keyed circumstances by their display names. */

import { circumstanceName, circumstanceText } from '../metrics/circumstances.ts'
import type { Circumstances } from '../records/comparison.ts'
import { type AddFields, withFields } from '../records/former-fields.ts'
import type { History } from './history.ts'

const FORMER_NAMES: ReadonlyMap<string, string> = new Map([
  ['world', 'world'],
  ['requestedDurationS', 'duration asked for'],
  ['scenarioOptions', 'crashes'],
  ['realtime', 'priority'],
  ['cores', 'CPU'],
  ['arch', 'system'],
])

export function formerCircumstanceName(key: string): string {
  return FORMER_NAMES.get(key) ?? circumstanceName(key)
}

export function formerCircumstances(circumstances: Circumstances): Map<string, string> {
  const { world, scenarioOptions, realtime, cores, cpuModel, platform, arch } = circumstances
  const combined = new Map([
    ['world', String(world)],
    ['crashes', /\bcrashes (\d+)/.exec(String(scenarioOptions))?.[1] ?? 'as many as fit'],
    ['priority', realtime ? 'real-time' : 'ordinary'],
    ['CPU', `${cores} × ${cpuModel}`],
    ['system', `${platform} ${arch}`],
  ])
  return new Map(
    Object.entries(circumstances).map(([key, value]) => {
      const name = formerCircumstanceName(key)
      return [name, combined.get(name) ?? circumstanceText(key, value)]
    }),
  )
}

/** Adds the deprecated fields. If a deprecated key is also a current key, the current value is kept. */
export function withFormerHistory(history: History, add: AddFields = withFields) {
  const { circumstances, samples, others } = history
  const former = [...formerCircumstances(circumstances)].filter(
    ([name]) => !(name in circumstances),
  )
  return {
    ...history,
    circumstances: add(circumstances, {
      ...Object.fromEntries(former),
      ...(samples !== null && { samples }),
    }),
    others: others.map((group) => ({
      ...group,
      differences: group.differences.map((one) =>
        add(one, { name: formerCircumstanceName(one.key) }),
      ),
    })),
  }
}
