/**
 * The one place that masks credentials in commands. `rememberSecrets` learns them from each command that the user
 * gives. Stored commands then pass through `maskCommand`, errors and terminal output through `maskSecrets`, and the
 * output of the commands through `maskOutput`. The last two also find a secret that is repeated without its option.
 */
import { secretsIn } from '../../analysis/readers/logs/redact.ts'

const MASK = '***'

const USER_INFO = /(:\/\/)[^\s'"?]*@/g
const QUERY = /(:\/\/[^\s'"?]*\?)[^\s'"]+/g
/** `OTEL_EXPORTER_OTLP_HEADERS=…`, `--token=…`, Consul's `-encrypt …`; but not `--key-file …`. */
const SECRET_NAME = '(?:headers?|password|passwd|passphrase|secret|token|key|encrypt)'
/** `{key}` and the like are filled in when a member starts. Masking them would prevent `--resume`. */
const PLACEHOLDER = `['"]?\\{\\w+\\}['"]?(?:\\s|$)`
const SECRET_VALUE = `(?:'[^']*'|"[^"]*"|(?:\\S*: +)?(?:\\S*(?:Bearer|Basic) +)*\\S+)`
const SECRET_OPTION = new RegExp(
  `(${SECRET_NAME}=|-\\w*${SECRET_NAME} +(?!-))(?!${PLACEHOLDER})${SECRET_VALUE}`,
  'gi',
)

/** Shorter values are masked only next to their option, because elsewhere they could be ordinary text. */
const SECRET_CHARS_MIN = 6
const PLAIN_WORD = /^[a-z]{1,12}$/

/** The masked form of each command that had credentials. */
const knownCommands = new Map<string, string>()
let knownSecrets: readonly string[] = []

/** From now on, the credentials in `command` are masked wherever this process stores or prints them. */
export function rememberSecrets(command: string): void {
  // Placeholders and shell variables are references to values, not secrets themselves.
  const literal = command.replaceAll(/\$?\{\w+\}|\$\w+/g, '-')
  const values = [...command.matchAll(SECRET_OPTION)].map(([all, option = '']) =>
    all.slice(option.length).replace(/^(['"])(.*)\1$/s, '$2'),
  )
  const secrets = withPartsLongestFirst([...values, ...secretsIn(literal)])
  const masked = maskAll(maskByPattern(command), secrets)
  if (masked === command) return
  knownCommands.set(command, masked)
  knownSecrets = withPartsLongestFirst([...knownSecrets, ...secrets])
}

/** Masks remembered commands, the user, password and query of URLs, and the values of options named like secrets. */
export function maskCommand(text: string): string {
  return maskByPattern(maskKnownCommands(text))
}

/** Masks remembered secrets in what another program printed, and changes nothing else. */
export function maskOutput(text: string): string {
  return maskAll(maskKnownCommands(text), knownSecrets)
}

/**
 * Masks remembered secrets in swimbench's own text. A secret that is a plain word, such as `regression`, is masked only
 * where it follows a name such as `password`, so that masking cannot corrupt a result.
 */
export function maskSecrets(text: string): string {
  return knownSecrets.reduce(
    (masked, secret) =>
      PLAIN_WORD.test(secret)
        ? masked.replace(
            new RegExp(`(${SECRET_NAME}[=: '",]+|://[^\\s/]*:)${secret}`, 'gi'),
            `$1${MASK}`,
          )
        : masked.replaceAll(secret, MASK),
    maskKnownCommands(text),
  )
}

/** `JSON.stringify` with remembered secrets masked in strings. Masking the finished text could break a number. */
export function maskedJson(value: unknown, indent?: number): string {
  const mask = (_: string, one: unknown) => (typeof one === 'string' ? maskSecrets(one) : one)
  return JSON.stringify(value, knownCommands.size > 0 ? mask : undefined, indent)
}

function maskByPattern(command: string): string {
  return command
    .replace(USER_INFO, `$1${MASK}@`)
    .replace(QUERY, `$1${MASK}`)
    .replace(SECRET_OPTION, `$1${MASK}`)
}

function maskKnownCommands(text: string): string {
  let result = text
  for (const [command, masked] of knownCommands) result = result.split(command).join(masked)
  return result
}

/** Adds the parts that a program may print alone: the password of `user:password`, and the items of a list. */
function withPartsLongestFirst(secrets: readonly string[]): string[] {
  const parts = secrets.flatMap((one) => [one, one.slice(one.indexOf(':') + 1), ...one.split(',')])
  return [...new Set(parts)]
    .filter((one) => one.length >= SECRET_CHARS_MIN)
    .sort((a, b) => b.length - a.length)
}

function maskAll(text: string, secrets: readonly string[]): string {
  return secrets.reduce((masked, secret) => masked.replaceAll(secret, MASK), text)
}

const CONFIGURATION_NAME =
  '(?:pass(?:word|wd|phrase)?|secret|token|key(?:_base)?|credential|encrypt|auth)s?'
const ASSIGNMENT = `${CONFIGURATION_NAME}["']?(?: *[=:] *| +)`
/**
 * Patterns for secrets in a configuration, where any word after a secret's name is its value. In a log, that word could
 * be ordinary text.
 */
const CONFIGURATION_PATTERNS = [
  // --token=VALUE, -encrypt VALUE, password: VALUE
  String.raw`${ASSIGNMENT}["']?(?:Bearer |Basic )?(?!-)([^\s"',]+)`,
  // A whole variable or argument, or the argument after an option
  String.raw`^(?:[-\w.]*${CONFIGURATION_NAME}=|-[-\w.]*${CONFIGURATION_NAME}\n(?!-))(.+)$`,
].map((source) => new RegExp(source, 'gim'))

/**
 * Returns a function that masks the secrets of one member in its output, including those that its adapter supplies.
 * `configuration` holds command lines, single arguments, `NAME=value` pairs and the contents of files.
 */
export function redactor(configuration: readonly string[]): (text: string) => string {
  const all = configuration.join('\n')
  const values = CONFIGURATION_PATTERNS.flatMap((pattern) => [...all.matchAll(pattern)]).map(
    ([, value = '']) => value,
  )
  const secrets = withPartsLongestFirst([...values, ...secretsIn(all), ...knownSecrets])
  return (text) => maskAll(text, secrets)
}

/** Whether a stored value, of any type, had credentials. */
export function isMasked(value: unknown): boolean {
  return JSON.stringify(value).includes(MASK)
}

/**
 * Matches reads and writes on TCP sockets. strace cannot name the protocol of a socket in another network namespace, so
 * a telemetry export on such a socket is recognized by its `POST`.
 */
const STREAM_DATA = /^[^"]*\b(?:readv?|writev?|send\w*|recv\w*)\(\d+<(?:TCP|socket[^"]*"POST )/
const QUOTED = /"(?:[^"\\]|\\.)*"(?:\.\.\.)?/g

/**
 * Removes TCP payloads from a line of strace output, as `strace -s 0` would: a traced member sends its collector's
 * credentials in them. Byte counts and datagrams are kept, except for remembered secrets.
 */
export function maskStraceLine(line: string): string {
  return STREAM_DATA.test(line) ? line.replace(QUOTED, '""...') : maskOutput(line)
}
