/** Structured entries: parses logfmt and JSON into fields, and finds the well-known ones by name. */
import { type Fields, type Layer, parseLevel } from './log-record.ts'
import { leadingTimestamp, type Timestamp } from './timestamps.ts'

/** Field names in order of preference. Alertmanager uses `memberlist` and `received` in place of `msg`. */
const MESSAGE = [
  '@message',
  'msg',
  'message',
  'log',
  'line',
  'textpayload',
  '_raw',
  '_msg',
  'short_message',
  'body',
  'content',
  'text',
  'logmessage',
  'logentry',
  'logline',
  'logtext',
  'rawmessage',
  'syslogmessage',
  'renderedmessage',
  'memberlist',
  'received',
]
const PROGRAM_MESSAGE = ['@message', 'msg', 'received', 'caller']
const TIME = [
  'ts',
  '@timestamp',
  'tsns',
  'timestamp',
  'time',
  '__realtime_timestamp',
  '_time',
  'timeunixnano',
  'observedtimeunixnano',
  'timegenerated',
  'timegeneratedutc',
  'messagetime',
  'eventtime',
  'date',
  'datetime',
  't',
]
const LEVEL = ['@level', 'level', 'lvl']
const LOGGER = [
  '@module',
  'module',
  'logger',
  'component',
  'subsystem',
  'caller',
  'source',
  'syslog_identifier',
]
const POD = ['pod', 'pod_name', 'k8s_pod', 'k8s_pod_name', 'kube_pod_name', 'kubernetes_pod_name']
const HOST = [
  '_hostname',
  'hostname',
  'host',
  'host.name',
  'host_name',
  'computer',
  'instance',
  'instance_id',
  'nodename',
  'node_name',
]
const TAG = ['container_name', 'container', 'logstreamname', 'logstream', 'alloc_id']
const FILE = ['filename', 'file.path']
/** Datadog's tags and Loki's labels: `pod_name:a,env:b` and `{pod="a"}`. */
const TAG_LIST = /(?:^|\W|dd)(?:tags|labels)$/
const TAG_PAIR = /(?:^|[\s,[{"'])([\w.-]{1,64})[:=]"?([^\s,"'\]}]+)/g

const DEPTH_MAX = 6
const PAIR = /(?:^|[\s,{])([\w@.-]{1,64})=(?:"([^"\\]*(?:\\.[^"\\]*)*)"?|(\S*))/g
const ESCAPES: Readonly<Record<string, string>> = { n: '\n', t: '\t', r: '' }

/** The `key=value` pairs in a text. The values of a repeated `msg` are joined. */
export function parseLogfmt(text: string): Fields {
  const fields = new Map<string, string>()
  for (const [, key = '', quoted, bare = ''] of text.matchAll(PAIR)) {
    const value = quoted === undefined ? bare : unescaped(quoted)
    const earlier = key === 'msg' ? fields.get(key) : undefined
    fields.set(key.toLowerCase(), earlier === undefined ? value : `${earlier} ${value}`)
  }
  return fields
}

export function unescaped(text: string): string {
  if (!text.includes('\\')) return text
  return text.replace(/\\(u[\da-f]{4}|.)/g, (_, code: string) =>
    code.length > 1
      ? String.fromCharCode(Number.parseInt(code.slice(1), 16))
      : (ESCAPES[code] ?? code),
  )
}

/** Undefined if the text is not valid JSON. */
export function parseJson(text: string): unknown {
  try {
    return JSON.parse(text)
  } catch {
    return undefined
  }
}

export function isObject(value: unknown): value is Record<string, unknown> {
  return typeof value === 'object' && value !== null && !Array.isArray(value)
}

/** Each value is available under the last one and two parts of its path. Top-level keys take precedence. */
export function flatten(object: Record<string, unknown>): Fields {
  const fields = new Map<string, string>()
  const visit = (parent: Record<string, unknown>, parentName: string, depth: number): void => {
    for (const [key, value] of Object.entries(parent)) {
      const path = key.toLowerCase()
      const dot = path.lastIndexOf('.')
      const name = path.slice(dot + 1)
      if (isObject(value)) {
        if (depth < DEPTH_MAX) visit(value, name, depth + 1)
        continue
      }
      const owner = dot < 0 ? parentName : path.slice(path.lastIndexOf('.', dot - 1) + 1, dot)
      const text = textOf(value)
      if (owner !== '' && !fields.has(`${owner}.${name}`)) fields.set(`${owner}.${name}`, text)
      if ((depth === 1 && owner === '') || !fields.get(name)) fields.set(name, text)
      if (!TAG_LIST.test(name)) continue
      for (const [, tag = '', tagValue = ''] of text.matchAll(TAG_PAIR))
        if (!fields.has(tag) && !isMessageField(tag)) fields.set(tag, tagValue)
    }
  }
  visit(object, '', 1)
  return fields
}

function textOf(value: unknown): string {
  if (!Array.isArray(value)) return String(value ?? '')
  // journald exports a message with control characters as an array of bytes.
  return value.every(Number.isInteger)
    ? new TextDecoder().decode(Uint8Array.from(value))
    : value.filter((item) => typeof item === 'string').join(' ')
}

export function isMessageField(name: string): boolean {
  return MESSAGE_NAMES.has(bare(name)) || MESSAGE_NAMES.has(bare(name.replace(/^.*\./, '')))
}

const bareNames = new Map<string, string>()
const BARE_NAMES_MAX = 4096
const MESSAGE_NAMES = new Set(MESSAGE.map(bare))

/** `Pod Name`, `podName` and `pod.name` are spellings of `pod_name`. */
function bare(name: string): string {
  let normalized = bareNames.get(name)
  if (normalized === undefined) {
    if (bareNames.size >= BARE_NAMES_MAX) bareNames.clear()
    normalized = name.toLowerCase().replace(/[^\p{L}\d]/gu, '')
    if (name.length <= 64) bareNames.set(name, normalized)
  }
  return normalized
}

function byBareName(fields: Fields): Fields {
  const values = new Map<string, string>()
  for (const [name, value] of fields) if (!values.get(bare(name))) values.set(bare(name), value)
  return values
}

/** Undefined if there is no message. */
export function layerOf(fields: Fields, explicitMessage?: string): Layer | undefined {
  const fieldsByBareName = byBareName(fields)
  const find = (names: readonly string[]): string | undefined =>
    firstValue(fields, names) ?? firstValue(fieldsByBareName, names, bare)
  const message = explicitMessage ?? find(MESSAGE) ?? gossipText(fields)
  if (message === undefined) return undefined
  return {
    message,
    fields,
    time: timeOf(fields, fieldsByBareName),
    level: parseLevel(firstValue(fields, LEVEL)),
    logger: LOGGER.filter((name) => fields.has(name))
      .map((name) => fields.get(name))
      .join(' '),
    pod: find(POD),
    // In an entry written by the program itself, `node` and `node name` identify a peer, not the host. Likewise,
    // dskit's resolver logs the name that it looks up, not its own host.
    host:
      (fields.has('caller') ? firstValue(fields, isLookup(fields) ? [] : HOST) : find(HOST)) ??
      (firstValue(fields, PROGRAM_MESSAGE) ? undefined : fields.get('node')),
    tag: find(TAG),
    file: find(FILE),
  }
}

/** Fallback for an unknown message field name: finds the message by the log prefix of the gossip libraries. */
function gossipText(fields: Fields): string | undefined {
  return [...fields.values()].find((value) => /(?:^|[\]:] +)(?:memberlist|serf): /.test(value))
}

function firstValue(
  fields: Fields,
  names: readonly string[],
  spell = (name: string): string => name,
): string | undefined {
  for (const name of names) {
    const value = fields.get(spell(name))
    if (value) return value
  }
  return undefined
}

function timeOf(fields: Fields, fieldsByBareName: Fields): Timestamp | undefined {
  for (const name of TIME) {
    const value = fields.get(name) ?? fieldsByBareName.get(bare(name))
    const timestamp = value && leadingTimestamp(value)
    if (timestamp) return timestamp.time
  }
  return undefined
}

function isLookup(fields: Fields): boolean {
  return fields.get('caller')?.startsWith('resolver.go') === true
}
