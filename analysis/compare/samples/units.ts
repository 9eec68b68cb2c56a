/** Reads the unit of a series, and its better direction, from the words that a file has for it. */

export type Direction = 'lower' | 'higher'

export type Unit = {
  /** As the file writes it. A unit of time is spelled as in `label:us=file`. */
  readonly name: string
  /** Only values of one kind can be compared. */
  readonly kind: 'seconds' | 'bytes' | 'share' | 'count' | 'per-second' | 'bytes-per-second'
  /** Converts a value to the unit that `kind` names. */
  readonly factor: number
}

/** Either part is undefined if the file does not show it. */
export type Meaning = { readonly unit: Unit | undefined; readonly better: Direction | undefined }

export const SECONDS: Unit = { name: 's', kind: 'seconds', factor: 1 }
export const PERCENT: Unit = { name: '%', kind: 'share', factor: 0.01 }

const SECONDS_PER_UNIT: Readonly<Record<string, number>> = {
  ps: 1e-12,
  ns: 1e-9,
  us: 1e-6,
  ms: 1e-3,
  s: 1,
}
/** `ps` counts only in brackets, because `reqs_ps` is a rate. */
const PICOSECONDS = 'picoseconds'
const PREFIXES = ['', 'k', 'm', 'g', 't']
/** A longer text is prose, and no name. */
const NAME_CHARS_MAX = 200

const wordPattern = (words: string): RegExp => new RegExp(`^(?:${words})$`, 'i')

const TIME = wordPattern(
  't|(?:run|wall|cpu|build|exec|mean|median|u|s)?times?|timings?|latenc(?:y|ies)|lat|rtts?|durations?|dur|elapsed|took|delays?|lag|jitter|wait|wall|real|convergence|detection|minutes|hours',
)
/** Less of these is better, even as a rate. */
const WASTE = wordPattern(
  'errors?|failures?|failed|timeouts?|retries|retransmits?|drops?|dropped|loss|lost|miss(?:es|ed)?|faults?|switches|allocs?|allocations?|deaths|suspicions|errs?|flaps|restarts|crashes|leak(?:s|ed)?|wakeups|stalls|positives|fp|violations|collisions|conflicts|evictions|pauses',
)
const COST = wordPattern(
  'cpu|mem|memory|(?:max)?rss|heap|size|cost|overhead|cycles|instructions|syscalls|rounds|hops|collections|gcs',
)
const THROUGHPUT = wordPattern('throughput|thrpt|tput|goodput|bandwidth|speed|speedup|[kmgt]?flops')
/** A rate of these may be a load on the machine or the network, as well as work done. */
const LOAD = wordPattern('traffic|usage|used|consumed|consumption|growth|gc|idle|overhead')
/** The same for a rate of bytes or of packets: a gossip protocol should send few. */
const SENT = wordPattern(
  'gossip|sent|received|recv|tx|rx|egress|ingress|net|network|udp|node|member',
)
/** Benchmarks give a speed in `MB/s`. A rate of plain bytes is as often traffic, unless its name says that they were work done. */
const PLAIN_BYTES = wordPattern('b|bytes?|bits?|bps')
const TRANSFERRED = wordPattern(
  'transfer|processed|download|upload|encoded?|decoded?|parsed?|hashed|copied',
)
const PACKETS = wordPattern('packets|pkts|pps|datagrams|msgs|messages|bandwidth')
/** A rate of these is work done, whatever else its name mentions. */
const WORK = wordPattern('[km]?ops?|operations|reqs?|requests|queries|[qrt]ps|iops')
/** Without a unit, these turn the name of a time or a cost into something else, as in `cpu_score`. */
const MERIT = wordPattern('score|efficiency|accuracy|success|[mg]hz|ops|between|free')
const SHARE = wordPattern('rate|pct|percent|percentage')
const MULTIPLES: Readonly<Record<string, number>> = {
  k: 1e3,
  K: 1e3,
  thousand: 1e3,
  M: 1e6,
  million: 1e6,
  G: 1e9,
  billion: 1e9,
}
/** An offered load, such as `1000_rps` or `5k req/s`. It is a setting if it follows "at", or the name of a time. */
const OFFERED_LOAD =
  /(?<![\p{L}\d])\d[\d.,]*[ _]?k?[ _]?(?:[kmg]?[bpqrt]ps|hz|\p{L}+\/s(?:ec)?)(?!\p{L})/iu
/** The period of a count, as in `requests_in_10s`, which is not the unit of the values. */
const WINDOW = /(?:\/|(?:^|[ _])(?:in|per))[ _]?(?!1\D)\d+[ _]?(?:m?s|secs?|seconds|min)(?!\p{L})/iu
/** Having more of these is no cost, although they are times or sizes. */
const RESERVE = wordPattern('free|available|idle|uptime|saved|remaining|mtbf|mttf')
/** The `size` of these is a count, of which more may be better. */
const GROUP = wordPattern('cluster|group|membership|network|swarm|pool|batch|window|sample')
/** Before `_s`, these are counted per second. Other words there name what took the seconds. */
const COUNTED = wordPattern(
  '[km]?ops|operations|reqs?|requests|msgs?|messages|updates|packets|pkts|events|queries|rows|records|items|tok|tokens|frames|itr|iters|iterations|transactions|txns?|calls|reads|writes',
)
/** So is anything that comes in thousands or millions, such as `MRays`. */
const MULTIPLIED = /^[KMG]\p{Lu}\p{Ll}+s$/u
/** Names of a side or of a statistic, and other words that do not say what was measured. */
const FILLER = wordPattern(
  '[a-z]|values?|val|results?|samples?|data|measurements?|numbers?|column|run|trial|iteration|at|under|in|of|ok|mean|avg|average|median|min|max|old|new|before|after|base|baseline|candidate|main|master|head',
)

/** `aX` and `X+Y` name what was computed, so their single letters are not those of a side. */
const FORMULA = /^\s*(?:[a-z][A-Z]|[A-Z][-.][A-Z]|\S{0,9}[+*^|]\S{0,9})\s*$/

/** These keep the unit before them, unlike `pct` in `time_ms_pct`. */
const STATISTIC = wordPattern(
  'est|estimated?|total|sum|best|worst|peak|med|geomean|std|stdd?ev|low|high|gz|gzip|gzipped',
)

/** After a leading `us` or `ms`, these show that it is a unit, or that it is none. */
const TIMED = wordPattern('tick|frame|step|call|op|iter|mean|avg|median|min|max|p')
const NOT_TIMED = wordPattern('east|west|central|ssim|count|score|rate|ratio|pct|percent')

/** `us` for `µs` or `usec`. Undefined if the word is not a unit of time. */
export function timeUnit(word: string): string | undefined {
  const prefix = /^(n|u|µ|μ|m|nano|micro|milli|)(?:s|secs?|seconds?)$/i.exec(word)?.[1]
  if (prefix === undefined) return undefined
  return /^(?:µ|μ|micro)$/i.test(prefix) ? 'us' : `${prefix.slice(0, 1).toLowerCase()}s`
}

/** Reads a text that is a unit and nothing else: `ms`, `[KiB]`, `ns/op`, `ops/ms` or `Mbps`. */
export function unitNamed(text: string): Unit | undefined {
  const [, amount, period] = /^[[(]?([\p{L}#]*)(?:\/(\p{L}+))?[\])]?$/u.exec(text) ?? []
  if (amount === undefined) return undefined
  return period === undefined ? simpleUnit(amount) : quotientUnit(amount, period)
}

/** Reads a header such as `join_ms`, `Requests/sec:` or `Time per call (µs)`. `stated` is a unit that stands beside the values. */
export function meaningOf(name: string, stated?: Unit): Meaning {
  const words = nameWords(name)
  const named = unitIn(words)
  // wrk writes `Transfer/sec: 1.2MB`.
  const isSizePerTime = stated?.kind === 'bytes' && named?.kind === 'per-second'
  const unit: Unit | undefined = isSizePerTime
    ? {
        name: `${stated.name}/${named.name.split('/')[1] ?? 's'}`,
        kind: 'bytes-per-second',
        factor: stated.factor * named.factor,
      }
    : (stated ?? named)
  if (unit === undefined && isFormula(name)) return { unit, better: undefined }
  // A percentage can be of anything, so only its name gives it a direction.
  if (unit === PERCENT)
    return { unit, better: isFiller(name) ? undefined : directionOf(words, undefined) }
  return { unit, better: directionOf([...words, ...nameWords(stated?.name ?? '')], unit) }
}

/** Reads "higher is better" and its like. */
export function statedDirection(text: string): Direction | undefined {
  if (/\b(?:higher|more|bigger|larger) is better/i.test(text)) return 'higher'
  return /\b(?:lower|less|smaller) is better/i.test(text) ? 'lower' : undefined
}

/** Whether a name without a known direction suggests that more of it may be better. */
export function mayBeMerit(name: string): boolean {
  return nameWords(name).some((word) =>
    [MERIT, THROUGHPUT, TRANSFERRED, RESERVE, WORK].some((one) => one.test(word)),
  )
}

export function isRate(unit: Unit | undefined): boolean {
  return unit?.kind === 'per-second' || unit?.kind === 'bytes-per-second'
}

/** The unit in which reports show a rate. Undefined for `/s`, and for other kinds of unit. */
export function rateUnitOf(unit: Unit | undefined): string | undefined {
  if (unit?.kind === 'bytes-per-second') return unit.name
  const periodS = unit?.kind === 'per-second' && secondsIn(unit.name.split('/')[1] ?? '')
  if (periodS === 60) return '/min'
  return periodS === 3600 ? '/h' : undefined
}

/** Whether a name says nothing about its values, as `value` and `old` do. */
export function isFiller(name: string): boolean {
  return nameWords(name).every((word) => FILLER.test(word)) && !isFormula(name)
}

function isFormula(name: string): boolean {
  return FORMULA.test(name) && nameWords(name).every(({ length }) => length === 1)
}

/** A name without its unit and its punctuation: `join` for both `join_ms` and `Join (µs)`. */
export function withoutUnit(name: string): string {
  const words = spaced(name).match(/[\p{L}\p{N}]+/gu) ?? []
  const kept = words.filter((word) => !simpleUnit(word) && !/^(?:per|in)$/i.test(word))
  return kept.join(' ').toLowerCase()
}

/** Separates the words of `joinTimeMs` and `平均ms`, but leaves `KiB` and `kB` whole. */
function spaced(name: string): string {
  return name
    .slice(0, NAME_CHARS_MAX)
    .replace(/[([]ps[)\]]/, ` ${PICOSECONDS}`)
    .replace(/(?<=\p{Lo})(?=[a-z])/giu, ' ')
    .replace(/(?<=\p{Ll})(?=\p{Lu})(?!(?<=[KMGT]i|k)B(?!\p{Ll}))/gu, ' ')
}

/** The words of a name, with `/` for "per" and in `ns_op`. */
function nameWords(name: string): string[] {
  const text = withoutSettings(spaced(name)).replace(/(?<!\p{L})per(?:(?!\p{L})|(?=sec))/giu, '/')
  return text.replace(/(?<=^|_)([num]s|B|bytes)_(?=op\b|iter\b)/, '$1/').match(/\p{L}+|\//gu) ?? []
}

function withoutSettings(name: string): string {
  return name.replace(WINDOW, ' ').replace(OFFERED_LOAD, (load, at: number, whole: string) => {
    const before = whole.slice(0, at).match(/\p{L}+|@/gu) ?? []
    const isIntroduced = /^(?:at|@|under)$/i.test(before.at(-1) ?? '')
    return isIntroduced || before.some((word) => TIME.test(word) || timeUnit(word)) ? ' ' : load
  })
}

/** Reads `ms/op`, `M ops/s`, and a chain such as `ops/s/core` or `B/node/s`, in which any divisor may be the period. */
function quotientIn(words: readonly string[]): Unit | undefined {
  const divisors = [...words.keys()].filter((at) => words[at - 1] === '/')
  const period = divisors.findLast((at) => secondsIn(words[at] ?? '')) ?? divisors.at(-1)
  if (period === undefined) return undefined
  let at = period - 2
  while (words[at - 1] === '/' && !simpleUnit(words[at] ?? '')) at -= 2
  const unit = quotientUnit(words[at] ?? '', words[period] ?? '')
  const multiple = words[at - 1] ?? ''
  if (unit?.kind !== 'per-second' || !Object.hasOwn(MULTIPLES, multiple)) return unit
  return {
    ...unit,
    name: `${multiple} ${unit.name}`,
    factor: unit.factor * (MULTIPLES[multiple] ?? 1),
  }
}

function unitIn(words: readonly string[]): Unit | undefined {
  const slash = words.lastIndexOf('/')
  const quotient = quotientIn(words)
  if (quotient !== undefined) return quotient
  // `ops/MB` is no size, and `ops per CPU second` no time.
  const divisor = words[slash + 1] ?? ''
  const dividend = words[slash - 1] ?? ''
  const isCount = COUNTED.test(dividend) || (/[^isu]s$/i.test(dividend) && !simpleUnit(dividend))
  if (isCount && (simpleUnit(divisor) || COST.test(divisor))) return undefined
  // A statistic may follow the unit, as in `rtt_ms_avg`. A single letter there is no unit.
  const at = words.findLastIndex(
    (word, index) =>
      !(FILLER.test(word) || STATISTIC.test(word)) ||
      (index === words.length - 1 && (/^[sB]$/.test(word) || (word === 'S' && index > 0))),
  )
  const [before = '', last = ''] = [words[at - 1], words[at]]
  const isPeriod = slash === -1 && (timeUnit(last) === 's' || /^[km]?ops$/i.test(before))
  const isAmount =
    [COUNTED, MULTIPLIED, THROUGHPUT].some((one) => one.test(before)) ||
    simpleUnit(before)?.kind === 'bytes'
  if (isPeriod && isAmount && !words.some((word) => TIME.test(word)))
    return quotientUnit(before, last)
  // Columns named A and B, or first and second, are two sides.
  if (at === 0 && /^(?:B|second)$/i.test(last)) return undefined
  return simpleUnit(last) ?? words.map(simpleUnit).find(isRate) ?? leadingUnit(words)
}

/** `us_tick_median`, `ms_frame` and `Seconds to join` are times, unlike `us_east_median` and `ns_lookups`. */
function leadingUnit([first = '', ...rest]: readonly string[]): Unit | undefined {
  if (/sec(?:ond)?s$/i.test(first) && /^(?:for|to|taken|spent|elapsed)$/i.test(rest[0] ?? ''))
    return simpleUnit(first)
  if (!/^[nuµμm]s$/.test(first) || rest.some((word) => NOT_TIMED.test(word) || COUNTED.test(word)))
    return undefined
  return rest.some((word) => TIMED.test(word)) ? simpleUnit(first) : undefined
}

function simpleUnit(word: string): Unit | undefined {
  const time = word === PICOSECONDS ? 'ps' : timeUnit(word)
  if (time !== undefined)
    return { name: time, kind: 'seconds', factor: SECONDS_PER_UNIT[time] ?? 1 }
  const [, prefix, binary] = /^([kmgt]?)(i?)b(?:ytes?)?$/i.exec(word) ?? []
  if (prefix !== undefined && word !== 'b')
    return { name: word, kind: 'bytes', factor: multipleOf(prefix, binary ? 1024 : 1000) }
  const ratePrefix = /^([km]?)(?:[fmpqrt]ps|iops)$|^hz$/i.exec(word)
  if (ratePrefix) return { name: word, kind: 'per-second', factor: multipleOf(ratePrefix[1] ?? '') }
  if (!/^[kmgt]?bps$/i.test(word)) return undefined
  const bytes = multipleOf(word.slice(0, -3)) / (word.endsWith('Bps') ? 1 : 8)
  return { name: word, kind: 'bytes-per-second', factor: bytes }
}

function quotientUnit(amount: string, period: string): Unit | undefined {
  const name = `${amount}/${period}`
  const ofAmount = simpleUnit(amount)
  const periodS = secondsIn(period)
  // `ns/op` is a time and `B/op` a size.
  if (periodS === undefined) return ofAmount
  // Physicists head a column of times with `t/ms`.
  if (TIME.test(amount)) return simpleUnit(period)
  if (ofAmount?.kind === 'seconds')
    return { name, kind: 'share', factor: ofAmount.factor / periodS }
  const bitPrefix = /^([kKmMgG]?)[bB]its?$/.exec(amount)?.[1] ?? /^([KMG])b$/.exec(amount)?.[1]
  if (bitPrefix !== undefined)
    return { name, kind: 'bytes-per-second', factor: multipleOf(bitPrefix) / 8 / periodS }
  if (ofAmount?.kind === 'bytes')
    return { name, kind: 'bytes-per-second', factor: ofAmount.factor / periodS }
  const [, first = '', rest = ''] = /^([kmg])(.*)/i.exec(amount) ?? []
  const isCounted = (one: string): boolean => COUNTED.test(one) || /^(?:|elems|keys)$/i.test(one)
  const prefix = MULTIPLIED.test(amount) || [rest, `${rest}s`].some(isCounted) ? first : ''
  return { name, kind: 'per-second', factor: multipleOf(prefix) / periodS }
}

function secondsIn(period: string): number | undefined {
  if (/^min(?:ute)?$/i.test(period)) return 60
  if (/^(?:h|hr|hour)$/i.test(period)) return 3600
  return SECONDS_PER_UNIT[timeUnit(period) ?? '']
}

function multipleOf(prefix: string, step = 1000): number {
  return step ** PREFIXES.indexOf(prefix.toLowerCase())
}

function directionOf(words: readonly string[], unit: Unit | undefined): Direction | undefined {
  // In `ops/cpu` and `acks_before_timeout`, what is counted decides, and not what follows it.
  const end = words.findIndex((word, at) => at > 0 && /^(?:\/|before|until|without)$/i.test(word))
  const subject = end > 0 ? words.slice(0, end) : words
  const has = (pattern: RegExp): boolean => subject.some((word) => pattern.test(word))
  const mentions = (pattern: RegExp): boolean => words.some((word) => pattern.test(word))
  const stated = statedDirection(words.join(' '))
  if (stated !== undefined) return stated
  // Words that point both ways leave the direction unknown.
  const isThroughput = has(THROUGHPUT) && unit?.kind !== 'seconds'
  const isTraffic = unit?.kind === 'bytes-per-second' || has(PACKETS)
  const mayBeLoad = has(LOAD) || (isTraffic && mentions(SENT) && !has(/^throughput$/i))
  if (isThroughput) return has(WASTE) || has(TIME) || mayBeLoad ? undefined : 'higher'
  const isIpc = has(/^instructions$/i) && mentions(/^cycle$/i)
  if (unit === undefined && (has(MERIT) || isIpc || (has(TIME) && has(SHARE)))) return undefined
  if (has(WASTE)) return 'lower'
  const isPlainBytes = isTraffic && mentions(PLAIN_BYTES) && !mentions(TRANSFERRED)
  if (isRate(unit))
    return !has(WORK) && (mayBeLoad || isPlainBytes || has(COST) || has(TIME))
      ? undefined
      : 'higher'
  if (has(RESERVE) || (unit === undefined && has(/^size$/i) && has(GROUP))) return undefined
  if (has(TIME) || has(COST)) return 'lower'
  // `joins_sec` may be joins per second, or the seconds that they took.
  if (/[^isu]s (?:s|sec)$/i.test(words.join(' '))) return undefined
  return unit !== undefined || words.every((word) => FILLER.test(word)) ? 'lower' : undefined
}
