import assert from 'node:assert/strict'
import { describe, test } from 'node:test'
import { diagnose } from '../../../../analysis/explain/diagnose.ts'
import { kubernetesOf } from '../../../../analysis/explain/logs/kubernetes-origin.ts'
import { ObservationStore } from '../../../../analysis/explain/observation-store.ts'
import { START_S } from '../../../support/log-formats.ts'
import {
  MEMBER_LISTS,
  POD_LISTS,
  POD_SECRET,
  podObject,
  RING_PAGES,
} from '../../../support/pasted-lists.ts'
import { readLogs } from '../../../support/read-logs.ts'

function explained(files: Record<string, string>) {
  const { observations, coverage } = readLogs(files, 97)
  const store = new ObservationStore()
  for (const observation of observations) store.add(observation)
  const diagnosis = diagnose(store, coverage)
  assert.doesNotMatch(JSON.stringify([observations, coverage]), new RegExp(POD_SECRET))
  const found = diagnosis.findings.map(({ member, cause, variant }) =>
    [member, cause, variant].join(' ').trim(),
  )
  return { ...diagnosis, found, observations }
}

const withoutCedar = (list: string): string => list.replace(/.*cedar.*\n/, '')
const pods = (...items: object[]): string => JSON.stringify({ apiVersion: 'v1', items })
const iso = (afterS: number): string => new Date((START_S + afterS) * 1000).toISOString()
const dskit = (afterS: number, fields: string): string =>
  `ts=${iso(afterS)} caller=memberlist_logger.go:74 ${fields}\n`

describe('a list alone', () => {
  const kinds = [
    [MEMBER_LISTS, 'cedar unreachable listed'],
    [RING_PAGES, 'cedar stale-member'],
    [POD_LISTS, 'cedar down oom'],
  ] as const
  for (const [lists, finding] of kinds) {
    for (const [name, list] of Object.entries(lists)) {
      test(`gives "${finding}" from ${name}`, () => {
        const { found, findings, history } = explained({ paste: list })
        assert.deepEqual(found, [finding])
        assert.ok(findings[0]?.aliases.some((alias) => alias.startsWith('192.0.2.13')))
        assert.equal(findings[0]?.endedAtS, undefined)
        assert.equal(history.writers.size, 0)
      })
    }
  }

  test('is healthy with two members alive, but not with one, with running pods, a memberlist page or with lists that differ', () => {
    const two = withoutCedar(MEMBER_LISTS['serf members'] ?? '')
    assert.partialDeepStrictEqual(explained({ two }), {
      status: 'healthy',
      members: ['ash', 'birch'],
    })
    for (const paste of [
      two.replace(/birch.*\n/, ''),
      withoutCedar(POD_LISTS['wide'] ?? ''),
      withoutCedar(MEMBER_LISTS['memberlist page, copied'] ?? ''),
      `${two}$ serf members\n${two.replace('ash', 'elm').replace('birch', 'fir').replaceAll('.1', '.2')}`,
    ])
      assert.equal(explained({ paste }).status, 'inconclusive', paste)
  })

  test('has the time of its page', () => {
    assert.equal(explained({ ring: RING_PAGES['html'] ?? '' }).observations[0]?.atS, START_S + 0.5)
  })

  test('shows no environment value even if it is cut off', () => {
    for (const list of Object.values(POD_LISTS))
      explained({ paste: `${list.slice(0, list.indexOf(POD_SECRET, 400) + 30)}"{` })
  })
})

describe('a list as people paste it', () => {
  const eachLine = (list: string, edit: (line: string) => string): string =>
    list.replace(/.+/g, edit)
  const inRow = (edit: (line: string) => string) => (list: string) => list.replace(/cedar.*/, edit)
  const edits: Record<string, (list: string) => string> = {
    'CI timestamps': (list) => eachLine(list, (line) => `2026-03-09T10:00:00.1234567Z ${line}`),
    'a syslog prefix': (list) => eachLine(list, (line) => `Mar  9 10:00:00 ash sh[1]: ${line}`),
    'a Compose prefix': (list) => eachLine(list, (line) => `cli-1  | ${line}`),
    "Ansible's quotes": (list) => eachLine(list, (line) => `    "${line}",`),
    'single spaces': (list) => list.replace(/ +/g, ' '),
    'non-breaking spaces': (list) => list.replaceAll(' ', '\u00a0'),
    'blank lines': (list) => list.replaceAll('\n', '\n\n'),
    'a bold row': inRow((line) => `**${line.trim()}**`),
    'a bold name and status': inRow((line) => line.replace(/cedar|failed|OOMKilled/g, '**$&**')),
    'HTML emphasis': inRow((line) => `<b>${line}</b>`),
    arrows: inRow((line) => `--> ${line}  <-- this one`),
    'hidden addresses': (list) => list.replace(/192\.0\.2\.\d+/g, 'x.x.x.x'),
    'one hidden address': (list) => list.replace('192.0.2.13', '<my address>'),
  }
  const { wide = '' } = POD_LISTS
  const lists = ['consul members', 'serf members', 'nomad server members'].map(
    (name) => MEMBER_LISTS[name] ?? '',
  )
  for (const [name, edit] of Object.entries(edits)) {
    test(`gives the same finding with ${name}`, () => {
      for (const list of [...lists, RING_PAGES['copied'] ?? '', wide]) {
        const { found, members } = explained({ paste: edit(list) })
        const clean = explained({ paste: list })
        assert.deepEqual([found, members], [clean.found, clean.members], edit(list))
      }
    })
  }

  test('may have any name', () => {
    for (const list of lists)
      for (const name of [
        'Web 2',
        'büro_7',
        '数据库',
        `192.0.2.13:${/\.13[: ]+(\d+)/.exec(list)?.[1]}`,
        "Kim's PC (old)",
      ])
        assert.deepEqual(explained({ paste: list.replace('cedar', name) }).found, [
          `${name} unreachable listed`,
        ])
  })

  test('is never healthy if it ends inside the row of the failed member, or omits rows', () => {
    for (const list of lists) {
      const rowAt = list.indexOf('cedar')
      assert.equal(explained({ paste: `${list.slice(0, rowAt)}\`\`\`\n$ ls\n` }).status, 'healthy')
      assert.equal(explained({ paste: `${list.slice(0, rowAt)}...\n` }).status, 'inconclusive')
      const filtered = `$ consul members | grep alive\n${withoutCedar(list)}`
      assert.equal(explained({ filtered }).status, 'inconclusive')
      for (let end = rowAt + 1; end < list.length; end++)
        assert.notEqual(explained({ paste: list.slice(0, end) }).status, 'healthy', `${end}`)
    }
  })

  test('is not seen in prose or log lines', () => {
    const paste = 'the sync with 192.0.2.1:7946 failed\n10:00:00 dialing 192.0.2.1:80 failed\n'
    assert.deepEqual(explained({ paste }).observations, [])
  })
})

describe('pods beside logs', () => {
  const log = (name: string): string =>
    dskit(
      0,
      `level=info msg="Using memberlist cluster label and node name" node=${name}-0a1b2c3d`,
    ) + dskit(1, 'level=info msg="joining memberlist cluster succeeded" reached_nodes=2')
  const refused = Array.from({ length: 20 }, (_, at) =>
    dskit(
      100 + at * 2,
      'level=warn msg="WriteTo failed" addr=192.0.2.13:7946 err="dial tcp 192.0.2.13:7946: connect: connection refused"',
    ),
  ).join('')
  const logs = { 'kv-0': log('kv-0') + refused, 'kv-1': log('kv-1') + refused }
  const running = [podObject('kv-0', '192.0.2.11'), podObject('kv-1', '192.0.2.12')]

  test('name an address, and explain its outage by an OOM kill', () => {
    assert.deepEqual(
      explained(logs).findings.map(({ member }) => member),
      ['192.0.2.13:7946'],
    )
    const killed = podObject('kv-2', '192.0.2.13', { reason: 'OOMKilled', finishedAt: iso(99) })
    const { found, members, coverage } = explained({ ...logs, pods: pods(...running, killed) })
    assert.deepEqual(found, ['kv-2 down oom'])
    assert.equal(members.length, 3)
    assert.deepEqual(kubernetesOf(coverage, ['kv-2']), { namespace: 'infra', pod: 'kv-2' })
  })

  test('do not take the blame for the previous owner of their address', () => {
    const late = JSON.stringify(podObject('kv-2', '192.0.2.13')).replace('T09:00', 'T10:30')
    const { findings } = explained({ ...logs, pods: pods(...running, JSON.parse(late)) })
    assert.deepEqual(
      findings.map(({ member }) => member),
      ['192.0.2.13:7946'],
    )
  })

  test('give no problem if they failed before the logs begin, or belong to another workload', () => {
    const { status, coverage } = explained({
      'kv-0': log('kv-0'),
      'kv-1': log('kv-1'),
      pods: pods(
        podObject('kv-0', '192.0.2.11', { reason: 'OOMKilled', finishedAt: iso(-3000) }),
        podObject('backup-x7k2p', '192.0.2.50', {
          reason: 'Error',
          finishedAt: iso(0),
          isWaiting: true,
        }),
      ),
    })
    assert.equal(status, 'healthy')
    assert.equal(coverage.at(-1)?.warnings.length, 2)
  })
})
