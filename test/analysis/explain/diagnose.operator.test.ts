/** What an operator pastes, and what the report then tells them to do. */
import assert from 'node:assert/strict'
import { describe, test } from 'node:test'
import { diagnose } from '../../../analysis/explain/diagnose.ts'
import { ObservationStore } from '../../../analysis/explain/observation-store.ts'
import { diagnosisDocument } from '../../../analysis/explain/report/diagnosis-document.ts'
import { forTerminal } from '../../../harness/cli/terminal/render-document.ts'
import { explained, verdict } from '../../support/explained.ts'
import { readLogs } from '../../support/read-logs.ts'

const at = (second: number) => `2026-03-09T10:00:${`${second}`.padStart(2, '0')}Z`
const repeated = (text: string) => [1, 2, 3].map((second) => `${at(second)} ${text}`)

function documentOf(lines: readonly string[]) {
  const { observations, coverage } = readLogs({ 'paste.txt': lines.join('\n') })
  const store = new ObservationStore()
  for (const observation of observations) store.add(observation)
  return diagnosisDocument(diagnose(store, coverage), { label: 'a file', again: 'explain' })
}
const printed = (lines: readonly string[], isFull = false) =>
  forTerminal(documentOf(lines), [], isFull).replace(/\s+/g, ' ')

describe('a list', () => {
  const nomad = (...rows: string[]) =>
    rows.map((row, index) => {
      const [status, leader, region = 'global'] = row.split(' ')
      return `s${index}.${region}  192.0.2.${index + 1}  4648  ${status}  ${leader}  3  1.8.2  dc1  ${region}`
    })
  const consul = (...rows: string[]) =>
    rows.map((row, index) => `n${index}  192.0.2.${index + 1}:8301  ${row}  1.19.2  2  east  <all>`)

  for (const [lines, status, said] of [
    [nomad('alive true', 'alive false'), 'healthy', 'reached each other'],
    [nomad('alive true eu', 'alive true us'), 'healthy', 'reached each other'],
    [nomad('alive false', 'alive false'), 'inconclusive', 'no leader in global'],
    [nomad('alive true', 'alive true'), 'inconclusive', '2 leaders'],
    [nomad('alive true eu', 'alive false us'), 'inconclusive', 'no leader in us'],
    [nomad('alive false', 'failed true', 'alive false'), 'problems', 'no leader'],
    [consul('alive  server', 'alive  client'), 'healthy', 'reached each other'],
    [consul('alive  client', 'alive  client'), 'inconclusive', 'no live server in east'],
    [consul('left  server', 'alive  client', 'alive  client'), 'inconclusive', 'no live server'],
    [consul('failed  server', 'alive  client', 'alive  client'), 'problems', 'no live server'],
  ] as const) {
    test(`that is ${status} has "${said}" in its headline`, () => {
      assert.equal(explained(lines).status, status)
      assert.ok(documentOf(lines).verdict?.text.includes(said))
    })
  }

  test('gives the same answer in any column order and with any separator', () => {
    const table = [
      ['Node', 'Address', 'Status', 'Type', 'DC'],
      ['s1', '192.0.2.1:8301', 'alive', 'server', 'east'],
      ['web 1', '192.0.2.2:8301', 'alive', 'client', 'east'],
      ['web2', '192.0.2.3:8301', 'failed', 'client', 'east'],
    ]
    for (const order of ['01234', '43210', '2013', '102', '0132']) {
      for (const separator of [',', ', ', ';', '; ', '\t', ' | ', '","']) {
        const edge = separator === '","' ? '"' : ''
        const lines = table.map(
          (row) => edge + [...order].map((at) => row[+at]).join(separator) + edge,
        )
        const { coverage, findings, warnings } = explained(lines)
        assert.deepEqual(
          [coverage.members, findings.map(({ member, aliases }) => [member, aliases]), warnings],
          [['s1', 'web 1', 'web2'], [['web2', ['192.0.2.3:8301']]], []],
          lines[0],
        )
      }
    }
  })

  test('of pods gives the same answer in another column order', () => {
    const pods = [
      'STATUS, IP, NAME, RESTARTS, READY',
      'OOMKilled, 192.0.2.1, loki-1, 1 (2m ago), 0/1',
    ]
    assert.partialDeepStrictEqual(explained(pods).findings, [
      { member: 'loki-1', cause: 'down', aliases: ['192.0.2.1'] },
    ])
  })

  test('as CSV is read without its header, with its leader, and is not healthy if a row is damaged', () => {
    const rows = ['a, 192.0.2.1:7946, alive', 'b, 192.0.2.2:7946, alive']
    assert.equal(verdict(explained([...rows, 'c, 192.0.2.3:7946, failed'])), 'unreachable?')
    const servers = [
      'Leader,Status,Name,Address',
      'false,alive,a,192.0.2.1',
      'false,alive,b,192.0.2.2',
    ]
    assert.match(explained(servers).reasons[0].message, /no leader/)
    for (const last of ['c, 192.0.2.3:79', 'c, 192.0.2.3:7946, fai', 'c, 192.0.2.3:7946,', 'c'])
      assert.equal(explained(['Name, Address, Status', ...rows, last]).status, 'inconclusive', last)
  })
})

describe('an address that cannot work', () => {
  const sendTo = (address: string) =>
    repeated(
      `[ERR] memberlist: Failed to send gossip to ${address}: write udp [::]:7946->${address}: sendto: invalid argument`,
    )

  test('is the fault of the member that advertises it', () => {
    for (const address of ['[::]:9101', '0.0.0.0:7946', '[fe80::1:2]:7946']) {
      const found = explained(sendTo(address)).findings.map(({ cause, member }) => [cause, member])
      assert.deepEqual(found, [['wrong-address', address]])
    }
    const sync =
      '[ERR] memberlist: Push/Pull with birch failed: dial tcp [fe80::1:2]:7946: connect: invalid argument'
    assert.partialDeepStrictEqual(explained(repeated(sync)).findings, [
      { cause: 'wrong-address', member: 'birch' },
    ])
    assert.equal(explained(repeated(sync)).findings.length, 1)
  })

  test('is not one with a zone, or an ordinary one', () => {
    for (const address of ['[fe80::1:2%eth0]:7946', '192.0.2.4:7946'])
      assert.equal(verdict(explained(sendTo(address))), 'send-failure?')
  })

  test('is a bad seed if it was only used to join', () => {
    const join =
      '[WARN] memberlist: Failed to join [fe80::1:2]:7946: dial tcp [fe80::1:2]:7946: connect: invalid argument'
    assert.match(verdict(explained(repeated(join))), /^bad-seed/)
  })
})

describe('a failed start', () => {
  const line = (second: number, level: string, fields: string) =>
    `ts=${at(second)} caller=main.go:1 level=${level} ${fields}`
  const start = line(0, 'info', 'msg="Starting Alertmanager" version="(version=0.27.0)"')
  const failure = (level: string) =>
    line(1, level, 'msg="Unable to create data directory" err="mkdir data: permission denied"')
  const isFatal = (lines: string[]) => explained(lines).coverage.unread.some((one) => one.isFatal)

  test('is fatal at any level', () => {
    for (const level of ['error', 'warn', 'info'])
      assert.ok(isFatal([start, failure(level)]), level)
    assert.ok(isFatal([start, 'failed parsing config: line 3: field peers not found']))
  })

  test('is not an error after which the process goes on, or one long after the start', () => {
    assert.ok(!isFatal([start, failure('error'), line(2, 'info', 'msg="Listening on"')]))
    assert.ok(!isFatal([start, failure('error'), line(40, 'info', 'msg="flushing"')]))
    assert.ok(!isFatal([start.replace('T10', 'T09'), failure('error')]))
    assert.ok(!isFatal([start, line(1, 'error', 'msg="Notify for alerts failed" err="timeout"')]))
  })

  test('is not an inner error of another operation', () => {
    const request = line(1, 'warn', 'msg="cannot reach the store: failed to create a stream"')
    assert.ok(!isFatal([start, request]))
  })

  test('is printed once, although every layer logs it', () => {
    const reason = 'mkdir /wal: permission denied'
    const lines = [
      line(0, 'info', 'msg="Using memberlist cluster label and node name" node=loki-0-1a2b3c4d'),
      line(1, 'error', `msg="cannot prepare the log" err="${reason}"`),
      line(1, 'error', `msg="module failed" module=store error="${reason}"`),
      line(
        1,
        'error',
        `msg="module failed" module=ingester error="it depends on module store: ${reason}"`,
      ),
      line(1, 'error', `msg="error running loki" err="failed services in the process: ${reason}"`),
    ]
    assert.equal(printed(lines).split(reason).length, 2)
    assert.equal(explained(lines).coverage.unread.length, 4)
  })
})

describe('a paste', () => {
  const joins = ['a', 'b', 'c'].map(
    (name, index) => `${at(1)} [INFO] serf: EventMemberJoin: ${name} 192.0.2.${index + 1}`,
  )

  test('does not begin at the build date in its banner', () => {
    const banner = ['==> Starting Consul agent...', "  Build Date: '2024-08-27 16:06:44 +0000 UTC'"]
    assert.equal(explained([...banner, ...joins]).coverage.from, '2026-03-09T10:00:01.000Z')
  })

  test("has no warnings in a proxy's error page, and has those after it", () => {
    const page = [
      '<!DOCTYPE html>',
      '<html><head>',
      '<title> ERROR </title>',
      'Error: Bad Gateway',
      '</html>',
    ]
    const { status, coverage } = explained([...joins, ...page])
    assert.deepEqual([status, coverage.unreadCount], ['healthy', 0])
    assert.equal(explained([...joins, ...page, 'panic: nil map']).coverage.unreadCount, 1)
  })

  const failures = repeated('[INFO] memberlist: Suspect birch has failed, no acks received')

  test('is never named as a member', () => {
    const tcpOnly = repeated(
      '[WARN] memberlist: Was able to connect to birch over TCP but UDP probes failed',
    )
    const refuted = repeated('[WARN] memberlist: Refuting a suspect message (from: birch)')
    const alone = [
      'msg="setting advertise address explicitly" addr=192.0.2.11 port=9094',
      'msg="gossip not settled" now=1',
      'msg="dropping messages because too many are queued" current=4098 limit=4096',
    ].map((fields, second) => `ts=${at(second)} level=warn component=cluster ${fields}`)
    assert.match(verdict(explained(alone)), /^alone/)
    for (const lines of [
      alone,
      failures,
      tcpOnly,
      refuted,
      joins.slice(0, 1),
      [...failures, 'panic: x'],
    ])
      assert.doesNotMatch(printed(lines, true), /paste(?!\.txt)/)
  })

  test('with an unconfirmed cause gets one step, and the possible fixes in full and in JSON', () => {
    const { fix } = explained(failures).findings[0].advice
    assert.ok(printed(failures, true).includes(fix))
    assert.match(printed(failures), / Confirm /)
    const deaths = ['cedar', 'elm', 'fir', 'oak'].map(
      (name, index) =>
        `2026-03-09T1${index}:00:00Z [INFO] serf: EventMemberFailed: ${name} 192.0.2.${index + 5}`,
    )
    const several = [...joins, ...deaths].sort()
    assert.equal(explained({ a: several }).incidents.length, 4)
    assert.doesNotMatch(printed(several), /confirm the cause first/)
  })

  test('gets commands for a host, or the way to find it', () => {
    const confirmOf = (caller: string, member: string) =>
      explained(
        [1, 2, 3].map(
          (second) =>
            `ts=${at(second)} caller=${caller} level=warn msg="Was able to connect to ${member} but other probes failed"`,
        ),
      ).findings[0].advice.confirm
    assert.match(
      confirmOf('memberlist.go:1', '01HZX3K9QW5T7V2B4N6M8P0R1S'),
      /host that logs 01HZ\w+ as its own id/,
    )
    assert.match(
      confirmOf('memberlist_logger.go:1', '10.244.1.5:7946'),
      /pod with the address 10\.244\.1\.5 /,
    )
    assert.match(confirmOf('memberlist_logger.go:1', 'loki-1-1a2b3c4d'), / loki-1(?![\w-])/)
  })
})
