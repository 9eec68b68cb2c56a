/**
 * `explain --namespace` against a real kubectl, API server and etcd. `kubernetes.test.ts` starts this script in a network
 * namespace without a route out, with the path of a dskit member.
 * There is no kubelet: this script sets the pods' status, and serves the logs of real dskit members in its place.
 */
import assert from 'node:assert/strict'
import { type ChildProcess, execFileSync, spawn, spawnSync } from 'node:child_process'
import { generateKeyPairSync, randomUUID } from 'node:crypto'
import { readFileSync, writeFileSync } from 'node:fs'
import { createServer } from 'node:https'
import { join } from 'node:path'
import { createInterface } from 'node:readline'
import { setTimeout as sleep } from 'node:timers/promises'
import type { ExplainResult } from '../../analysis/explain/report/explain-result.ts'
import { runCommand } from '../../harness/machine/command.ts'
import { messageOf } from '../../harness/machine/errors.ts'
import { cli } from '../support/cli.ts'
import { temporaryFolder } from '../support/temporary-folder.ts'

const NODE_IP = '10.77.0.1'
const PODS = ['ingester-0', 'ingester-1', 'ingester-2', 'ingester-3']
const SECRET = 'madeUpValue'
const WAIT_MS_MAX = 300_000

const children: ChildProcess[] = []
/** By pod: the lines of each of its containers, oldest container first. */
const logs = new Map<string, string[][]>()
/** Pairs of an observer and a member that it has reported dead. */
const deaths = new Set<string>()
const ipOf = (pod: string): string => `10.77.1.${10 + PODS.indexOf(pod)}`

await using scratch = await temporaryFolder()
try {
  await smokeTest(process.argv[2] ?? '', scratch.path)
} finally {
  for (const child of children) child.kill('SIGKILL')
}

async function smokeTest(program: string, folder: string): Promise<void> {
  execFileSync('ip', ['link', 'set', 'lo', 'up'])
  execFileSync('ip', ['address', 'add', `${NODE_IP}/16`, 'dev', 'lo'])
  await startControlPlane(folder)
  const members = new Map<string, ChildProcess>()
  for (const pod of PODS) members.set(pod, await startMember(program, pod))
  createPods()
  await using _kubelet = serveLogs(folder)
  const selected = ['--namespace', 'loki', '--selector', 'app=loki']

  await step('a working cluster is healthy', async () => {
    assert.partialDeepStrictEqual(await explain(...selected), { status: 'healthy', members: 4 })
  })
  await step('a denied request is named', async () => {
    const denied = await cli(['explain', ...selected, '--context', 'nobody'])
    assert.equal(denied.code, 2)
    assert.match(denied.stderr, /forbidden/)
    const { stdout, stderr } = await cli(['explain', ...selected, '--context', 'lister'])
    assert.match(stdout + stderr, /denied/)
  })

  const victim = 'ingester-2'
  members.get(victim)?.kill('SIGKILL')
  const ended = { reason: 'OOMKilled', exitCode: 137, finishedAt: new Date().toISOString() }
  await until('all peers to declare the member dead', () =>
    PODS.every((pod) => pod === victim || deaths.has(`${pod} ${ipOf(victim)}:7946`)),
  )
  await step("the members' own pages show the stale instance", async () => {
    for (const accept of ['text/html', 'application/json']) {
      for (const page of ['ring', 'memberlist']) {
        const response = await fetch(`http://${ipOf('ingester-0')}:3100/${page}`, {
          headers: { accept },
        })
        writeFileSync(join(folder, page), await response.text())
      }
      const { members, findings } = await explain(join(folder, 'ring'), join(folder, 'memberlist'))
      assert.equal(members, 4)
      assert.partialDeepStrictEqual(findings, [{ cause: 'stale-member' }])
      assert.match(`${findings[0]?.member}`, /^ingester-2/)
    }
  })
  await startMember(program, victim)
  setStatus(victim, { restartCount: 1, lastState: { terminated: ended } })
  await step('an OOM kill is found, also in the saved collection and from -o wide', async () => {
    const saved = join(folder, 'saved')
    const result = await explain(...selected, '--save', saved)
    assert.equal(result.members, 4)
    assert.deepEqual(
      result.findings.map(({ cause, isCertain }) => [cause, isCertain]),
      [['down', true]],
    )
    assert.match(`${result.findings[0]?.text}`, /^ingester-2.*out of memory/)
    assert.ok(result.coverage.sources.some(({ source }) => source.endsWith('app.previous.log')))
    assert.deepEqual((await explain(saved)).findings, result.findings)
    assert.ok(!readFileSync(join(saved, 'pods.json'), 'utf8').includes(SECRET))
    writeFileSync(join(folder, 'wide'), kubectl(['get', 'pods', '-o', 'wide']))
    const wide = await explain(join(folder, 'wide'), ...PODS.map((pod) => join(saved, pod)))
    assert.ok(wide.findings[0]?.aliases.includes(ipOf(victim)))
  })
  await step('a cluster-info dump gives the same cause', async () => {
    // Asynchronous, because this process serves the logs.
    const dump = await runCommand('kubectl', ['cluster-info', 'dump', '--namespaces', 'loki'])
    writeFileSync(join(folder, 'dump'), dump.stdout)
    assert.partialDeepStrictEqual((await explain(join(folder, 'dump'))).findings, [
      { cause: 'down' },
    ])
  })
}

async function step(name: string, work: () => Promise<void>): Promise<void> {
  try {
    await work()
    console.log(`passed  kubernetes: ${name}`)
  } catch (error) {
    console.log(`failed  kubernetes: ${name}: ${messageOf(error)}`)
    process.exitCode = 1
  }
}

async function explain(...args: string[]): Promise<ExplainResult> {
  const { code, stdout, stderr } = await cli(['explain', ...args, '--json'])
  assert.equal(code, 0, stdout + stderr)
  assert.ok(!stdout.includes(SECRET))
  return JSON.parse(stdout)
}

async function until(what: string, isDone: () => boolean, pollMs = 100): Promise<void> {
  const endMs = performance.now() + WAIT_MS_MAX
  while (!isDone()) {
    assert.ok(performance.now() < endMs, `timed out waiting for ${what}`)
    await sleep(pollMs)
  }
}

function kubectl(args: string[], input?: object): string {
  return execFileSync('kubectl', args, { input: JSON.stringify(input ?? ''), encoding: 'utf8' })
}

async function startControlPlane(folder: string): Promise<void> {
  const file = (name: string, content: string): string => {
    writeFileSync(join(folder, name), content)
    return join(folder, name)
  }
  const { privateKey } = generateKeyPairSync('ec', { namedCurve: 'P-256' })
  const key = file('account.key', `${privateKey.export({ type: 'sec1', format: 'pem' })}`)
  const users = ['admin', 'lister', 'nobody'].map((name) => ({
    name,
    user: { token: randomUUID() },
  }))
  const tokens = users.map(
    ({ name, user }) =>
      `${user.token},${name},${name},${name === 'admin' ? 'system:masters' : 'others'}`,
  )
  const cluster = { server: `https://${NODE_IP}:6443`, 'insecure-skip-tls-verify': true }
  process.env['KUBECACHEDIR'] = join(folder, 'cache')
  process.env['KUBECONFIG'] = file(
    'kubeconfig',
    JSON.stringify({
      apiVersion: 'v1',
      kind: 'Config',
      users,
      clusters: [{ name: 'smoke', cluster }],
      contexts: users.map(({ name }) => ({
        name,
        context: { cluster: 'smoke', user: name, namespace: 'loki' },
      })),
      'current-context': 'admin',
    }),
  )
  children.push(
    spawn('etcd', [`--data-dir=${folder}/etcd`, '--unsafe-no-fsync'], { stdio: 'ignore' }),
    spawn(
      'kube-apiserver',
      [
        '--etcd-servers=http://127.0.0.1:2379',
        `--cert-dir=${folder}`,
        `--advertise-address=${NODE_IP}`,
        '--service-cluster-ip-range=10.96.0.0/24',
        '--service-account-issuer=smoke',
        `--service-account-key-file=${key}`,
        `--service-account-signing-key-file=${key}`,
        `--token-auth-file=${file('tokens.csv', tokens.join('\n'))}`,
        '--authorization-mode=RBAC',
        '--disable-admission-plugins=ServiceAccount',
        '--kubelet-preferred-address-types=InternalIP',
      ],
      { stdio: 'ignore' },
    ),
  )
  await until(
    'the API server',
    () => spawnSync('kubectl', ['get', '--raw=/readyz']).status === 0,
    1000,
  )
}

function createPods(): void {
  const object = (kind: string, metadata: object, rest = {}): object => ({
    apiVersion: 'v1',
    kind,
    metadata,
    ...rest,
  })
  const containers = [{ name: 'app', image: 'loki', env: [{ name: 'S3_KEY', value: SECRET }] }]
  const items = [
    object('Namespace', { name: 'loki' }),
    object(
      'Node',
      { name: 'worker' },
      { status: { addresses: [{ type: 'InternalIP', address: NODE_IP }] } },
    ),
    ...PODS.map((name) =>
      object(
        'Pod',
        { name, labels: { app: 'loki' } },
        { spec: { nodeName: 'worker', containers } },
      ),
    ),
  ]
  kubectl(['apply', '-f', '-'], object('List', {}, { items }))
  kubectl(['create', 'role', 'list', '--verb=get,list', '--resource=pods'])
  kubectl(['create', 'rolebinding', 'list', '--role=list', '--user=lister'])
  for (const pod of PODS) setStatus(pod, { restartCount: 0 })
}

function setStatus(pod: string, details: object): void {
  const container = { name: 'app', image: 'loki', imageID: '', ready: true, state: { running: {} } }
  const status = {
    phase: 'Running',
    podIP: ipOf(pod),
    containerStatuses: [{ ...container, ...details }],
  }
  kubectl([
    'patch',
    'pod',
    pod,
    '--subresource=status',
    '--type=merge',
    '-p',
    JSON.stringify({ status }),
  ])
}

async function startMember(program: string, pod: string): Promise<ChildProcess> {
  const ip = ipOf(pod)
  const child = spawn(
    program,
    [
      `-memberlist.nodename=${pod}`,
      `-memberlist.bind-addr=${ip}`,
      `-memberlist.advertise-addr=${ip}`,
      `-memberlist.join=${ipOf('ingester-0')}:7946`,
      `-http=${ip}:3100`,
      '-ring.heartbeat-period=1s',
      '-ring.heartbeat-timeout=15s',
    ],
    { stdio: 'pipe' },
  )
  const lines: string[] = []
  children.push(child)
  logs.set(pod, [...(logs.get(pod) ?? []), lines])
  createInterface(child.stderr).on('line', (line) =>
    lines.push(`${new Date().toISOString()} ${line}\n`),
  )
  createInterface(child.stdout).on('line', (line) => {
    const { event, state, peer } = JSON.parse(line)
    if (event === 'member' && state === 'dead') deaths.add(`${pod} ${peer}`)
  })
  await until(`${pod} to join`, () => lines.some((line) => line.includes('cluster succeeded')))
  return child
}

/** The kubelet's `/containerLogs/NAMESPACE/POD/CONTAINER`. */
function serveLogs(folder: string): AsyncDisposable {
  const [key, cert] = ['key', 'crt'].map((end) => readFileSync(join(folder, `apiserver.${end}`)))
  const server = createServer({ key, cert }, (request, response) => {
    const { pathname, searchParams } = new URL(`${request.url}`, 'https://kubelet')
    const lines =
      logs.get(`${pathname.split('/')[3]}`)?.at(searchParams.has('previous') ? -2 : -1) ?? []
    const shown = searchParams.has('timestamps')
      ? lines
      : lines.map((line) => line.replace(/^\S+ /, ''))
    response.end(shown.join(''))
  })
  return server.listen(10250, NODE_IP)
}
