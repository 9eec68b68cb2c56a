/** Writes the same log entries as each program and each collector would. */

export type Entry = {
  readonly atS: number
  readonly host: string
  readonly level: 'info' | 'warn' | 'error'
  readonly message: string
}
/** `text` is the line so far, inside any envelopes already applied. */
export type Line = Entry & { readonly text: string }
type Table<Value> = Readonly<Record<string, Value>>

export const START_S = Date.UTC(2026, 2, 9, 10) / 1000

const json = JSON.stringify
const iso = (atS: number): string => new Date(atS * 1000).toISOString()
const plain = (atS: number): string => iso(atS).slice(0, 19).replace('T', ' ')
const clock = (atS: number): string => iso(atS).slice(11, 19)
const cell = (text: string): string => `"${text.replaceAll('"', '""')}"`
const tagged = ({ level, message }: Entry): string =>
  `[${level.toUpperCase()}] memberlist: ${message}`
const goLog = (entry: Entry): string => `${plain(entry.atS).replaceAll('-', '/')} ${tagged(entry)}`

export const PROGRAMS = {
  serf: (e) => `    ${goLog(e)}`,
  consul: (e) =>
    `${iso(e.atS + 3600).replace('Z', '+0100')} [${e.level.toUpperCase()}]  agent.server.memberlist.lan: memberlist: ${e.message}`,
  'consul json': (e) =>
    json({ '@level': e.level, '@message': `memberlist: ${e.message}`, '@timestamp': iso(e.atS) }),
  'go-kit alertmanager': (e) =>
    `ts=${iso(e.atS)} level=debug component=cluster memberlist=${json(`${goLog(e)}\n`)}`,
  slog: (e) =>
    `time=${iso(e.atS)} level=DEBUG source=net.go:1 msg=${json(tagged(e))} component=cluster`,
  dskit: (e) =>
    `caller=memberlist_logger.go:74 msg=${json(e.message)} level=${e.level} ts=${iso(e.atS)}`,
  logrus: (e) => `time="${iso(e.atS)}" level=${e.level} msg=${json(`memberlist: ${e.message}`)}`,
  'logrus terminal': (e) =>
    `\x1b[36m${e.level.slice(0, 4).toUpperCase()}\x1b[0m[${iso(e.atS)}] memberlist: ${e.message}`,
  'zap json': (e) => json({ level: e.level, ts: e.atS, logger: 'memberlist', msg: e.message }),
  'zap console': (e) => `${iso(e.atS)}\t${e.level}\tmemberlist@v0.5.0/state.go:1\t${e.message}`,
  klog: (e) => `I0309 ${clock(e.atS)}.000000       1 cluster.go:42] ${tagged(e)}`,
} satisfies Table<(entry: Entry) => string>

/** Envelopes that do not name the writer. */
export const RUNTIMES: Table<(line: Line) => string> = {
  none: (l) => l.text,
  timestamps: (l) => `${iso(l.atS)} ${l.text}`,
  cri: (l) => `${iso(l.atS)} stderr F ${l.text}`,
  'json-file': (l) => json({ log: `${l.text}\n`, stream: 'stderr', time: iso(l.atS) }),
  'grafana text': (l) => `${l.atS}000\t${iso(l.atS)}\t${l.text}`,
}

const each =
  (write: (line: Line) => string, header = '') =>
  (lines: readonly Line[]): string =>
    `${header}${lines.map(write).join('\n')}\n`
const journal = (l: Line): object => ({
  __REALTIME_TIMESTAMP: `${l.atS}000000`,
  MESSAGE: l.text,
  _HOSTNAME: l.host,
})

/** Whole files with the lines of several writers. */
export const COLLECTORS: Table<(lines: readonly Line[]) => string> = {
  kubectl: each((l) => `[pod/${l.host}/app] ${l.text}`),
  stern: each((l) => `\x1b[32m${l.host}\x1b[0m app ${l.text}`, '+ ash › app\n'),
  'stern, all namespaces': each((l) => `infra ${l.host} app ${l.text}`),
  'stern json': each((l) => json({ message: l.text, nodeName: 'worker', podName: l.host })),
  kubetail: each((l) => `[${l.host} app] ${l.text}`),
  kail: each((l) => `infra/${l.host}[app]: ${l.text}`),
  pdsh: each((l) => `${l.host}: ${l.text}`),
  compose: each((l) => `${l.host}   | ${l.text}`),
  'docker service': each((l) => `stack_kv.0.x1y2z3@${l.host}    | ${l.text}`),
  rfc3164: each((l) => `<30>Mar  9 ${clock(l.atS)} ${l.host} app: ${l.text}`),
  rfc5424: each((l) => `<30>1 ${iso(l.atS)} ${l.host} app 6 - [meta a="\\]"] \ufeff${l.text}`),
  'journal short-iso': each((l) => `${iso(l.atS)} ${l.host} app[6]: ${l.text}`),
  'journal short-full': each((l) => `Mon ${plain(l.atS)} UTC ${l.host} app.service[6]: ${l.text}`),
  'journal short-unix': each((l) => `${l.atS}.000000 ${l.host} app[6]: ${l.text}`),
  'journal short-monotonic': each(
    (l) => `[  ${l.atS - START_S}.000000] ${l.host} app[6]: ${l.text}`,
  ),
  'journal in German': each((l) => `Mär 09 ${clock(l.atS)} ${l.host} app[6]: ${l.text}`),
  'journal json': each((l) => json({ ...journal(l), MESSAGE: [...Buffer.from(l.text)] })),
  'journal json-seq': each((l) => `\x1e${json(journal(l))}`),
  'journal json-sse': each((l) => `data: ${json(journal(l))}\n`),
  'journal json-pretty': each((l) => json(journal(l), null, '\t')),
  'journal export': each((l) => `__CURSOR=s=1\nMESSAGE=${l.text}\n_HOSTNAME=${l.host}\n`),
  'journal verbose': each(
    (l) => `Mon ${plain(l.atS)}.000000 UTC [s=1]\n    _HOSTNAME=${l.host}\n    MESSAGE=${l.text}`,
  ),
  grep: each((l) => `${l.host}.log:${l.text}`),
  'grep -rn': each((l) => `./logs/${l.host}.log.1:41:${l.text}`),
  tail: each((l) => `==> ${l.host}.log <==\n${l.text}\n`),
  logcli: each((l) => `${iso(l.atS)} {container="app", pod="${l.host}"}   ${l.text}`),
  'logcli jsonl': each((l) =>
    json({ labels: { instance: l.host }, line: l.text, timestamp: iso(l.atS) }),
  ),
  'fluent bit': each((l) =>
    json({ date: l.atS, log: l.text, kubernetes: { pod_name: l.host, host: 'worker' } }),
  ),
  'grafana csv': each(
    (l) => `${cell(json({ pod: l.host }))},${plain(l.atS)},${cell(l.text)}`,
    'sep=,\n"labels","Time","Line"\n',
  ),
  'csv with semicolons': each((l) => `${cell(l.text)};${l.host}`, 'message;host.name\n'),
  'grafana json': (lines) =>
    json(
      lines.map((l) => ({ line: l.text, timestamp: `${l.atS}000000000`, fields: { pod: l.host } })),
    ),
  'loki api': (lines) =>
    json({
      data: {
        result: lines.map((l) => ({
          stream: { pod: l.host },
          values: [[`${l.atS}000000000`, l.text]],
        })),
      },
    }),
  elasticsearch: (lines) =>
    json(
      {
        hits: {
          hits: lines.map((l) => ({ _source: { message: l.text, host: { name: l.host } } })),
        },
      },
      null,
      2,
    ),
  'markdown quote': each((l) => `> [${l.host}] ${l.text}`),
}

export const ENCODINGS: Table<(text: string) => Buffer> = {
  'UTF-8': (text) => Buffer.from(text),
  'BOM, CRLF': (text) => Buffer.from(`\ufeff${text.replaceAll('\n', '\r\n')}`),
  CR: (text) => Buffer.from(text.replaceAll('\n', '\r')),
  'UTF-16LE': (text) => Buffer.from(`\ufeff${text}`, 'utf16le'),
  'UTF-16BE': (text) => Buffer.from(text, 'utf16le').swap16(),
}
