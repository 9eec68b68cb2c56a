/** Turns library options into command-line arguments, which gives them the CLI's defaults and validation. */
import { inspect } from 'node:util'
import type { Command } from '@oclif/core'
import { closest } from '../machine/closest.ts'
import { UserError } from '../machine/errors.ts'
import { CLI_ONLY } from './options.ts'

export type FlagShapes = Readonly<Record<string, Command.Flag.Any>>

export function flagArguments(options: object, shapes: FlagShapes): string[] {
  return Object.entries(options).flatMap(([option, value]) => {
    if (value === undefined) return []
    const [name, flag] = findFlag(option, shapes)
    if (name === 'sweep') return sweepArguments(value, shapes)
    if (flag.type === 'boolean') {
      if (typeof value !== 'boolean') throw invalidOption(option, 'true or false', value)
      if (value) return [`--${name}`]
      return flag.allowNo ? [`--no-${name}`] : []
    }
    const values: unknown[] = flag.multiple ? [value].flat() : [value]
    return values.map((one) => `--${name}=${valueText(option, one, flag)}`)
  })
}

export function positionalArguments(options: Readonly<Record<string, unknown>>): string[] {
  return Object.entries(options).flatMap(([option, values = []]) =>
    [values].flat().map((value) => {
      if (typeof value === 'string' && /^[^-]/.test(value)) return value
      throw invalidOption(option, 'a non-empty string that does not start with "-"', value)
    }),
  )
}

export function invalidOption(option: string, expected: string, value: unknown): UserError {
  return new UserError(`${option} must be ${expected}, not ${inspect(value)}`, { exitCode: 2 })
}

export function unknownOption(option: string, known: readonly string[]): UserError {
  const near = closest(option, known)
  return new UserError(`unknown option ${option}`, {
    suggestion: near === undefined ? `Options: ${known.join(', ')}.` : `Did you mean ${near}?`,
    exitCode: 2,
  })
}

export function requireObject(option: string, value: unknown): asserts value is object {
  if (typeof value !== 'object' || value === null || Array.isArray(value)) {
    throw invalidOption(option, 'an object', value)
  }
}

function findFlag(option: string, shapes: FlagShapes): [string, Command.Flag.Any] {
  const flags = Object.entries(shapes).filter(([name]) => !CLI_ONLY.some((one) => one === name))
  const options = flags.map(([name]) => name.replace(/-(.)/g, (_, letter) => letter.toUpperCase()))
  const found = flags[options.indexOf(option)]
  if (found === undefined) throw unknownOption(option, options)
  return found
}

function valueText(option: string, value: unknown, flag: Command.Flag.Any): string {
  if (typeof value === 'string') return value
  if (flag.type === 'boolean' && typeof value === 'boolean') return value ? 'yes' : 'no'
  if (flag.type === 'boolean') throw invalidOption(option, 'true or false', value)
  if (typeof value !== 'number') throw invalidOption(option, 'a string or a number', value)
  if (String(flag.helpValue).startsWith('<duration')) return `${value}ms`
  return flag.helpValue === '<size>' ? `${value}B` : String(value)
}

function sweepArguments(sweep: unknown, shapes: FlagShapes): string[] {
  requireObject('sweep', sweep)
  return Object.entries(sweep).map(([option, values]) => {
    const [name, flag] = findFlag(option, shapes)
    if (!Array.isArray(values)) throw invalidOption(`sweep.${option}`, 'an array', values)
    return `--sweep=${name}=${values.map((value) => valueText(option, value, flag)).join()}`
  })
}
