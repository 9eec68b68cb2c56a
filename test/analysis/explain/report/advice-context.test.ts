import assert from 'node:assert/strict'
import { describe, test } from 'node:test'
import { explained } from '../../../support/explained.ts'

const time = (afterS: number): string => new Date(Date.UTC(2026, 0, 5, 9, 0, afterS)).toISOString()
const consul = (afterS: number, text: string): string =>
  `${time(afterS)} [WARN] agent.server.memberlist.lan: ${text}`
const kit = (afterS: number, fields: string): string =>
  `ts=${time(afterS)} caller=memberlist_logger.go:1 level=warn ${fields}`
const dies = (name: string, error = 'i/o timeout'): string[] => [
  consul(0, `memberlist: Suspect ${name} has failed, no acks received`),
  consul(2, `memberlist: Push/Pull with ${name} failed: dial tcp 10.0.0.3:8301: ${error}`),
  consul(
    4,
    `memberlist: Marking ${name} as failed, suspect timeout reached (2 peer confirmations)`,
  ),
]
const UDP_BLOCKED = [0, 3, 6].map((atS) =>
  consul(atS, 'memberlist: Was able to connect to fig but other probes failed'),
)

function adviceFor(files: string[] | Record<string, string[]>, kubernetes?: object) {
  const [finding] = explained(files, kubernetes).findings
  assert.ok(finding)
  return finding.advice
}

describe('commands', () => {
  test('contain no name that a shell would interpret', () => {
    for (const name of ['a$(touch)', 'a;touch', 'a`touch`', "a'touch", 'a>touch', '--touch']) {
      for (const log of [dies(name), dies(name, 'connect: connection refused')])
        assert.doesNotMatch(JSON.stringify(adviceFor(log)), /touch/)
    }
    assert.match(
      adviceFor(dies('fig', 'connect: connection refused')).confirm,
      /on fig: journalctl/,
    )
  })

  test('carry the context and namespace, and change no pod in a context that is unknown', () => {
    const debug = (context?: string) =>
      /kubectl (.*) debug -it fig /.exec(
        adviceFor(UDP_BLOCKED, { namespace: 'kv', pods: ['fig'], context }).confirm,
      )?.[1]
    assert.deepEqual(['staging', 'a b', '', undefined].map(debug), [
      '--context staging -n kv',
      '--context CONTEXT -n kv',
      '-n kv',
      '-n kv --context CONTEXT',
    ])
  })

  test('capture as root in a pod', () => {
    assert.match(
      adviceFor(UDP_BLOCKED, { namespace: 'kv', pods: ['fig'] }).confirm,
      /"runAsUser":0.* -- tcpdump /,
    )
  })
})

describe('the next step for a symptom', () => {
  test('collects the missing log on its platform', () => {
    assert.match(adviceFor(dies('fig')).confirm, /journalctl -u '\*consul\*' .*>> fig\.log$/)
    assert.match(
      adviceFor(dies('fig'), { namespace: 'kv', pods: ['oak'] }).confirm,
      /swimbench explain --namespace kv$/,
    )
  })

  test('names no systemd unit for a product that runs only in Kubernetes', () => {
    const { confirm } = adviceFor([
      '{"caller":"state.go:1","component":"Memberlist","level":"info","msg":"memberlist: Suspect fig has failed, no acks received","ts":"2026-01-05T09:00:00Z"}',
    ])
    assert.match(confirm, /swimbench explain --namespace NAMESPACE/)
    assert.doesNotMatch(confirm, /journalctl/)
  })

  test('is one check if both ends are in the input', () => {
    const fig = [consul(9, 'memberlist: Initiating push/pull sync with: yew 10.0.0.2:8301')]
    assert.match(
      adviceFor({ oak: dies('fig'), fig }).confirm,
      /a refusal suggests .* nc -vz -w 5 10\.0\.0\.3 8301$/,
    )
  })
})

describe('settings that differ by version', () => {
  const banner = (product: string, version?: string): string =>
    kit(
      0,
      `msg="Starting ${product}"${version ? ` version="(version=${version}, branch=HEAD)"` : ''}`,
    )
  const fixFor = (error: string, ...banners: string[]): string =>
    adviceFor([
      ...banners,
      ...[200, 300, 400].map((atS) => kit(atS, `msg="request failed" err="${error}"`)),
    ]).fix

  test('follow the version in the log, and are both given if it is unknown or mixed', () => {
    const pages = (...versions: (string | undefined)[]) =>
      fixFor(
        'too many unhealthy instances in the ring',
        ...versions.map((one) => banner('Tempo', one)),
      ).match(/\/[\w-]+\/ring/g)
    assert.deepEqual(pages('2.10.1'), ['/ingester/ring'])
    assert.deepEqual(pages('3.0.0'), ['/live-store/ring'])
    assert.deepEqual(pages(undefined), ['/live-store/ring', '/ingester/ring'])
    assert.deepEqual(pages('2.9.0', '3.0.0'), ['/live-store/ring', '/ingester/ring'])
  })

  test('omit the cluster label where it does not exist yet', () => {
    const hasLabel = (product: string, version: string): boolean =>
      /cluster_label/.test(
        adviceFor([
          banner(product, version),
          kit(99, 'msg="Got ping for unexpected node \'fig-0a1b2c3d\' from=10.0.0.3:7946"'),
        ]).fix,
      )
    assert.deepEqual(
      [hasLabel('Cortex', '1.21.1'), hasLabel('Loki', '2.6.1'), hasLabel('Loki', '2.10.0')],
      [false, false, true],
    )
  })
})

test('a lack of file descriptors is fixed by a higher limit', () => {
  const { fix } = adviceFor([
    consul(0, 'memberlist: Error accepting TCP connection: accept4: too many open files'),
  ])
  assert.match(fix, /LimitNOFILE/)
  assert.doesNotMatch(fix, /CPU/)
})
