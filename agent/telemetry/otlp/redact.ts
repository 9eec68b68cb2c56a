/** Removes a destination's credentials from text that we did not write. Collectors and proxies echo them in errors. */
import { unescape as percentDecode } from 'node:querystring'
import type { Destination } from './destination.ts'

/** Some hosted collectors put a token in the path. Shorter segments are ordinary words. */
const PATH_TOKEN_CHARS_MIN = 12
/** Values such as a tenant id of 1 are masked only as whole words, or status 401 would become unreadable. */
const SHORT_WORD = /^\w{1,3}$/

export function redact(text: string, destination: Destination): string {
  const spellings = secretsOf(destination)
    .flatMap((secret) => [secret, percentDecode(secret)])
    .flatMap((secret) => [secret, encodeURIComponent(secret), JSON.stringify(secret).slice(1, -1)])
    .filter((secret) => secret !== '')
    .sort((a, b) => b.length - a.length)
  return spellings.reduce((redactedText, secret) => {
    const pattern = SHORT_WORD.test(secret) ? new RegExp(`\\b${secret}\\b`, 'g') : secret
    return redactedText.replaceAll(pattern, '***')
  }, text)
}

function secretsOf({ url, headers }: Destination): string[] {
  const { pathname, search, searchParams } = new URL(url)
  return [
    ...pathname.split('/').filter((segment) => segment.length >= PATH_TOKEN_CHARS_MIN),
    ...search.slice(1).split('&'),
    ...searchParams.values(),
    ...Object.values(headers).flatMap(secretsInHeader),
  ]
}

/** The whole value, the token after a scheme such as `Bearer`, and the user and password inside `Basic`. */
function secretsInHeader(value: string): string[] {
  const [, scheme = '', token = ''] = /^(\w+) +(.+)$/.exec(value) ?? []
  const isBasic = scheme.toLowerCase() === 'basic'
  return [value, token, ...(isBasic ? Buffer.from(token, 'base64').toString().split(':') : [])]
}
