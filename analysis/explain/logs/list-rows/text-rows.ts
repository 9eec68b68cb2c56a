/**
 * Parses rows of member and pod lists from command output, text copied from a browser, or HTML. Most formats are
 * recognized without their header, because `grep` removes it.
 */

import { withoutEntities } from '../../../readers/entities.ts'
import { findTimestamp } from '../../../readers/logs/timestamps.ts'
import { type MemberRow, type PodRow, type Row, stateOf, withPort } from './row.ts'

/** `unreadable`: the line is in a list and looks like a row, but is cut off or damaged. */
export type TextRow = Row | 'unreadable'

const ROW_CHARS_MAX = 4096
const HOST = String.raw`\d{1,3}(?:\.\d{1,3}){3}|[\da-f]{0,4}:[\da-f]{0,4}:[\da-f:.]{0,40}`
const ADDRESS = String.raw`((?:[\w.-]{1,253}|\[[\da-f:.]{2,45}\]):\d{1,5})`
/** An address, or whatever hides it. */
const ANY_ADDRESS = String.raw`([<[(][^<>[\]()]{1,60}[>\])]\S*|\S+)`
const STATUS = '(alive|leaving|left|failed|none)'
/** The first group is the name, after any prefix. Columns are separated by a tab, or by a single space. */
const row = (pattern: string, flags = ''): RegExp =>
  new RegExp(`^(.{1,400}?)\\s${pattern.replaceAll(' ', '\\s')}(?:\\s(.*))?$`, flags)

const SERF = row(`${ANY_ADDRESS} ${STATUS}`, 'i')
const NOMAD = row(String.raw`${ANY_ADDRESS} (\d{1,5}) ${STATUS}`, 'i')
const RING = row(`(ACTIVE|JOINING|LEAVING|LEFT|PENDING|UNHEALTHY|Unhealthy) ${ANY_ADDRESS}`)
const MEMBERLIST = row(ADDRESS)
const POD = row(String.raw`\d+/\d+ ([A-Z][\w:/]+) (\d+)(?: \([^()]{1,30}\))?(?: (?:\d\w*|<\w+>))?`)
const POD_NAME = /(?:^|\s)(?:([a-z\d-]{1,63})\s)?(?:pod\/)?([a-z\d][a-z\d.-]{0,252})$/
const HEADER =
  /^(.*?\s)?(?:Node|Name|Instance ID|(?:NAMESPACE\s)?NAME)\s(?:Address|Availability|READY)\b/
const CONSUL_COLUMNS = /^(server|client)\s\S+\s\d\s(\S+)/
const IS_ADDRESS = new RegExp(`^(?:${ADDRESS}|${HOST})$`)
/** A prefilter that rejects ordinary log lines with a single regular expression test. */
const MAY_BE_ROW =
  /[\s|│,;"'=*_`~](?:alive|le(?:aving|ft)|failed|ACTIVE|JOINING|PENDING|UNHEALTHY|Address|READY|time: )|\d\/\d+\W+[A-Z][a-z]/i
const LOG_LINE = /\[(?:TRACE|DEBUG|INFO|WARN|ERR|ERROR)\]|\b(?:level|msg)["=]|(?:memberlist|serf): /
/** What a terminal, a CI system or a collector puts before a row: a time, `host:` or `[pod]`. */
const PREFIX = /^.*(?:\d\d:\d\d:\d\d\S*(?: [A-Z]{3,4})?|\S:|\])\s/
const PROMPT = /^(?:\S*[$#%❯]|PS \S+>|\[.*\][$#])(?:\s|$)/
const MARKUP = /^\s*(?=<).*?<(?:tr|title|h1|p)[\s>]/
/** A pasted command that hides the failed members. */
const ONLY_ALIVE = /\bmembers\b.{0,80}(?:\| ?e?grep ['"]?|-status[= ])alive/
const PAGE_TITLE = /<(?:title|h1)[^>]{0,200}>[^<]{0,80}(?:ring|memberlist) status/i
const DOWN = /^(?:CrashLoopBackOff|OOMKilled|Error|Evicted|RunContainerError)$/

export class TextRows {
  /** True after the header of a memberlist status page, whose rows cannot be recognized by their content alone. */
  #isInMembers = false
  #isPage = false
  #atS: number | undefined
  /** The HTML row that is not closed yet. */
  #markup: string | undefined
  /** Set from a header or a first row until a line that is not part of the list. */
  #list:
    | { readonly prefixWords: number; lastKind?: Row['kind']; isAfterBlank?: boolean }
    | undefined
  /** The previous line, if it may be a row that could not be recognized before the list was. */
  #doubtful: string | undefined

  /** Undefined if the line is not part of a list. */
  read(line: string): TextRow[] | undefined {
    if (this.#markup === undefined && !this.#isPage && !MARKUP.test(line))
      return this.#readText(line)
    this.#isPage = (this.#isPage || PAGE_TITLE.test(line)) && !line.includes('</html>')
    const rows = line.split(/(?=<tr[\s>])|(?<=<\/tr>)/).flatMap((part) => this.#readMarkup(part))
    return this.#isPage || rows.length > 0 ? rows : undefined
  }

  #readMarkup(part: string): TextRow[] {
    if (/^<tr[\s>]/.test(part)) this.#markup = ''
    if (this.#markup === undefined) {
      this.#noteTime(part)
      return []
    }
    this.#markup += ` ${part.trim()}`
    if (!part.endsWith('</tr>') && this.#markup.length <= ROW_CHARS_MAX) return []
    const text = withoutEntities(this.#markup.slice(0, ROW_CHARS_MAX).replace(/<[^<>]*>/g, ' '))
    this.#markup = undefined
    return this.#readText(text) ?? []
  }

  #noteTime(text: string): void {
    const at = text.indexOf('Current time: ')
    if (at >= 0) this.#atS = findTimestamp(withoutEntities(text.slice(at, at + 80)))?.atS
  }

  #readText(line: string): TextRow[] | undefined {
    const [list, doubtful] = [this.#list, this.#doubtful]
    this.#list = this.#doubtful = undefined
    if ((list === undefined && !MAY_BE_ROW.test(line)) || LOG_LINE.test(line)) return undefined
    if (ONLY_ALIVE.test(line)) return ['unreadable']
    const text = columnsOf(line.slice(0, ROW_CHARS_MAX))
    this.#noteTime(text)
    const header = HEADER.exec(text)
    if (header !== null) {
      this.#isInMembers = /\bName\sAddress(?!\sPort|\sStatus)/.test(text)
      this.#list = { prefixWords: header[1]?.match(/\s/g)?.length ?? 0 }
      return undefined
    }
    const found = this.#rowOf(text, list?.prefixWords)
    if (found !== undefined) {
      this.#list = { prefixWords: list?.prefixWords ?? 0, lastKind: found.kind }
      const isCutOff = list?.lastKind === 'consul' && !list.isAfterBlank && found.kind === 'serf'
      const followsRow = doubtful !== undefined && this.#rowOf(doubtful, 0) !== undefined
      return isCutOff || followsRow ? [found, 'unreadable'] : [found]
    }
    if (list === undefined) this.#doubtful = text
    else if (resemblesRow(text.replace(PREFIX, ''), list.isAfterBlank === true)) {
      this.#list = list
      return PROMPT.test(line.trim()) ? undefined : ['unreadable']
    } else if (!/\s/.test(text.replace(PREFIX, ''))) this.#list = { ...list, isAfterBlank: true }
    return undefined
  }

  /** `prefixWords` is undefined outside a list, where only a line that cannot be prose or a log entry is a row. */
  #rowOf(text: string, prefixWords: number | undefined): Row | undefined {
    const found = serfRow(text) ?? podRow(text) ?? this.#pageRow(text)
    if (found === undefined || found.kind === 'pod') return found
    const isUnmistakable =
      found.kind === 'consul' ||
      (IS_ADDRESS.test(found.address) && !/\s/.test(found.name)) ||
      (/:\d+$/.test(found.address) && text.startsWith('\t', found.name.length))
    if (prefixWords === undefined && !isUnmistakable) return undefined
    const words = (prefixWords ? found.name : found.name.replace(PREFIX, ''))
      .split(/\s/)
      .slice(prefixWords)
    if (found.kind === 'ring') return { ...found, name: words[0] ?? found.name, zone: words[1] }
    const cell = prefixWords ? words.join(' ') : found.name.replace(PREFIX, '').split('\t').at(-1)
    // A mark before one row shifts its name.
    return { ...found, name: cell?.replace(/^[^\p{L}\d\s]+\s/u, '') || found.name }
  }

  #pageRow(text: string): MemberRow | undefined {
    const atS = this.#atS
    const [, id, word = '', grpc = ''] = RING.exec(text) ?? []
    const ringState = stateOf(word, 'ring')
    if (id && ringState) return { kind: 'ring', name: id, address: grpc, state: ringState, atS }
    const [, name, address = '', remainingColumns = ''] =
      (this.#isInMembers && MEMBERLIST.exec(text)) || []
    if (name === undefined) return undefined
    // Some versions have no state column: the page lists only members that are alive or suspect.
    const state = stateOf(remainingColumns.split(/\s/, 1)[0] ?? '', 'memberlist') ?? 'alive'
    return { kind: 'memberlist', name, address, state, atS }
  }
}

/** Removes emphasis, quotes and leading marks, and separates the columns by one tab each. */
function columnsOf(line: string): string {
  return (/^[^\s,;]+[,;] \S+[,;] /.test(line) ? line.replace(/([,;]) +/g, '$1') : line)
    .replace(/<\/?(?:b|i|em|strong|mark|code|pre)>|[`"\ufeff\u200b]/g, '')
    .replace(
      /(?<![^\s|])(?:\*{1,2}|_{1,2}|~~)(?=[\p{L}\d])|(?<=[\p{L}\d>])(?:\*{1,2}|_{1,2}|~~)(?![^\s|])/gu,
      '',
    )
    .replace(/[\s|│]+|(?<=^\S*)[,;]/g, (gap) => (/^[ \u00a0]$/.test(gap) ? ' ' : '\t'))
    .replace(/^(?:[^\p{L}\d\s.…]{1,8}\s|[>+-](?=\p{L})|\s)+|\s$/gu, '')
}

/** Whether a line in a list has a row's columns or status, is the first word of a row, or marks omitted rows. */
function resemblesRow(text: string, isAfterBlank: boolean): boolean {
  if (/\d\d:\d\d:\d\d|^[\s:=+─┼-]*$/.test(text)) return false
  if (/\t.*\d|\bfailed\b|^[[(<]?(?:\.{3}|…|snip\b)/i.test(text)) return true
  return !isAfterBlank && /^[a-z\d][\w.-]*(?:\s\d\S*(?:\s\w+)?)?$/.test(text)
}

function serfRow(text: string): MemberRow | undefined {
  const [, server, host = '', port = '', word = '', rest = ''] = NOMAD.exec(text) ?? []
  const [, name = '', address = '', status = '', remainingColumns = ''] = SERF.exec(text) ?? []
  // Serf's own word for a member in no known state is "none".
  const state = stateOf(word || status, 'serf') ?? 'suspect'
  const [leader, , , , region] = rest.split(/\s/)
  if (server !== undefined)
    return {
      kind: 'nomad',
      name: server,
      address: withPort(host, port),
      state,
      role: leader,
      region,
    }
  if (name === '') return undefined
  const [, type, column] = CONSUL_COLUMNS.exec(remainingColumns) ?? []
  const role = type ?? /\brole=(consul|node)\b/.exec(remainingColumns)?.[1]
  return {
    kind: role === undefined ? 'serf' : 'consul',
    role,
    name,
    address,
    state,
    datacenter: column ?? /\bdc=([\w-]+)/.exec(remainingColumns)?.[1],
  }
}

function podRow(text: string): PodRow | undefined {
  const [, names = '', status = '', restarts, remainingColumns = ''] = POD.exec(text) ?? []
  const [, namespace, name] = POD_NAME.exec(names.replace(PREFIX, '')) ?? []
  if (name === undefined) return undefined
  const [address, node] = remainingColumns
    .split(/\s/, 2)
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
