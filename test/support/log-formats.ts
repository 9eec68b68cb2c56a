/** Writes the same log entries as each program and each collector would. */
import { dump } from 'js-yaml'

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

const attribute = (key: string, stringValue: string): object => ({ key, value: { stringValue } })
const insightsRow = (l: Line): object[] => [
  { field: '@timestamp', value: plain(l.atS) },
  { field: '@message', value: l.text },
  { field: '@logStream', value: l.host },
]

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
  'datadog api': (lines) =>
    json({
      data: lines.map((l) => ({
        attributes: {
          message: l.text,
          host: 'worker',
          timestamp: iso(l.atS),
          tags: ['env:prod', `pod_name:${l.host}`],
        },
      })),
    }),
  'datadog intake': each((l) =>
    json({ message: l.text, hostname: 'worker', ddtags: `env:prod,pod_name:${l.host}` }),
  ),
  'datadog csv': each(
    (l) => `${iso(l.atS)},worker,"env:a,pod_name:${l.host}",${cell(l.text)}`,
    'Date,Host,Tags,Content\n',
  ),
  'gcloud yaml': (lines) =>
    lines
      .map(
        (l) =>
          `---\n${dump({ insertId: 'a', resource: { labels: { pod_name: l.host } }, severity: 'ERROR', textPayload: l.text, timestamp: iso(l.atS) }, { lineWidth: 40 })}`,
      )
      .join(''),
  'gcloud csv': each(
    (l) => `${l.host},${cell(l.text)},${iso(l.atS)}`,
    'resource.labels.pod_name,textPayload,timestamp\n',
  ),
  'cloudwatch query': (lines) =>
    json({ results: lines.map(insightsRow), status: 'Complete' }, null, 4),
  'cloudwatch query, rows only': (lines) => json(lines.map(insightsRow), null, 4),
  'cloudwatch events, yaml': (lines) =>
    dump(
      {
        events: lines.map((l) => ({
          logStreamName: l.host,
          message: l.text,
          timestamp: l.atS * 1000,
        })),
      },
      { seqNoIndent: true },
    ),
  'cloudwatch markdown': each(
    (l) => `| ${plain(l.atS)} | ${l.host} | ${l.text} |`,
    '| @timestamp | @logStream | @message |\n| --- | --- | --- |\n',
  ),
  firehose: (lines) =>
    lines
      .map((l) =>
        json({
          messageType: 'DATA_MESSAGE',
          logGroup: '/ecs/kv',
          logStream: l.host,
          subscriptionFilters: ['all'],
          logEvents: [{ id: '1', timestamp: l.atS * 1000, message: l.text }],
        }),
      )
      .join(''),
  otlp: each((l) =>
    json({
      resourceLogs: [
        {
          resource: {
            attributes: [attribute('host.name', 'worker'), attribute('k8s.pod.name', l.host)],
          },
          scopeLogs: [
            {
              scope: {},
              logRecords: [
                {
                  timeUnixNano: '0',
                  observedTimeUnixNano: `${Math.floor(l.atS)}000000000`,
                  body: { stringValue: l.text },
                  attributes: [attribute('log.iostream', 'stderr')],
                },
              ],
            },
          ],
        },
      ],
    }),
  ),
  'azure tables': (lines) =>
    json({
      tables: [
        {
          name: 'PrimaryResult',
          columns: ['TimeGenerated', 'PodName', 'LogMessage'].map((name) => ({
            name,
            type: 'string',
          })),
          rows: lines.map((l) => [iso(l.atS), l.host, l.text]),
        },
      ],
    }),
  'kibana csv': each(
    (l) => `${cell(l.host)},${cell(l.text)}`,
    '"kubernetes\\.pod_name","_source.message"\n',
  ),
  'csv with titles': each((l) => `${cell(l.host)},${cell(l.text)}`, '"Pod Name","Log Message"\n'),
  'cluster-info dump': each(
    (l) =>
      `==== START logs for container app of pod infra/${l.host} ====\n${l.text}\n==== END logs for container app of pod infra/${l.host} ====`,
    `${json({ kind: 'NodeList', apiVersion: 'v1', items: [] }, null, 4)}\n`,
  ),
}

const xml = (text: string): string =>
  text
    .replaceAll('&', '&amp;')
    .replaceAll('<', '&lt;')
    .replaceAll('>', '&gt;')
    .replaceAll('"', '&quot;')

/** Formats that no reader knows, with the writer somewhere on the line or above it. */
export const INVENTED: Table<(lines: readonly Line[]) => string> = {
  'containers on one syslog host': each((l) => `${iso(l.atS)} dockerhost ${l.host}[7]: ${l.text}`),
  'a decorated prefix': each((l) => `<<prod>> ~${l.host}~ :: ${l.text}`),
  'a zone before the writer': each((l) => `prod eu-${l.host.length % 2} ${l.host} ${l.text}`),
  'two brackets': each((l) => `[prod] [${l.host}] ${l.text}`),
  'numbered lines': (lines) =>
    lines.map((l, at) => `${10_000 + at} | ${l.host} | ${l.text}\n`).join(''),
  'aws text output': each((l) => `EVENTS\t${l.atS * 1000}\t${l.host}\t${l.text}\t${l.atS * 1000}`),
  'a suffix': each((l) => `${l.text}  # ${l.host}`),
  xml: each((l) => `<event at="${iso(l.atS)}" box="${l.host}"><text>${xml(l.text)}</text></event>`),
  'a quoted line': each((l) => `(${l.host}) said ${json(l.text)}`),
  'unknown JSON fields': each((l) => json({ when: iso(l.atS), who: l.host, payload: l.text })),
  'a relay as host': each((l) => json({ host: 'relay', meta: { box: l.host }, message: l.text })),
  'unknown logfmt fields': each((l) => `box=${l.host} tier=kv line=${json(l.text)}`),
  'unknown columns': each(
    (l) => `${iso(l.atS)};${l.host};${cell(l.text)}`,
    'Zeit;Rechner;Meldung\n',
  ),
  'unknown batches': (lines) =>
    json(
      Array.from(
        Map.groupBy(lines, (l) => l.host),
        ([box, own]) => ({ box, rows: own.map((l) => ({ payload: l.text })) }),
      ),
    ),
  headings: (lines) =>
    Array.from(
      Map.groupBy(lines, (l) => l.host),
      ([host, own]) => each((l) => l.text, `##### ${host} #####\n`)(own),
    ).join(''),
}

/** Formats from which the writer cannot be recovered. */
export const WITHOUT_WRITERS: Table<(lines: readonly Line[]) => string> = {
  'no label': each((l) => l.text),
  'one host for all': each((l) => `${iso(l.atS)} relay app[1]: ${l.text}`),
  'the writer on another line': each(
    (l) => `RESULTS\t@stream\t${l.host}\nRESULTS\t@message\t${l.text}`,
  ),
  'an id per line': (lines) =>
    lines
      .map((l, at) => `req-${(at * 7919 + 4096).toString(16).padStart(8, '0')} ${l.text}\n`)
      .join(''),
  'random shards': (lines) =>
    lines
      .map(
        (l, at) => `${json({ bucket: `b-${((at * 2654435761) >>> 13) % 3}`, message: l.text })}\n`,
      )
      .join(''),
  'a zone only': each((l) =>
    json({ host: `zone-${Number(l.host.codePointAt(l.host.length - 1)) % 2}`, message: l.text }),
  ),
}

export const ENCODINGS: Table<(text: string) => Buffer> = {
  'UTF-8': (text) => Buffer.from(text),
  'BOM, CRLF': (text) => Buffer.from(`\ufeff${text.replaceAll('\n', '\r\n')}`),
  CR: (text) => Buffer.from(text.replaceAll('\n', '\r')),
  'UTF-16LE': (text) => Buffer.from(`\ufeff${text}`, 'utf16le'),
  'UTF-16BE': (text) => Buffer.from(`\ufeff${text}`, 'utf16le').swap16(),
}
