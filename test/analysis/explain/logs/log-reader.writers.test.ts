import assert from 'node:assert/strict'
import { describe, test } from 'node:test'
import { diagnose } from '../../../../analysis/explain/diagnose.ts'
import { ObservationStore } from '../../../../analysis/explain/observation-store.ts'
import { UNKNOWN_WRITER } from '../../../../analysis/records/observation.ts'
import {
  COLLECTORS,
  INVENTED,
  type Line,
  START_S,
  WITHOUT_WRITERS,
} from '../../../support/log-formats.ts'
import { factText, type ReadLogs, readLogs } from '../../../support/read-logs.ts'

const HOSTS = ['node-1', 'node-2', 'node-3', 'node-4']
const line = (host: string, afterS: number, message: string): Line => ({
  host,
  message,
  level: 'info',
  atS: START_S + afterS,
  text: `${new Date((START_S + afterS) * 1000).toISOString()} [INFO]  agent.client.serf.lan: ${message}`,
})
const seenBy = (hosts: string[], afterS: number, message: string): Line[] =>
  hosts.map((host, at) => line(host, afterS + at / 100 + 0.01, message))
const JOINS = HOSTS.flatMap((host, at) =>
  seenBy(
    HOSTS.filter((other) => other !== host),
    at * 3,
    `serf: EventMemberJoin: ${host} 10.0.0.${at + 1}`,
  ),
)
/** node-4 is paused. */
const LINES = [
  ...JOINS,
  ...HOSTS.slice(0, 3).map((host, at) =>
    line(host, 20 + at, 'memberlist: Suspect node-4 has failed, no acks received'),
  ),
  ...seenBy(HOSTS.slice(0, 3), 26, 'serf: EventMemberFailed: node-4 10.0.0.4'),
  line('node-4', 40, 'memberlist: Refuting a suspect message (from: node-1)'),
  ...seenBy(HOSTS.slice(0, 3), 41, 'serf: EventMemberJoin: node-4 10.0.0.4'),
]

const summary = ({ observations }: ReadLogs): string[] =>
  observations.map((one) => `${one.atS} ${one.observer} ${factText(one)}`).sort()
const observers = ({ observations }: ReadLogs): string[] =>
  [...new Set(observations.map(({ observer }) => observer))].sort()
function diagnosed({ observations, coverage }: ReadLogs) {
  const store = new ObservationStore()
  for (const observation of observations) store.add(observation)
  return diagnose(store, coverage)
}

describe('a format that no reader knows', () => {
  const clean = summary(readLogs({ all: COLLECTORS['kubectl']?.(LINES) ?? '' }))

  for (const [name, wrap] of Object.entries(INVENTED)) {
    test(`has its writers found with ${name}`, () => {
      assert.equal(clean.length, LINES.length)
      assert.deepEqual(summary(readLogs({ all: wrap(LINES) })), clean)
    })
  }

  for (const [name, wrap] of Object.entries(WITHOUT_WRITERS)) {
    test(`is reported as mixed with ${name}`, () => {
      const result = readLogs({ all: wrap(LINES) })
      assert.ok(observers(result).includes(UNKNOWN_WRITER))
      assert.ok(result.coverage[0]?.warnings.some(({ isBlindSpot }) => isBlindSpot))
      const { status, findings } = diagnosed(result)
      assert.notEqual(status, 'healthy')
      assert.deepEqual(
        findings.filter(({ member, isCertain }) => isCertain || member !== 'node-4'),
        [],
      )
    })
  }

  test('is healthy if its mixed lines show only joins', () => {
    assert.equal(
      diagnosed(readLogs({ all: JOINS.map(({ text }) => text).join('\n') })).status,
      'healthy',
    )
  })
})

describe('one writer', () => {
  const own = LINES.filter(({ host }) => host === 'node-1')

  test('stays one if every line was collected twice', () => {
    const twice = own.flatMap((one) => [
      one,
      line(one.host, one.atS - START_S + 0.002, one.message),
    ])
    assert.deepEqual(observers(readLogs({ ash: twice.map(({ text }) => text).join('\n') })), [
      'ash',
    ])
  })

  test('stays one beside the other programs of its host', () => {
    const text = own.flatMap(({ text }) => [
      `Mar  9 10:00:00 ash kv-store[1]: ${text}`,
      'Mar  9 10:00:00 ash sshd[2]: Accepted publickey',
    ])
    assert.deepEqual(observers(readLogs({ syslog: text.join('\n') })), ['ash'])
  })
})

test('streams labelled by an id are matched to members, and not counted beside them', () => {
  const labelled = LINES.map((one) => ({
    ...one,
    host: `ecs/app/${one.host.slice(-1).repeat(30)}ab`,
  }))
  const { members, findings } = diagnosed(
    readLogs({ all: COLLECTORS['firehose']?.(labelled) ?? '' }),
  )
  assert.deepEqual(members, HOSTS)
  assert.deepEqual(
    findings.map(({ member }) => member),
    ['node-4'],
  )
})

test('the log that reaches nobody is matched to the member that nobody reaches, whatever its pod is called', () => {
  const timeout = (host: string, afterS: number, peer: number): Line =>
    line(
      host,
      afterS,
      `memberlist: Push/Pull with node-${peer} failed: dial tcp 10.0.0.${peer}:8301: i/o timeout`,
    )
  const lines = [
    line('gossip-c', 0, 'serf: EventMemberJoin: node-1 10.0.0.1'),
    timeout('gossip-a', 10, 4),
    timeout('gossip-d', 30, 2),
    timeout('gossip-b', 50, 4),
    timeout('gossip-d', 70, 3),
  ]
  const { findings } = diagnosed(readLogs({ all: COLLECTORS['firehose']?.(lines) ?? '' }))
  assert.deepEqual(
    findings.map(({ member, cause }) => [member, cause]),
    [['node-4', 'tcp-blocked']],
  )
})

test('a consul debug bundle is named by its agent.json', () => {
  const { members } = diagnosed(
    readLogs({
      'bundle/agent.json': JSON.stringify({ Config: { NodeName: 'ash' } }, null, '\t'),
      'bundle/1773050410/consul.log': LINES.at(-1)?.text ?? '',
    }),
  )
  assert.deepEqual(members, ['ash', 'node-4'])
})

describe('a JSON document', () => {
  const [first = '', second = ''] = LINES.slice(-2).map(({ text }) =>
    JSON.stringify({ message: text }),
  )

  test('keeps its labels and all its entries beyond the size that is parsed at once', () => {
    const filler = `${JSON.stringify({ message: 'x'.repeat(50_000) })},`.repeat(200)
    const result = readLogs(
      { all: `{"logStream":"ash","logEvents":[${first},${filler}${second}]}` },
      2 ** 16,
    )
    assert.deepEqual(
      result.observations.map(({ observer }) => observer),
      ['ash', 'ash'],
    )
    assert.equal(result.coverage[0]?.read, 202)
  })

  test('keeps the entries before a cut, and reports it', () => {
    const result = readLogs({ all: `{"logStream":"ash","logEvents":[${first},{"mess` })
    assert.deepEqual(observers(result), ['ash'])
    assert.equal(result.coverage[0]?.skipped['malformed'], 1)
  })

  test('does not swallow the log after a stray bracket', () => {
    assert.equal(readLogs({ all: `{\n  a: 1\n${LINES[0]?.text}` }).observations.length, 1)
  })
})
