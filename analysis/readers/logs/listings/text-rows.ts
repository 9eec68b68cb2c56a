/**
 * Parses rows of member and pod lists from command output, text copied from a browser, or HTML. Most formats are
 * recognized without their header, because `grep` removes it.
 */
import { withoutEntities } from '../envelopes/unknown-prefix.ts'
import { findTimestamp } from '../timestamps.ts'
import { type MemberRow, type PodRow, type Row, stateOf, withPort } from './row.ts'

const ROW_CHARS_MAX = 4096
const NAME = String.raw`([\p{L}\d][\p{L}\w.@-]{0,252})`
const HOST = String.raw`\d{1,3}(?:\.\d{1,3}){3}|[\da-f]{0,4}:[\da-f]{0,4}:[\da-f:.]{0,40}`
const ADDRESS = String.raw`((?:[\w.-]{1,253}|\[[\da-f:.]{2,45}\]):\d{1,5})`
const STATUS = '(alive|leaving|left|failed)'
const row = (pattern: string): RegExp => new RegExp(`^${pattern}(?: (.*))?$`, 'u')

const SERF = row(`${NAME} ${ADDRESS} ${STATUS}`)
const NOMAD = row(String.raw`${NAME} (${HOST}) (\d{1,5}) ${STATUS}`)
const RING = row(
  String.raw`${NAME} (?:([\w.-]{1,64}) )?(ACTIVE|JOINING|LEAVING|LEFT|PENDING|UNHEALTHY|Unhealthy) ${ADDRESS}`,
)
const MEMBERLIST = row(`${NAME} ${ADDRESS}`)
const POD = row(
  String.raw`(?:([a-z\d-]{1,63}) )?(?:pod/)?([a-z\d][a-z\d.-]{0,252}) \d+/\d+ ([A-Z][\w:/]+) (\d+)(?: \(\w+ ago\))? \d\w*`,
)
/** A prefilter that rejects ordinary log lines with a single regular expression test. */
const MAY_BE_ROW =
  /^[\s>|`]{0,40}(?:[^\s|]{1,253}[\s|]{1,200}){1,2}?(?:[\w.[\]:-]{1,260}:\d{1,5}(?:[\s|]|$)|[\da-f.:]{3,45}[\s|]+\d{1,5}[\s|]+[alf]|\d+\/\d+[\s|]+[A-Z]|[A-Z]{4,9}[\s|]+\S+:\d|Unhealthy|Address|time: )/
const PAGE_TITLE = /<(?:title|h1)[^>]{0,200}>[^<]{0,80}(?:ring|memberlist) status/i
const DOWN = /^(?:CrashLoopBackOff|OOMKilled|Error|Evicted|RunContainerError)$/

export class TextRows {
  /** True after the header of a memberlist status page, whose rows cannot be recognized by their content alone. */
  #isInMembers = false
  #isPage = false
  #atS: number | undefined
  /** The HTML row that is not closed yet. */
  #markup: string | undefined

  /** Undefined if the line is not part of a list. */
  read(line: string): Row[] | undefined {
    if (this.#markup === undefined && !this.#isPage && !/^\s*</.test(line)) {
      const found = line.length <= ROW_CHARS_MAX && MAY_BE_ROW.test(line) && this.#rowOf(line)
      return found ? [found] : undefined
    }
    this.#isPage = (this.#isPage || PAGE_TITLE.test(line)) && !line.includes('</html>')
    const rows = line.split(/(?=<tr[\s>])|(?<=<\/tr>)/).flatMap((part) => this.#readMarkup(part))
    return this.#isPage || rows.length > 0 ? rows : undefined
  }

  #readMarkup(part: string): Row | [] {
    if (/^<tr[\s>]/.test(part)) this.#markup = ''
    if (this.#markup === undefined) {
      this.#noteTime(part)
      return []
    }
    this.#markup += ` ${part.trim()}`
    if (!part.endsWith('</tr>') && this.#markup.length <= ROW_CHARS_MAX) return []
    const text = withoutEntities(this.#markup.slice(0, ROW_CHARS_MAX).replace(/<[^<>]*>/g, ' '))
    this.#markup = undefined
    return this.#rowOf(text) ?? []
  }

  #noteTime(text: string): void {
    const at = text.indexOf('Current time: ')
    if (at >= 0) this.#atS = findTimestamp(withoutEntities(text.slice(at, at + 80)))?.atS
  }

  #rowOf(line: string): Row | undefined {
    const text = line.replace(/[\s|`]+/g, ' ').replace(/^[> ]+| $/g, '')
    this.#noteTime(text)
    if (/^Name Address(?! Port| Status)/.test(text)) this.#isInMembers = true
    return serfRow(text) ?? podRow(text) ?? this.#pageRow(text)
  }

  #pageRow(text: string): MemberRow | undefined {
    const atS = this.#atS
    const [, id, zone, word = '', grpc = ''] = RING.exec(text) ?? []
    const ringState = stateOf(word, 'ring')
    if (id && ringState)
      return { kind: 'ring', name: id, zone, address: grpc, state: ringState, atS }
    const [, name, address = '', remainingColumns = ''] =
      (this.#isInMembers && MEMBERLIST.exec(text)) || []
    if (name === undefined) return undefined
    // Some versions have no state column: the page lists only members that are alive or suspect.
    const state = stateOf(remainingColumns.split(' ', 1)[0] ?? '', 'memberlist') ?? 'alive'
    return { kind: 'memberlist', name, address, state, atS }
  }
}

function serfRow(text: string): MemberRow | undefined {
  const [, server, host = '', port = '', word = ''] = NOMAD.exec(text) ?? []
  const [, name = server, address = withPort(host, port), status = word, remainingColumns = ''] =
    SERF.exec(text) ?? []
  const state = stateOf(status, 'serf')
  if (name === undefined || state === undefined) return undefined
  if (server !== undefined) return { kind: 'nomad', name, address, state }
  const column = /^(?:server|client) \S+ \d (\S+)/.exec(remainingColumns)?.[1]
  const kind =
    column !== undefined || /\brole=(?:consul|node)\b/.test(remainingColumns) ? 'consul' : 'serf'
  return {
    kind,
    name,
    address,
    state,
    datacenter: column ?? /\bdc=([\w-]+)/.exec(remainingColumns)?.[1],
  }
}

function podRow(text: string): PodRow | undefined {
  const [, namespace, name, status = '', restarts, remainingColumns = ''] = POD.exec(text) ?? []
  if (name === undefined) return undefined
  const [address, node] = remainingColumns
    .split(' ', 2)
    .map((cell) => (/^[\w.:-]+$/.test(cell) ? cell : undefined))
  const isWide = address !== undefined && new RegExp(`^(?:${HOST})$`).test(address)
  return {
    kind: 'pod',
    name,
    namespace,
    // The address of a finished pod may be in use again.
    address: isWide && !/^(?:Completed|Evicted)$/.test(status) ? address : undefined,
    node: isWide ? node : undefined,
    restarts: Number(restarts),
    exit: DOWN.test(status) ? { reason: status, isDown: true } : undefined,
  }
}
