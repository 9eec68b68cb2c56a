/**
 * Finds the gossip keys that a member is given. A key may have any name, so only its length reveals it: 16, 24 or 32
 * bytes, as hexadecimal digits, as base64 or as they stand.
 */
import { looksGenerated } from './appearance.ts'
import { isSecretName } from './names.ts'
import { isCommonValue } from './settings.ts'

export type MemberSettings = {
  readonly args: readonly string[]
  readonly environment: Readonly<Record<string, string>>
  /** The contents of its files. */
  readonly files: readonly string[]
  /** The names that swimbench chose for the member and its cluster. */
  readonly ownNames: readonly string[]
}

export const KEY_BYTES: readonly number[] = [16, 24, 32]

const HEX_KEY = /^(?:0x)?((?:[\da-f]{16}){2,4})$/i
const BASE64_KEY = /^([\w+/-]{22}|[\w+/-]{32}|[\w+/-]{43})={0,2}$/
const WORD = /[\w+/-]{16,}(?:==?(?![\w+/-]))?/g
/** Lower-case words and numbers with separators, as in the name of a program, an option or a relative path. */
const IDENTIFIER = /^-*[a-z]+\d{0,3}(?:[-_/]+(?:[a-z]+\d{0,3}|\d{1,5}))+$/
/** An option, a file, a class, a host, a URL or a list of settings. */
const STRUCTURED = /^(?:-|[\w-]+(?:[.:/=,]+[\w-]+)+$)/
/** Capitalized words, as in the name of a Java class. */
const CLASS_NAME = /^(?:[A-Z]+[a-z]{2,}\d*)+$/
/** Variables that configure logging. Their values name modules, which stack traces name too. */
const LOGGING_VARIABLE = /(?:^|_)(?:LOG|LOGGER|LEVEL|DEBUG)$/
/** One of the words in `Gossip Directory`, `eu-west-1b` or `gossipServer2`. */
const WORD_OR_NUMBER = /^(?:[A-Za-z]+(?:\d{1,4}[a-z]?)?|\d{1,5}[a-z]?)$/
/** Variables whose values say what a member is, or where it runs. */
const NAMING_VARIABLE =
  /(?:^|_)(?:\w*NAME|NAMESPACE|ID|SERVICE|APP|APPLICATION|CLUSTER|GROUP|ROLE|COMPONENT|TEAM|OWNER|PROJECT|PRODUCT|TENANT|TIER|STAGE|INSTANCE|DEPLOYMENT|RACK|SITE|TITLE|LABEL|TAG|REGION|ZONE|DATACENTER|DC|ENV|ENVIRONMENT|PROFILE|MODE|VERSION)$/i
const ID_OPTION = /(?:\b|_)(?:id|name|cluster|sha\d*|digest|hash|commit|checksum|rev)[ =:'"]+$/i

/** The bytes that a key in hexadecimal or base64 stands for, one per character. */
export function decodeKey(value: string): string | undefined {
  const [, hex] = HEX_KEY.exec(value) ?? []
  if (hex !== undefined)
    return hex.replace(/../g, (byte) => String.fromCharCode(Number.parseInt(byte, 16)))
  const [, digits] = /^([\w+/-]{22,})={0,2}$/.exec(value) ?? []
  if (digits === undefined || digits.length % 4 === 1) return undefined
  return atob(digits.replaceAll('-', '+').replaceAll('_', '/'))
}

/** The words of a text that have the shape of a key in hexadecimal or base64. */
export function encodedKeys(text: string): string[] {
  return (text.match(WORD) ?? []).filter((word) => {
    const isBase64 = BASE64_KEY.test(word) && (word.endsWith('=') || isMixed(word))
    return (HEX_KEY.test(word) || isBase64) && !isCommonValue(word)
  })
}

/** Random digits of base64 change their case far more often than `ProbeTimeoutMultiplier` does. */
function isMixed(word: string): boolean {
  const outsideWords = word.replace(/[A-Z]?[a-z]{3,}|[-_/]/g, '')
  return /[a-z]/.test(word) && /[A-Z]/.test(word) && outsideWords.length >= 0.25 * word.length
}

/** A command is stored, and a mask in it prevents `--resume`, so ids and digests are left out. */
export function keysInCommand(command: string): string[] {
  return encodedKeys(command).filter(
    (key) => !ID_OPTION.test(command.slice(0, command.indexOf(key))),
  )
}

/** Whether a value reads as a name, and not as a generated key. */
export function readsAsWords(value: string): boolean {
  const hasWords = /[-_/ ]/.test(value)
    ? !isMixedCode(value)
    : !looksGenerated(value) || CLASS_NAME.test(value)
  return hasWords && value.split(/[-_/ ]+/).every((part) => WORD_OR_NUMBER.test(part))
}

/** A part of base64 between its separators has capitals inside. */
function isMixedCode(value: string): boolean {
  return value.split(/[-_/ ]/).some((part) => /^.+[A-Z]/.test(part) && isMixed(part))
}

/** Words such as `change_me_please` can be a key, so only their variable can show that they are a name. */
function isName(variable: string, value: string): boolean {
  const isNaming = NAMING_VARIABLE.test(variable) && !isSecretName(variable)
  return isNaming && hasKeyLength(value) && readsAsWords(value)
}

/**
 * Ordinary text often has the length of a key, and masking it would spoil logs and stack traces. So a key that is not
 * encoded must look generated, or be a whole value that is not evidently something else. A passphrase counts
 * only in the environment, because as an argument it is usually a program's name.
 */
export function keysInSettings({ args, environment, files, ownNames }: MemberSettings): string[] {
  const variables = Object.entries(environment).flatMap(([name, value]) =>
    LOGGING_VARIABLE.test(name) || isName(name, value) ? [] : value,
  )
  const texts = [...args, ...variables, ...files]
  // Unless it is the value of an option, such a word is the class to run.
  const others = args.filter((arg, at) => !CLASS_NAME.test(arg) || args[at - 1]?.startsWith('-'))
  const values = [...others.map((arg) => arg.replace(/^[\w.-]+=(?!=?$)/, '')), ...files]
  const plain = [
    ...variables,
    ...values.map((value) => value.trim()).filter((value) => !IDENTIFIER.test(value)),
    ...texts
      .flatMap((text) => text.match(WORD) ?? [])
      .filter((word) => looksGenerated(word) && !IDENTIFIER.test(word)),
  ].filter((value) => hasKeyLength(value) && !STRUCTURED.test(value) && !isCommonValue(value))
  return [...texts.flatMap(encodedKeys), ...plain].filter((key) => !ownNames.includes(key))
}

function hasKeyLength(value: string): boolean {
  return KEY_BYTES.includes(new TextEncoder().encode(value).length)
}
