/** `--sweep loss=0,1%,5%`: the same command line with each of these values of another flag. */
import { type Command, Flags } from '@oclif/core'
import { plural } from '../../../analysis/figures/format.ts'
import { DEFAULT_SETTING } from '../../../analysis/figures/survey.ts'
import { closest } from '../../machine/closest.ts'
import { UserError } from '../../machine/errors.ts'

const POINTS_MAX = 200

export const sweepFlag = Flags.string({
  summary:
    'Try several values of another flag, as in loss=0,1%,5%; the value `default` omits that flag. Repeat to try every combination.',
  multiple: true,
  multipleNonGreedy: true,
  helpValue: '<flag=values>',
})

export type Variation = {
  /** What was tried of each flag, as it was typed. */
  readonly settings: Readonly<Record<string, string>>
  /** What a command line has more. */
  readonly args: readonly string[]
}

/**
 * One for each combination; a single one without settings where nothing is swept. `flags`: what can be. `argv`: the command
 * line, which must not have them besides.
 */
export function variationsOf(
  sweeps: readonly string[] = [],
  flags: Readonly<Record<string, Command.Flag.Any>>,
  argv: readonly string[] = [],
): Variation[] {
  const swept = new Set<string>()
  let variations: Variation[] = [{ settings: {}, args: [] }]
  for (const sweep of sweeps) {
    const { name, values } = sweepIn(sweep, flags)
    if (swept.has(name)) throw refused(`--sweep ${name} is given twice`)
    swept.add(name)
    if (isGiven(name, flags[name], argv)) throw refused(`--${name} cannot be both set and swept`)
    if (variations.length * values.length > POINTS_MAX) {
      throw refused(`--sweep produces more than ${plural(POINTS_MAX, 'combination')}`)
    }
    variations = variations.flatMap(({ settings, args }) =>
      values.map((value) => ({
        settings: { ...settings, [name]: value },
        args: [...args, ...argsOf(name, value, flags[name])],
      })),
    )
  }
  return variations
}

/** Whether a command line has the flag, by any of its names. */
export function isGiven(
  name: string,
  flag: Command.Flag.Any | undefined,
  argv: readonly string[],
): boolean {
  const { char, aliases = [] } = flag ?? {}
  const names = [name, `no-${name}`, ...aliases].map((one) => `--${one}`)
  return argv.some((word) => {
    const [given = ''] = word.split('=', 1)
    return names.includes(given) || (char !== undefined && given === `-${char}`)
  })
}

function sweepIn(sweep: string, flags: Readonly<Record<string, Command.Flag.Any>>) {
  const [, name = '', list = ''] = /^(?:--)?([\w-]+)=(.+)$/.exec(sweep.trim()) ?? []
  if (name === '') throw refused(`invalid --sweep ${sweep}: expected FLAG=VALUE,VALUE`)
  if (!Object.hasOwn(flags, name)) {
    const near = closest(name, Object.keys(flags))
    throw new UserError(`--sweep ${name}: this flag is unknown or cannot be swept`, {
      suggestion:
        near === undefined
          ? 'You can sweep cluster, network, scenario and protocol flags.'
          : `Did you mean ${near}?`,
      exitCode: 2,
    })
  }
  const values = list.split(',').map((value) => value.trim())
  if (values.includes('')) throw refused(`--sweep ${sweep} has an empty value`)
  if (new Set(values).size < values.length) throw refused(`--sweep ${sweep} has a duplicate value`)
  return { name, values }
}

function argsOf(name: string, value: string, flag: Command.Flag.Any | undefined): string[] {
  if (value === DEFAULT_SETTING) return []
  if (flag?.type !== 'boolean') return [`--${name}`, value]
  if (value === 'yes') return [`--${name}`]
  if (value === 'no') return flag.allowNo ? [`--no-${name}`] : []
  throw refused(`--sweep ${name} takes yes, no and default, not ${value}`)
}

function refused(message: string): UserError {
  return new UserError(message, {
    suggestion: 'Example: --sweep loss=0,1%,5%',
    exitCode: 2,
  })
}
