/**
 * Option definitions and their validation. One definition serves the library option (`probeInterval`), the flag
 * (`--probe-interval`) and the key in a config file. Defaults are applied last, so callers can tell what is not set.
 */
import { inspect } from 'node:util'
import { closest } from './closest.ts'
import { rememberSecrets } from './credentials.ts'
import { parseDuration } from './duration.ts'
import { UserError } from './errors.ts'
import { parseSize } from './size.ts'

type Scalar = string | number | boolean

type Details = {
  readonly description?: string
  /** The heading in help. */
  readonly group?: string
  readonly char?: string
  /** Stands for the value in help, such as `<duration>`. */
  readonly placeholder?: string
  readonly choices?: readonly string[]
  /** Written as a user would write it. A function is called for each use. */
  readonly default?: Scalar | (() => Scalar)
  readonly min?: number
  readonly max?: number
  /** A switch that can be turned off with `--no-NAME`. For other switches, false means not set. */
  readonly negatable?: boolean
}

export type Option<Value = unknown> = Details & {
  readonly summary: string
  readonly kind: 'switch' | 'single' | 'repeatable'
  /** The unit that is assumed when a library caller passes a number, such as `ms`. */
  readonly unit?: string
  /** Throws a `UserError`. */
  parse(texts: readonly string[]): Value
}

export type OptionTable = Readonly<Record<string, Option>>

/** Options as a caller gave them, before validation. */
export type Input = Readonly<Record<string, unknown>>

type ValueOf<Definition> = Definition extends Option<infer Value> ? Value : never

/** Validated options. Those that are not set are absent. */
export type Given<Table> = { readonly [Name in keyof Table]?: ValueOf<Table[Name]> }

/** Validated options with their defaults. */
export type Values<Table> = {
  readonly [Name in keyof Table]: Table[Name] extends { readonly default: unknown }
    ? ValueOf<Table[Name]>
    : ValueOf<Table[Name]> | undefined
}

type Define<Value> = <ExtraDetails extends Details = Record<never, never>>(
  summary: string,
  details?: ExtraDetails,
) => Option<Value> & ExtraDetails

/** Makes a function that defines options of one type. */
export function optionType<Value>(
  parse: (text: string, details: Details) => Value,
  common: Details & Partial<Pick<Option, 'kind' | 'unit'>> = {},
): Define<Value> {
  return <ExtraDetails extends Details>(summary: string, details = {} as ExtraDetails) => ({
    kind: 'single' as const,
    summary,
    ...common,
    ...details,
    parse: ([text = '']: readonly string[]) => parse(text, details),
  })
}

/** With `separator`, one text may hold several values. */
export function repeatable<Value>(option: Option<Value>, separator?: RegExp): Option<Value[]> {
  const split = (text: string): string[] => (separator ? text.trim().split(separator) : [text])
  const parse = (texts: readonly string[]): Value[] =>
    texts.flatMap(split).map((text) => option.parse([text]))
  return { ...option, kind: 'repeatable', parse }
}

export const text = optionType((text) => text)

/** A command line. Its credentials are masked wherever it is stored or printed. */
export const command = optionType(
  (text) => {
    rememberSecrets(text)
    return text
  },
  { placeholder: '<command>' },
)

export const toggle = optionType((text) => text === 'yes', { kind: 'switch' })

export const integer = optionType(
  (text, { min = Number.NEGATIVE_INFINITY, max = Number.POSITIVE_INFINITY }) => {
    const value = Number(text)
    if (!/^-?\d+$/.test(text)) refuse(`Expected an integer but received: ${text}`)
    if (min <= value && value <= max) return value
    const bound = value < min ? `greater than or equal to ${min}` : `less than or equal to ${max}`
    return refuse(`Expected an integer ${bound} but received: ${text}`)
  },
  { placeholder: '<n>' },
)

export const decimal = optionType(
  (text) =>
    text.trim() !== '' && Number.isFinite(Number(text))
      ? Number(text)
      : refuse(`${JSON.stringify(text)} is not a number`),
  { placeholder: '<number>' },
)

export const duration = optionType(milliseconds, { placeholder: '<duration>', unit: 'ms' })

export const size = optionType(
  (text) => parseSize(text) ?? refuse(`${JSON.stringify(text)} is not a size such as 500MB or 2GB`),
  { placeholder: '<size>', unit: 'B' },
)

/** `5%` or `0.05`. */
export const share = optionType(
  (text, { min = 0, max = 1 }) => {
    const [, amount, percent] = /^((?:\d+\.?\d*|\.\d+)(?:e-\d+)?)\s*(%?)$/.exec(text.trim()) ?? []
    const value = Number(amount) / (percent === '%' ? 100 : 1)
    if (min <= value && value <= max) return value
    return refuse(`${JSON.stringify(text)} is not a percentage or fraction, such as 5% or 0.05`)
  },
  { placeholder: '<share>' },
)

export function choice<const Name extends string>(choices: readonly Name[]): Define<Name> {
  const parse = (text: string): Name => {
    const match = choices.find((name) => name === text)
    if (match !== undefined) return match
    const nearestName = closest(text, choices)
    const suggestion = nearestName === undefined ? '' : ` Did you mean ${nearestName}?`
    return refuse(
      `does not accept ${JSON.stringify(text)}`,
      `Known: ${choices.join(', ')}.${suggestion}`,
    )
  }
  return optionType(parse, { choices })
}

export function milliseconds(text: string): number {
  const parsed = parseDuration(text)
  return parsed.ok ? parsed.ms : refuse(parsed.problem)
}

/** Validates `input`, and returns the options that it sets. */
export function readOptions<Table extends OptionTable>(table: Table, input: Input): Given<Table> {
  const entries = setOptions(table, input).map(({ name, option, texts }) => {
    try {
      return [name, option.parse(texts)]
    } catch (error) {
      if (!(error instanceof UserError)) throw error
      const message = `--${flagName(name)}${option.choices ? '' : ':'} ${error.message}`
      return refuse(message, error.suggestion ?? 'See --help for usage.')
    }
  })
  return Object.fromEntries(entries)
}

/** Picks the options of `table` from `given`, and fills in the defaults. */
export function withDefaults<Table extends OptionTable>(
  table: Table,
  given: NoInfer<Partial<Values<Table>>>,
): Values<Table> {
  const entries = Object.entries(table).map(([name, option]) => {
    if (given[name] !== undefined || option.default === undefined) return [name, given[name]]
    const value = typeof option.default === 'function' ? option.default() : option.default
    return [name, option.parse([textOf(name, option, value)])]
  })
  return Object.fromEntries(entries)
}

/** The options that `input` sets, each with its values as text. A switch is `yes` or `no`. */
export function setOptions(
  table: OptionTable,
  input: Input,
): { readonly name: string; readonly option: Option; readonly texts: string[] }[] {
  return Object.entries(input).flatMap(([name, value]) => {
    if (value === undefined) return []
    const option = findOption(table, name)
    if (option.kind === 'switch' && typeof value !== 'boolean') {
      invalidOption(name, 'true or false', value)
    }
    const values = option.kind === 'repeatable' ? [value].flat() : [value]
    const texts = values.map((one) => textOf(name, option, one))
    const isOff = value === false && !option.negatable
    return texts.length === 0 || isOff ? [] : [{ name, option, texts }]
  })
}

export function textOf(name: string, { kind, unit = '' }: Option, value: unknown): string {
  if (typeof value === 'string') return value
  if (kind === 'switch' && typeof value === 'boolean') return value ? 'yes' : 'no'
  if (kind !== 'switch' && typeof value === 'number') return `${value}${unit}`
  return invalidOption(name, kind === 'switch' ? 'true or false' : 'a string or a number', value)
}

export function findOption(table: OptionTable, name: string): Option {
  if (Object.hasOwn(table, name)) return table[name] as Option
  return refuseUnknown(name, Object.keys(table))
}

export function refuseUnknown(name: string, knownNames: readonly string[]): never {
  const nearestName = closest(name, knownNames)
  const advice =
    nearestName === undefined
      ? `Options: ${knownNames.join(', ')}.`
      : `Did you mean ${nearestName}?`
  return refuse(`unknown option ${name}`, advice)
}

/** Converts an option's name to that of its flag, without the leading dashes. */
export function flagName(name: string): string {
  return name.replaceAll(/[A-Z]/g, (letter) => `-${letter.toLowerCase()}`)
}

export function optionName(flag: string): string {
  return flag.replaceAll(/-([a-z])/g, (_, letter: string) => letter.toUpperCase())
}

export function requireObject(name: string, value: unknown): asserts value is Input {
  if (typeof value !== 'object' || value === null || Array.isArray(value)) {
    invalidOption(name, 'an object', value)
  }
}

export function invalidOption(name: string, expected: string, value: unknown): never {
  return refuse(`${name} must be ${expected}, not ${inspect(value)}`)
}

/** Throws a usage error. */
export function refuse(message: string, suggestion?: string): never {
  throw new UserError(message, { suggestion, exitCode: 2 })
}
