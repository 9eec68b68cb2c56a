/** Reads a message's type, and gives it a name that may be shown: a word, a small number or a byte. Any other text may be an id or a secret. */
import type { RoundTrip } from './inferred-cycle.ts'
import { isText, largestGroups } from './message-fields.ts'
import { hasProbeName } from './message-names.ts'
import type { Transfer } from './pair-messages.ts'

/** The n-th byte of a message, or the n-th of its words and numbers. */
export type Place = { readonly at: number; readonly inWords: boolean }

export const PLACES_MAX = 32
/** A word or a constant that fewer messages have is data. */
export const RECURRENCES_MIN = 3
export const CONSTANT_SHARE_MIN = 0.9
const TYPES_MAX = 4
/** In text, a token with a digit, or with only hexadecimal letters, is an id. */
export const TEXT_WORD = /(?<![\w+/-])(?![a-f]+\b)[A-Za-z_]{2,}(?![\w+/-])/g
const LABELLED_TYPE =
  /(?:[Tt]ype|\b(?:kind|cmd|command|method|action|(?:op|t)(?=["=])))[^\w,]+([A-Za-z_][A-Za-z_./-]{0,31}|\d{1,3})(?![\w+=])/

/** The value after a label such as `type`. */
export function labelledType(message: Transfer): string | undefined {
  const body = bodyOf(message)
  // Beside a field that is called just `type`, one such as `auth_type` is not that of the message.
  const start = /^.[^{[]*?(?="type")/s.exec(body)?.[0].length ?? 0
  return LABELLED_TYPE.exec(body.slice(start))?.[1]
}

/** Without HTTP's headers and the size of its first chunk. In HTTP/2, one line with the path stands for the headers. */
export function bodyOf({ content = '', call }: Transfer): string {
  if (call === undefined) return content
  if (!/^[^\r\n]*\r\n/.test(content) || content.startsWith('\n'))
    return content.slice(content.indexOf('\n') + 1)
  return /\r\n\r\n(?:[\da-f]+\r\n)?(.*)/s.exec(content)?.[1] ?? ''
}

function tokensOf(message: Transfer, inWords: boolean): string[] {
  const body = bodyOf(message)
  return inWords ? (body.match(/[A-Za-z_]+|\d+/g) ?? []) : [...body.slice(0, PLACES_MAX)]
}

export function tokenAt(message: Transfer, { at, inWords }: Place): string | undefined {
  return tokensOf(message, inWords)[at]
}

export function nameAt(message: Transfer, place: Place): string | undefined {
  const token = tokenAt(message, place)
  if (token === undefined) return undefined
  if (!place.inWords) return `0x${token.charCodeAt(0).toString(16).padStart(2, '0')}`
  // A capital may stand directly before its counter.
  const pattern = /^[A-Z]$/.test(token) ? /\b[A-Z]/g : token.length > 3 ? TEXT_WORD : /\b\w+\b/g
  return token.length <= 32 && bodyOf(message).match(pattern)?.includes(token) ? token : undefined
}

/** Where a request differs from its reply. A control byte among text is a type too. */
export function typePlace(
  pairs: readonly RoundTrip[],
): (Place & { readonly value: string }) | undefined {
  const inBytes = firstDifference(pairs, false)
  const isBinary =
    /[^\s -~]/.test(inBytes?.value ?? '') || !isText(pairs.map(({ request }) => bodyOf(request)))
  return isBinary ? inBytes : firstDifference(pairs, true)
}

/** The first place at which the requests have one value, and the replies a few others that are not their length. */
function firstDifference(
  pairs: readonly RoundTrip[],
  inWords: boolean,
): ReturnType<typeof typePlace> {
  const numberOf = (token = ''): number => (token.length > 1 ? Number(token) : token.charCodeAt(0))
  const rows = pairs.map(({ request, reply }) => ({
    asked: tokensOf(request, inWords),
    replied: tokensOf(reply, inWords),
    growth: reply.bytes - request.bytes,
  }))
  const countMin = Math.max(RECURRENCES_MIN, CONSTANT_SHARE_MIN * pairs.length)
  // A word before `ping` may be a password.
  const start = inWords
    ? Math.max(0, rows[0]?.asked.slice(0, PLACES_MAX).findIndex(hasProbeName) ?? 0)
    : 0
  for (let at = start; at < PLACES_MAX; at++) {
    const [alike = []] = largestGroups(rows, ({ asked }) => asked[at], 1)
    const value = alike[0]?.asked[at]
    const typed = alike.filter(({ asked, replied, growth }) => {
      const step = numberOf(replied[at]) - numberOf(value)
      // In network byte order, the high byte of a length comes first.
      const nextStep = numberOf(replied[at + 1]) - numberOf(asked[at + 1])
      const isLength = (step - growth) % 256 === 0 || 256 * step + nextStep === growth
      return replied[at] !== value && !isLength
    })
    const usual = largestGroups(typed, ({ replied }) => replied[at], TYPES_MAX).flat()
    if (value !== undefined && usual.length >= countMin) return { at, inWords, value }
  }
  return undefined
}
