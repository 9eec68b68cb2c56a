/**
 * Finds secrets in text by the name in front of them or by their shape. Facts are extracted from the redacted text,
 * so host names, ports and the words of error messages must survive, also for a host called `vault-secret`.
 */

const MASK = '[redacted]'
const QUOTE_CHARS_MAX = 400
/** A shorter secret is masked only where it was recognized, because it could be part of any word. */
const REPEATED_CHARS_MIN = 6
const REPEATED_MAX = 32

/** Tested on a name's words, in lower case and separated by spaces. */
const SECRET_NAME =
  /token|secret|passw(?:or)?d|passphrase|passcode|credential|authori[sz]ation|cookie|signature|connection ?string|session ?id|honeycomb team|(?:snmp|^r[ow]) ?community|community string|(?:^| )(?:\w{0,12}(?<!mon|tur|don|hot)keys?|key(?:ring|data)|\w{0,7}(?<!by|com|sur)pass|pwd?|creds?|encrypt|\w{0,7}auth|webhook url|sig|jwt|bearer|psk|otp|sas|pat|pin|salt|hmac|assertion|license|session|dsn)(?: |$)/
const NOT_SECRET_NAME =
  /(?:^| )(?:file|path|dir|name|type|ttl|size|length|count|enabled?|method|mode|timeout|addr|address|host|node|port|url|incoming|outgoing|(?:tag|public) key)$/
const QUOTE = String.raw`(?:\\{0,16}["'\x60]|&quot;|%22)`
const NAME = new RegExp(
  String.raw`(?<![\w.-])([\w.-]{2,100})((?:\[\d{1,3}| \d(?=: ))?${QUOTE}?\]?(?:[ \t]{0,40}(?:=>|->|:=|==?|: [|>]-?(?=\s)|[:：]|%3[AD]|\\u003d)\s{0,40}|[>(]| (?:is|was):? |[ \t]{1,40}))`,
  'gi',
)
/** A Kubernetes or ECS variable, whose name and value are separate fields. */
const VALUE_FIELD = /\\{0,16}["']?,?\s{0,40}\\{0,16}["']?value\\{0,16}["']?\s?[:=]\s?/iy
const NAME_FIELD = /(?<![\w.-])[\w.-]{2,100}(?=\\{0,16}["']?[, ]\s?\\{0,16}["']?value\b)/gi
const VALUE = new RegExp(
  [
    String.raw`\\+"(.*?)(?:\\+"|$)`,
    String.raw`""(\w.*?)(?:""|$)`,
    String.raw`b?"((?:[^"\\]|\\.?)*)"?`,
    String.raw`b?'((?:[^'\\]|\\.?|'')*)'?`,
    '`([^`]*)`?',
    '&quot;(.*?)(?:&quot;|$)',
    // Lists. dockerd prints its keyring as lists of bytes.
    String.raw`(?:\[\]\w+)?(?:\[((?:\[[^[\]]*\]|[^[\]])*)\]?|\{([^{}]*)\}?)(?![^\s,;:)}\]])`,
    String.raw`(?:(?:Bearer|Basic|Token|Negotiate|NTLM|ApiKey|Splunk|SSWS|Bot|Key|OAuth|GenieKey) +)?(\S+)`,
  ].join('|'),
  'isy',
)
/** HTTP headers and settings whose values have several parts, so the rest of the line is masked. */
const WHOLE_LINE = /(?:cookie|authori[sz]ation|connection.?string)$/i
/** Values that are not secrets: words that follow a colon in a chain of Go errors, and harmless setting values. */
const ORDINARY =
  /^(?:lookup|dial|read|write|no|not|EOF|i\/o|connect(?:ion)?|context|address|missing|too|failed|invalid|unknown|unexpected|cannot|error|remote|server|timeout|permission|illegal|tls|x509|rpc|true|false|null|nil|none|<nil>|\[redacted\].*|redacted)$/i
const ADDRESS = /^(?:[\d.]+|\[?[\da-f]*:[\da-f:.]+\]?|[\w.-]+(?=:\d))(?::\d{1,5})?$/i

/** The secret is the first group. */
const SHAPES: readonly RegExp[] = [
  /-----BEGIN [A-Z ]{0,30}PRIVATE KEY[A-Z ]{0,10}-----\s*([^-]+)/g,
  /\b(?:Bearer|BEARER|Basic(?! auth)|bearer(?! token))(?: +|%20)([^\s"',]{3,})/g,
  // The user part of a URL, whose password can contain any character, and `user:password@host` without a scheme.
  /:\/\/([^\s/@:]{0,200}:\S{1,300}|[^\s/@:]{1,300})@/g,
  /(?<![\w.%+:-])[\w.%+-]{1,64}:(?!\/\/)([^\s"']{1,300})@[\w[]/g,
  /(?:^|\s)(?:-u|--user)[ =]['"]?[^\s:]{1,64}:([^\s'"]+)/g,
  // Clients that take a password after a single letter.
  /\b(?:mysql\w{0,5}|sshpass|login|redis-cli)(?: \S{1,80}){0,8}? -(?:p|a) ?['"]?(?!\d{1,5}\b)([^\s'"]+)/g,
  // An error that ends with the rejected value. A host name has no capitals, and a UUID is Consul's kind of token.
  /\b(?:[Tt]oken|[Pp]assword|[Ss]ecret)(?: [a-z]{1,12}){1,4}: ['"]?((?=\S{0,40}\d)(?=\S{0,40}[A-Z])[\w+/=-]{8,}|[\da-f]{8}(?:-[\da-f]{4,12}){4})(?![\w.:])/g,
  // SQL, and the directives of Redis and Valkey.
  /\bIDENTIFIED (?:WITH \w{1,40} )?(?:BY|AS) (?:PASSWORD )?(?:\\*['"]((?:[^'"\\]|\\[^'"]|'')+))/gi,
  /\b(?:requirepass|masterauth) +(?!is\b|not\b)([^\s"']+)/g,
  // A short password that ends its phrase, unless it is a word that messages about passwords use.
  /(?<![\w.:/-])pass(?:word|wd|phrase) (?!(?:[a-z]+(?:ed|ing|ion)|is|was|not|file|policy|reset|change|mismatch|incorrect|invalid|wrong|empty|error|failure|prompt|hash|check|auth|set|found|only|again|expiry|expires|length|field|from|for|and|or)\b|[\d.]{7}|\S*[=:])([^\s"'[(][^\s"']{2,})(?=$|["'\n]| [\w.-]+=)/gi,
  // A passphrase has several words. It ends at the next field or punctuation.
  /pass_?phrase(?:=|: )(?![\s"'\\[]|(?:no|not|failed|invalid|cannot|error|lookup|dial|read) )((?:[^\s"'=:,;]+ ){1,23}[^\s"'=:,;]+)(?![^\s"':,;])/gi,
  // A password can also have several words. It ends before a word that typically continues an error message.
  /pass(?:word|wd)=(?![\s"'\\[])([^\s"'=:,;]+(?: (?!(?:failed|error|invalid|cannot|lookup|dial|read|from|for|on|in|at|is|was|not|no)\b|[-\d[(])[^\s"'=:,;]+){1,11})(?![^\s"':,;])/gi,
  // An SNMP community but not a BGP one, and a refresh token but not an interval.
  /(?<![\w.-])community=(?!\\*["']?\d+:\d)\\*["']?([^\s"'\\&,;]+)/gi,
  /(?<![\w.-])refresh=\\*["']?([\w+/.=~-]{16,})/gi,
  /:\/\/([\w.-]{1,64}:(?!\d{1,5}\b)[^\s/@]{1,64}(?: [^\s/@:=]{1,64}){1,3})@\w/g,
  /[?&]code=([^\s&"']{8,})/g,
  /(?:hooks\.slack\.com\/\w+|\/api\/webhooks|\/webhookb2|api\.telegram\.org)\/([^\s"']+)/g,
  // Gossip keys of 16, 32 and 24 bytes in base64.
  /(?<![\w+/-])([A-Za-z\d+/]{22}==|[A-Za-z\d+/]{43}=|(?![\dA-F]{32}|[\da-z+/]{32})[A-Za-z\d+/]{32}(?![\w+/-]))/g,
  // Tokens that their issuers mark with a prefix.
  /(?<![\w.-])(eyJ[\w-]{8,}\.[\w.-]{8,}|A[KS]IA[A-Z\d]{12,}|AIza[\w-]{20,}|(?:SWMTKN-|gh[pousr]_|github_pat_|glpat-|gl(?:c|sa)_|xox[a-z]-|hv[sbr]\.|ya29\.|[sr]k_(?:live|test)_|do[por]_v1_|SG\.|tskey-|npm_)[\w.+/=-]{10,}|(?:s\.|sk-(?:\w+-)?)(?=[\w-]{0,24}[A-Z])[\w-]{24,})/g,
]

type Span = readonly [from: number, to: number]

/** The values in a text that are secret. */
export function secretsIn(text: string): string[] {
  return spansIn(text).map(([from, to]) => text.slice(from, to))
}

export function redact(text: string): string {
  const spans = spansIn(text)
  if (spans.length === 0) return text
  let masked = ''
  let end = 0
  for (const [from, to] of spans.toSorted(([one], [other]) => one - other)) {
    if (from >= end) masked += text.slice(end, from) + MASK
    end = Math.max(end, to)
  }
  // Also mask other occurrences of each secret, because an error may repeat the value without its name. The part after
  // the first slash is included, because memberlist splits a seed address there.
  return spans
    .slice(0, REPEATED_MAX)
    .map(([from, to]) => text.slice(from, to))
    .flatMap((secret) => [secret, secret.slice(secret.indexOf('/') + 1)])
    .filter((secret) => secret.length >= REPEATED_CHARS_MIN && /[^a-z]/.test(secret))
    .reduce((rest, secret) => rest.replaceAll(secret, MASK), masked + text.slice(end))
}

/** One line of limited length, without secrets. */
export function quotable(text: string): string {
  const line = redact(text)
    .replace(/ ?\p{Cc}[\p{Cc} ]*/gu, ' ')
    .trim()
  return line.length > QUOTE_CHARS_MAX ? `${line.slice(0, QUOTE_CHARS_MAX)}…` : line
}

function spansIn(text: string): Span[] {
  const spans: Span[] = []
  // `matchAll` would copy each pattern for each text.
  for (const shape of SHAPES) {
    for (let match = shape.exec(text); match !== null; match = shape.exec(text))
      spans.push(spanOf(match, match[1] ?? ''))
  }
  NAME.lastIndex = 0
  for (let match = NAME.exec(text); match !== null; match = NAME.exec(text)) {
    const [, name = '', separator = ''] = match
    // C and Rust quote a failed assertion in backticks. That is source code, not a SAML assertion.
    if (/^assertion$/i.test(name) && separator === ' ' && text[NAME.lastIndex] === '`') continue
    const span = isSecretName(name) ? valueAt(text, NAME.lastIndex, name, separator) : undefined
    if (span === undefined) continue
    spans.push(span)
    NAME.lastIndex = span[1]
  }
  for (const match of /value/i.test(text) ? text.matchAll(NAME_FIELD) : []) {
    const span = isSecretName(match[0]) && valueAt(text, match.index + match[0].length, '', '=')
    if (span) spans.push(span)
  }
  return spans.filter(([from, to]) => to > from && !text.startsWith(MASK, from))
}

function isSecretName(name: string): boolean {
  const words = name
    .replace(/([a-z])(?=[A-Z\d])/g, '$1 ')
    .replace(/[_.-]+/g, ' ')
    .toLowerCase()
  return SECRET_NAME.test(words) && (!NOT_SECRET_NAME.test(words) || words.endsWith('webhook url'))
}

/** Undefined if what follows the name is not its value. */
function valueAt(text: string, start: number, name: string, separator: string): Span | undefined {
  VALUE_FIELD.lastIndex = start
  const isField = VALUE_FIELD.test(text)
  VALUE.lastIndex = isField ? VALUE_FIELD.lastIndex : start
  if (text.startsWith(MASK, VALUE.lastIndex)) return undefined
  const match = VALUE.exec(text)
  if (match === null) return undefined
  const bare = match.at(-1)
  const isProse = !isField && !name.startsWith('-') && !/[=:：%>(\\]/.test(separator)
  if (bare === undefined) {
    const inner = match.slice(1).find((group) => group !== undefined) ?? ''
    // In prose, a quote that follows a quoted name and a space starts the next phrase, not the name's value.
    return isProse && /^\S/.test(separator) ? undefined : spanOf(match, inner)
  }
  const [from] = spanOf(match, bare)
  const value = separator === '>' ? bare.replace(/<.*/, '') : withoutPunctuation(bare)
  if (!isValue(value, name, separator, isProse)) return undefined
  if (WHOLE_LINE.test(name) && !isProse && match[0] === bare) {
    const lineEnd = text.indexOf('\n', from)
    return [from, lineEnd < 0 ? text.length : lineEnd]
  }
  return [from, from + value.length]
}

function isValue(value: string, name: string, separator: string, isProse: boolean): boolean {
  if (ORDINARY.test(value)) return false
  if (isProse) {
    // "invalid token a1b2c3d4", but not "token expired" or the member in "sync with: auth-1 host:7946".
    const isRandom = value.length >= 8 && /\d|[a-z][A-Z]|[A-Z]{2}[a-z]/.test(value)
    return isRandom && !/=[^=]/.test(value) && !ADDRESS.test(value)
  }
  // Treat `name(value)` as a function call only if the name has a capital, which excludes dockerd's `host(id)`.
  if (separator === '(') return /[A-Z]/.test(name)
  if (separator.trim() === '') return !value.startsWith('-')
  const isPort = separator === ':' && /^\d{1,5}(?:$|[,:\]]|->)/.test(value)
  return !isPort || /^pass\w*$/i.test(name)
}

function withoutPunctuation(value: string): string {
  let end = value.length
  while (end > 1 && ':,;.)]}"\'\\'.includes(value.charAt(end - 1))) end -= 1
  return value.slice(0, end)
}

function spanOf(match: RegExpExecArray, part: string): Span {
  const from = match.index + match[0].lastIndexOf(part)
  return [from, from + part.length]
}
