/** Finds the value after a name such as `token` or `DB_PASS`, in the syntax of flags, code, JSON, YAML, XML and prose. */

export const MASK = '[redacted]'
export type Span = readonly [from: number, to: number]

/** These three are tested on a name's words, in lower case and separated by spaces. */
const SECRET_PART =
  /token|secret|passw(?:or)?d|passphrase|passcode|credential|authori[sz]ation|cookie|signature|connection ?string|session ?id|honeycomb team|(?:snmp|^r[ow]) ?community|community string/
const SECRET_WORD =
  /(?:^| )(?:\w{0,12}(?<!mon|tur|don|hot)keys?|key(?:ring|data)|\w{0,7}(?<!by|com|sur)pass|pwd?|creds?|encrypt|\w{0,7}auth|webhook url|sig|jwt|bearer|psk|otp|sas|pat|pin|salt|hmac|assertion|license|session|dsn)(?: |$)/
/** A name that ends in one of these describes a secret, as `key_file` does. */
const HARMLESS_ENDING =
  /(?:^| )(?:file|path|dir|name|type|ttl|size|length|count|enabled?|method|mode|timeout|addr|address|host|node|port|(?<!webhook )url|incoming|outgoing|(?:tag|public) key)$/

const QUOTE = String.raw`(?:\\{0,16}["'\x60]|&quot;|%22)`
/** What may close a name: an index, the number in `Unseal Key 1:`, a quote and a bracket. */
const NAME_END = String.raw`(?:\[\d{1,3}| \d(?=: ))?${QUOTE}?\]?`
const ASSIGNMENT = String.raw`[ \t]{0,40}(?:=>|->|:=|==?|: [|>]-?(?=\s)|[:：]|%3[AD]|\\u003d)\s{0,40}`
/** A name and its separator: an assignment, the end of an XML tag, a call, "is" or only spaces. */
const NAME = new RegExp(
  String.raw`(?<![\w.-])([\w.-]{2,100})(${NAME_END}(?:${ASSIGNMENT}|[>(]| (?:is|was):? |[ \t]{1,40}))`,
  'gi',
)
/** A Kubernetes or ECS variable, whose name and value are separate fields. */
const VALUE_FIELD = /\\{0,16}["']?,?\s{0,40}\\{0,16}["']?value\\{0,16}["']?\s?[:=]\s?/iy
const NAME_FIELD = /(?<![\w.-])[\w.-]{2,100}(?=\\{0,16}["']?[, ]\s?\\{0,16}["']?value\b)/gi
/** The last group is a value without quotes or brackets. */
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
/** The type or code of an exception, such as `KeyError` or `ERR_ASSERTION`. Its message follows. */
const ERROR_TYPE = /(?:^|\.)(?:[A-Z]\w*)?(?:Error|Exception|Warning|Failure)$|^ERR_/
/** What failed, before the name in "error getting key: item not found". The reason follows. */
const FAILED_ACTION =
  /\b(?:(?:error|failed|while) [a-z]+ing|(?:failed to|unable to|cannot|can't|could not|couldn't) [a-z]+)((?: [a-z]+){0,3}) $/i

/** A component or a module that a message begins with, or the outcome that follows any name, as in "token: expired". */
const MESSAGE =
  /(?:\b(?:keyring|session|encrypt|signature|[A-Z][a-z]+Keys)|\w::\w+): [a-z]{2,12}$|: [a-z]{4,10}ed$/
/** What follows a name in a stack frame: no arguments in Go, the rest of a Rust path, or a place in a script. */
const FRAME_END =
  /\((?:\.{3})?\)(?!\S)|>{0,4}::(?<=^ {0,9}\d{1,3}: \S{1,200}(?: as \S{1,200})?)[\w:<>{}#&, ]{1,300}$| \(\S{1,300}:\d+:\d+\)$/my

/** A secret's name, and what stands between it and its value. */
type Label = { readonly name: string; readonly separator: string; readonly before: string }

export function namedValues(text: string): Span[] {
  const spans: Span[] = []
  NAME.lastIndex = 0
  for (let match = NAME.exec(text); match !== null; match = NAME.exec(text)) {
    const [, name = '', separator = ''] = match
    FRAME_END.lastIndex = match.index + name.length
    if (!isSecretName(name) || FRAME_END.test(text)) continue
    const before = text.slice(Math.max(0, match.index - 80), match.index)
    const label = { name, separator, before }
    const span = valueAt(text, NAME.lastIndex, label)
    if (span === undefined || isErrorText(text, span, label)) continue
    spans.push(span)
    NAME.lastIndex = span[1]
  }
  for (const { 0: name, index } of /value/i.test(text) ? text.matchAll(NAME_FIELD) : []) {
    const label = { name: '', separator: '=', before: '' }
    const span = isSecretName(name) && valueAt(text, index + name.length, label)
    if (span) spans.push(span)
  }
  return spans
}

function isSecretName(name: string): boolean {
  const words = name
    .replace(/([a-z])(?=[A-Z\d])/g, '$1 ')
    .replace(/[_.-]+/g, ' ')
    .toLowerCase()
  return (SECRET_PART.test(words) || SECRET_WORD.test(words)) && !HARMLESS_ENDING.test(words)
}

/** Whether the supposed value is what a crash report or an error has to say. A password can be any word. */
function isErrorText(text: string, [from, to]: Span, { name, separator, before }: Label): boolean {
  // C and Rust quote a failed assertion in backticks. That is source code, not a SAML assertion.
  if (/^assertion$/i.test(name) && separator === ' ' && text[from - 1] === '`') return true
  if (text.startsWith('Assertion `', from)) return true
  const value = text.slice(from, to)
  if (/pass|pw|\bpin\b|secret/i.test(name) || /[a-z]{16}/i.test(value)) return false
  if (value.length <= 12 && MESSAGE.test(text.slice(Math.max(0, from - 60), to))) return true
  // A field such as `TokenError=…` or `"TokenError": …` has a value, not a message.
  if (ERROR_TYPE.test(name) && /^\]?[:( ]\s*$/.test(separator))
    return !value.split(' ').some(looksGenerated)
  const [, qualifier] = (separator === ': ' && FAILED_ACTION.exec(before)) || []
  if (qualifier === undefined || !/^[A-Za-z][a-z_/.-]{0,30}$/.test(value)) return false
  // A reason has several words. Only after a plain "key" is one word the name of an entry.
  return /^:? [a-z"]/i.test(text.slice(to, to + 3)) || (qualifier === '' && name === 'key')
}

/** True for tokens and hashes, and false for identifiers such as `probeIntervalMs`, `node-12` and addresses. */
function looksGenerated(word: string): boolean {
  const isMixed = word.length >= 8 && /[a-z]/.test(word) && /[A-Z]/.test(word)
  return /\d/.test(word) && (isMixed || /[\w+/=-]{16}/.test(word)) && !ADDRESS.test(word)
}

/** Undefined if what follows the name is not its value. */
function valueAt(text: string, start: number, { name, separator }: Label): Span | undefined {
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

export function spanOf(match: RegExpExecArray, part: string): Span {
  const from = match.index + match[0].lastIndexOf(part)
  return [from, from + part.length]
}
