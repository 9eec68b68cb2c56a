/**
 * Remembers the secrets that this process was given, in commands, inherited variables, `.env` files and members' settings, and
 * masks each kind of text. What counts as a secret is decided in `analysis/readers/logs/secrets/` alone.
 */

import { existsSync } from 'node:fs'
import { stripVTControlCharacters } from 'node:util'
import { redact, redactAmidCode, secretsIn } from '../../analysis/readers/logs/redact.ts'
import {
  encodedKeys,
  keysInCommand,
  keysInSettings,
  type MemberSettings,
  readsAsWords,
} from '../../analysis/readers/logs/secrets/given-keys.ts'
import { KnownValues } from '../../analysis/readers/logs/secrets/known-values.ts'
import { SecretLines } from '../../analysis/readers/logs/secrets/secret-lines.ts'
import {
  commandSpans,
  isCommonValue,
  optionValues,
  settingValues,
  variableValues,
  withParts,
} from '../../analysis/readers/logs/secrets/settings.ts'
import { maskSpans, type Span } from '../../analysis/readers/logs/secrets/spans.ts'
import { envFilesAround, isEnvFile, variablesIn, workingFolder } from './files/env-files.ts'
import { maskInspectorIds } from './inspector-ids.ts'

export const MASK = '***'
const PATH_CHARS_MAX = 1024
const AROUND_PATH = /[\s'"=;]+/
const PLAIN_WORD = /^[a-z]{1,12}$/
/** An inherited value such as `regression`, `node-1` or `short-pause` may also be a word of a result. */
const RESULT_WORD = /^(?:[A-Za-z][a-z]{0,11}(?:[-_ ][a-z]{1,12})?-?\d{0,3}|\d{1,11})$/
/** Programs use the paths and commits that we store, so a variable such as `BUILD_KEY=$GITHUB_SHA` must not mask them. */
const PLACE_VARIABLE = /(?:^|_)(?:HOME|TMPDIR|TEMP|WORKSPACE|SHA|COMMIT|REF|BRANCH)$|^PWD$/

/** The masked form of each command that had credentials. */
const knownCommands = new Map<string, string>()
/** These are masked in the output of other programs. */
const allSecrets = new KnownValues()
/** These are also masked in swimbench's own text, because they cannot be a part of a result. */
const distinctSecrets = new KnownValues()
/** Words that are among `allSecrets` only because they have the length of a key. */
const possibleKeys = new Set<string>()
const seenVariables = new Map<string, string>()
const searchedFolders = new Set<string | undefined>()
const publicNames = new Set<string>()

/**
 * Declares the name of a result or of a branch. Programs need it to find things, and it is no secret, so it stays in
 * swimbench's own text even if a variable such as `BUILD_RESULT_KEY` has the same value.
 */
export function rememberName(name: string): void {
  publicNames.add(name)
}

/** Whether the user has declared that a variable holds no secret, although its value may look like a key. */
function isPublic(variable: string): boolean {
  const declared: string[] = process.env['SWIMBENCH_PUBLIC_VARIABLES']?.match(/\w+/g) ?? []
  return declared.includes(variable)
}

/** Removes the assignments to public variables, as in `env BUILD=… ./member`. */
function withoutPublic(command: string): string {
  return command.replace(/(?<!\S)(\w+)=\S*/g, (assignment, name) =>
    isPublic(name) ? '' : assignment,
  )
}

/** From now on, the credentials in `command` are masked wherever this process stores or prints them. */
export function rememberSecrets(command: string): void {
  // Placeholders and shell variables are references to values, not secrets themselves.
  const literal = withoutPublic(command).replaceAll(/\$?\{\w+\}|\$\w+/g, '-')
  const own = new KnownValues()
  const secrets = [...optionValues(command), ...secretsIn(literal), ...keysInCommand(literal)]
  for (const secret of secrets.flatMap(withParts)) {
    own.add(secret)
    allSecrets.add(secret)
    if (!PLAIN_WORD.test(secret)) distinctSecrets.add(secret)
  }
  rememberEnvFiles(command.split(AROUND_PATH))
  const masked = maskSpans(command, [...commandSpans(command), ...own.spansIn(command)], MASK)
  if (masked !== command) knownCommands.set(command, masked)
}

/** Learns what an adapter gives a member. */
export function rememberSettings(settings: MemberSettings): void {
  const { files } = settings
  rememberEnvFiles(settings.args.join(' ').split(AROUND_PATH))
  const args = settings.args.map(withoutPublic)
  const environment = Object.fromEntries(
    Object.entries(settings.environment).filter(([name]) => !isPublic(name)),
  )
  const variables = Object.entries(environment).map((pair) => pair.join('='))
  const text = [args.join(' '), ...args, ...variables, ...files].join('\n')
  const named = [...settingValues(text), ...secretsIn(text)].flatMap(withParts)
  for (const secret of named) if (!isCommonValue(secret)) allSecrets.add(secret)
  for (const key of keysInSettings({ ...settings, args, environment })) {
    allSecrets.add(key)
    if (readsAsWords(key) && !named.includes(key)) possibleKeys.add(key)
  }
}

/** Learns a key with which packets are decrypted. */
export function rememberKey(key: Uint8Array): void {
  const base64 = Buffer.from(key).toString('base64')
  allSecrets.add(base64)
  distinctSecrets.add(base64)
}

/** Learns the variables that members and builds inherit or load. An adapter or a calling program can change them at any time. */
export function rememberEnvironment(environment: NodeJS.ProcessEnv = process.env): void {
  rememberVariables(Object.entries(environment))
  const folder = workingFolder()
  if (searchedFolders.has(folder)) return
  searchedFolders.add(folder)
  if (folder !== undefined) rememberEnvFiles(envFilesAround(folder))
}

function rememberEnvFiles(paths: readonly string[]): void {
  for (const path of paths.filter(isEnvFile))
    rememberVariables([...Object.entries(process.env), ...variablesIn(path)])
}

function rememberVariables(variables: readonly [string, string | undefined][]): void {
  for (const [name, value = ''] of variables) {
    if (seenVariables.get(name) === value || isPublic(name)) continue
    seenVariables.set(name, value)
    // A value with only the shape of a key may be a digest, which results need.
    for (const key of encodedKeys(value)) if (key === value) allSecrets.add(key)
    for (const secret of variableValues(name, value).flatMap(withParts)) {
      if (isCommonValue(secret)) continue
      allSecrets.add(secret)
      const isPlace = variables.some(
        ([other, text]) => other !== name && PLACE_VARIABLE.test(other) && text?.includes(secret),
      )
      if (!RESULT_WORD.test(secret) && !isPlace) distinctSecrets.add(secret)
    }
  }
}

/** Masks remembered secrets, the user, password and query of URLs, and the values of options named like secrets. */
export function maskCommand(text: string): string {
  return maskOptions(maskDistinct(maskKnownCommands(text)))
}

/**
 * Masks remembered secrets in swimbench's own text. A secret that is a plain word, such as `regression`, is masked only
 * where it follows a name such as `password`, so that masking cannot corrupt a result.
 */
export function maskSecrets(text: string): string {
  const masked = maskDistinct(maskKnownCommands(text))
  const words = privateSpans(allSecrets, masked)
  if (words.length === 0) return masked
  const named = words.filter(([from, to]) => {
    const context = masked.slice(Math.max(0, from - 100), to + 2)
    return secretsIn(context).some((secret) => secret.includes(masked.slice(from, to)))
  })
  return maskSpans(masked, named, MASK)
}

/** `JSON.stringify` with remembered secrets masked in strings. Masking the finished text could break a number. */
export function maskedJson(value: unknown, indent?: number): string {
  rememberEnvironment()
  const mask = (_: string, one: unknown) => (typeof one === 'string' ? maskSecrets(one) : one)
  const hasSecrets = knownCommands.size > 0 || !allSecrets.isEmpty
  return JSON.stringify(value, hasSecrets ? mask : undefined, indent)
}

/** For text that is still to be parsed. It masks only the remembered secrets that nothing else can be taken for. */
export function maskDistinct(text: string): string {
  if (searchedFolders.size === 0) rememberEnvironment()
  return maskSpans(text, privateSpans(distinctSecrets, text), MASK)
}

/** The places of `secrets` in a text, except those within a public name or the path of an existing file. */
function privateSpans(secrets: KnownValues, text: string): Span[] {
  return secrets.spansIn(text).filter((span) => !isInName(text, span) && !isInPath(text, span))
}

function isInName(text: string, [from, to]: Span): boolean {
  const value = text.slice(from, to)
  for (const name of publicNames) {
    for (let at = name.indexOf(value); at >= 0; at = name.indexOf(value, at + 1))
      if (at <= from && text.startsWith(name, from - at)) return true
  }
  return false
}

/** The path is the word around the span or, because it may have spaces, the whole text. It ends with the span's segment. */
function isInPath(text: string, [from, to]: Span): boolean {
  const before = text.slice(Math.max(0, from - PATH_CHARS_MAX), from)
  const word = before.slice(before.search(/(?<![^\s'"`(=])[^\s'"`(=]*$/))
  const [after = ''] = /^[\w.@+-]*/.exec(text.slice(to, to + PATH_CHARS_MAX)) ?? []
  const end = text.slice(from, to) + after
  return [word, before].some((start) => existsSync(start + end))
}

/** Masks what a member printed: remembered secrets, and anything else that looks like one. */
export function maskLog(text: string): string {
  return redact(maskReport(text))
}

/** Masks what a member says that it is. Results are grouped by that, and words that a program calls itself are no key. */
export function maskIdentity(text: string): string {
  return possibleKeys.has(text) ? maskDistinct(text) : maskLog(text)
}

/** Masks what a build printed. The source code that it quotes stays readable. */
export function maskOutput(text: string): string {
  rememberEnvironment()
  return maskReport(text).replace(/.+/g, (line) => redactAmidCode(maskOptions(line)))
}

/** For a crash report, whose frames are still to be parsed. The lines that are quoted from it need `redact` too. */
export function maskReport(text: string): string {
  const secretLines = new SecretLines()
  return maskRemembered(maskInspectorIds(stripVTControlCharacters(text)))
    .split(/\r?\n/)
    .map((line) => secretLines.mask(line))
    .join('\n')
}

export function maskRemembered(text: string): string {
  if (searchedFolders.size === 0) rememberEnvironment()
  const masked = maskKnownCommands(text)
  return maskSpans(masked, allSecrets.spansIn(masked), MASK)
}

function maskOptions(text: string): string {
  return maskSpans(text, commandSpans(text), MASK)
}

function maskKnownCommands(text: string): string {
  let result = text
  for (const [command, masked] of knownCommands) result = result.split(command).join(masked)
  return result
}

/** Whether a stored value, of any type, had credentials. */
export function isMasked(value: unknown): boolean {
  return JSON.stringify(value).includes(MASK)
}
