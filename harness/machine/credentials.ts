/** Masks credentials in command lines and system call traces before they are shown or stored. */

export const MASK = '***'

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

/** Masks the user, password and query string of URLs, and the values of options that are named like secrets. */
export function maskCommand(command: string): string {
  return command
    .replace(USER_INFO, `$1${MASK}@`)
    .replace(QUERY, `$1${MASK}`)
    .replace(SECRET_OPTION, `$1${MASK}`)
}

/** Whether a stored value, of any type, had credentials. */
export function isMasked(value: unknown): boolean {
  return JSON.stringify(value).includes(MASK)
}

/** strace cannot name the protocol of a socket in another network namespace; an export is then known by its `POST`. */
const STREAM_DATA = /^[^"]*\b(?:readv?|writev?|send\w*|recv\w*)\(\d+<(?:TCP|socket[^"]*"POST )/
const QUOTED = /"(?:[^"\\]|\\.)*"(?:\.\.\.)?/g

/**
 * Removes TCP payloads from a line of strace output, as `strace -s 0` would: a traced member sends its collector's
 * credentials in them. Byte counts and datagrams are kept.
 */
export function maskStraceLine(line: string): string {
  return STREAM_DATA.test(line) ? line.replace(QUOTED, '""...') : line
}
