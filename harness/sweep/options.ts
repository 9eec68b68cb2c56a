/** Expands `--sweep loss=0,1%,5%` into one set of options for each value. */
import { plural } from '../../analysis/formatting/format.ts'
import { DEFAULT_SETTING } from '../../analysis/metrics/circumstances.ts'
import { closest } from '../machine/closest.ts'
import {
  flagName,
  type Input,
  type OptionTable,
  readOptions,
  refuse,
  repeatable,
  text,
} from '../machine/option.ts'

const POINTS_MAX = 200

export const sweep = repeatable(
  text(
    'Try several values of another flag, as in loss=0,1%,5%; the value `default` omits that flag. Repeat to try every combination.',
    { placeholder: '<flag=values>' },
  ),
)

/** Whether a name is a library's own, such as `ProbeInterval` or `probe_period`, and so cannot be one of our options. */
export function isOwnSetting(name: string): boolean {
  return /^[A-Z]|_/.test(name)
}

export type Variation<Given> = {
  /** The value of each swept flag, as it was typed. */
  readonly settings: Readonly<Record<string, string>>
  readonly given: Given
}

/**
 * Returns a variation for each combination of values, or a single one without settings if nothing is swept. `table` has
 * the options that can be swept. If it includes `set`, a library's own settings can be swept too.
 */
export function variationsOf<Given extends Input & { readonly sweep?: readonly string[] }>(
  table: OptionTable,
  given: Given,
): Variation<Given>[] {
  const sweptNames = new Set<string>()
  let variations: Variation<Given>[] = [{ settings: {}, given }]
  for (const sweep of given.sweep ?? []) {
    const { flag, texts } = parseSweep(sweep, table)
    const name = Object.keys(table).find((one) => flagName(one) === flag) ?? flag
    if (sweptNames.has(name)) refuseSweep(`--sweep ${flag} is given twice`)
    sweptNames.add(name)
    if (given[name] !== undefined) refuseSweep(`--${flag} cannot be both set and swept`)
    if (variations.length * texts.length > POINTS_MAX) {
      refuseSweep(`--sweep produces more than ${plural(POINTS_MAX, 'combination')}`)
    }
    const optionsForValue = (text: string, { set = [] }: Input): Input => {
      if (text === DEFAULT_SETTING) return {}
      if (isOwnSetting(flag)) return { set: [set, `${flag}=${text}`].flat() }
      if (table[name]?.kind !== 'switch') return readOptions(table, { [name]: text })
      if (text === 'yes' || text === 'no') return readOptions(table, { [name]: text === 'yes' })
      return refuseSweep(`--sweep ${flag} takes yes, no and default, not ${text}`)
    }
    variations = variations.flatMap((variation) =>
      texts.map((text) => ({
        settings: { ...variation.settings, [flag]: text },
        given: { ...variation.given, ...optionsForValue(text, variation.given) },
      })),
    )
  }
  return variations
}

function parseSweep(sweep: string, table: OptionTable): { flag: string; texts: string[] } {
  const [, flag = '', list = ''] = /^(?:--)?([\w.-]+)=(.+)$/.exec(sweep.trim()) ?? []
  if (flag === '') refuseSweep(`invalid --sweep ${sweep}: expected FLAG=VALUE,VALUE`)
  const flags = Object.keys(table)
    .map(flagName)
    .filter((name) => name !== 'set')
  if (!flags.includes(flag) && !('set' in table && isOwnSetting(flag))) {
    const closestName = closest(flag, flags)
    refuse(
      `--sweep ${flag}: this flag is unknown or cannot be swept`,
      closestName
        ? `Did you mean ${closestName}?`
        : 'You can sweep cluster, network, scenario and protocol flags.',
    )
  }
  const texts = list.split(',').map((text) => text.trim())
  if (texts.includes('')) refuseSweep(`--sweep ${sweep} has an empty value`)
  if (new Set(texts).size < texts.length) refuseSweep(`--sweep ${sweep} has a duplicate value`)
  return { flag, texts }
}

function refuseSweep(message: string): never {
  return refuse(message, 'Example: --sweep loss=0,1%,5%')
}
