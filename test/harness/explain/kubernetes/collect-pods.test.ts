import assert from 'node:assert/strict'
import { mkdir, readdir, readFile, writeFile } from 'node:fs/promises'
import { join } from 'node:path'
import { type TestContext, test } from 'node:test'
import { collectPods } from '../../../../harness/explain/kubernetes/collect-pods.ts'
import { explain } from '../../../../harness/library/explain.ts'
import { cli } from '../../../support/cli.ts'
import { POD_SECRET, podObject } from '../../../support/pasted-lists.ts'
import { temporaryFolder } from '../../../support/temporary-folder.ts'

/** Prints the file that is named after the request, as an error if it ends in `.error`. */
const KUBECTL = `#!/bin/sh
here=\${0%/*}
echo "$*" >>"$here/calls"
case "$*" in *--previous) answer=$2.previous ;; *--limit-bytes*) answer=$2.oldest ;; *=mesh*) answer=mesh ;; *) answer=$2 ;; esac
if [ -f "$here/$answer.hangs" ]; then cat "$here/$answer.hangs" >&2; exec sleep 100; fi
if [ -f "$here/$answer.error" ]; then cat "$here/$answer.error" >&2; exit 1; fi
cat "$here/$answer"
`
const logOf = (pod: string, ...messages: string[]): string =>
  messages
    .map((message, at) => `[pod/${pod}/app] 2026-03-09T10:00:0${at}.1Z [INFO] serf: ${message}\n`)
    .join('')
const PODS = [
  podObject('kv-0', '192.0.2.10'),
  podObject('kv-1', '192.0.2.11', { reason: 'OOMKilled', finishedAt: '2026-03-09T10:00:01Z' }),
]
const ANSWERS = {
  pods: JSON.stringify({ items: PODS }),
  'kv-0': logOf('kv-0', 'EventMemberJoin: kv-1 192.0.2.11'),
  'kv-1': logOf('kv-1', 'EventMemberJoin: kv-0 192.0.2.10'),
  'kv-1.previous': logOf('kv-1', 'EventMemberJoin: kv-0 192.0.2.10'),
}

async function standIn(t: TestContext, answers: Record<string, string>): Promise<string> {
  const folder = await temporaryFolder()
  const path = process.env['PATH']
  t.after(() => {
    process.env['PATH'] = path
    return folder[Symbol.asyncDispose]()
  })
  await writeFile(join(folder.path, 'kubectl'), KUBECTL, { mode: 0o755 })
  for (const [name, text] of Object.entries(answers)) await writeFile(join(folder.path, name), text)
  process.env['PATH'] = `${folder.path}:${path}`
  return folder.path
}

test('pods and their logs are collected read-only, and the saved copy gives the same findings', async (t) => {
  const folder = await standIn(t, ANSWERS)
  const save = join(folder, 'saved')
  const { code, stdout, stderr } = await cli([
    'explain',
    '-n',
    'infra',
    '-l',
    'app=kv',
    '--since',
    '30m',
    '--context',
    'prod',
    '--save',
    save,
    '--json',
  ])
  assert.equal(code, 0, stderr)
  const { findings } = JSON.parse(stdout)
  assert.partialDeepStrictEqual(findings, [{ member: 'kv-1', cause: 'down', isCertain: true }])
  const logs =
    '--namespace=infra --container=app --context=prod --prefix --timestamps --since=1800s --tail=200000'
  assert.deepEqual((await readFile(join(folder, 'calls'), 'utf8')).trim().split('\n').sort(), [
    'get pods --output=json --namespace=infra --selector=app=kv --context=prod',
    `logs kv-0 ${logs}`,
    `logs kv-1 ${logs}`,
    `logs kv-1 ${logs} --previous`,
  ])
  assert.deepEqual((await readdir(join(save, 'kv-1'))).sort(), ['app.log', 'app.previous.log'])
  assert.ok(!(stdout + (await readFile(join(save, 'pods.json'), 'utf8'))).includes(POD_SECRET))
  assert.deepEqual((await explain({ inputs: save })).findings, findings)
})

test('a denied log and a vanished pod are named, and prevent "healthy" also in the saved copy', async (t) => {
  const folder = await standIn(t, {
    ...ANSWERS,
    pods: JSON.stringify({ items: [0, 1, 2, 3].map((n) => podObject(`kv-${n}`, `192.0.2.1${n}`)) }),
    'kv-2.error': 'Error from server (Forbidden): pods "kv-2" is forbidden',
    'kv-3.error': 'Error from server (NotFound): pods "kv-3" not found',
  })
  const save = join(folder, 'saved')
  for (const options of [{ namespace: 'infra', save }, { inputs: save }]) {
    const { status, coverage } = await explain(options)
    assert.equal(status, 'inconclusive')
    assert.deepEqual(
      coverage.sources.flatMap(({ warnings }) =>
        warnings.map(({ message }) => /kv-\d.*(denied|deleted)/.exec(message)?.[1]),
      ),
      ['denied', 'deleted'],
    )
  }
})

test('a log that is unreadable, cut, rotated or absent prevents "healthy", and a quiet one does not', async (t) => {
  const minutesAgo = (minutes: number): string =>
    new Date(Date.now() - minutes * 60_000).toISOString()
  const line = (minutes: number): string =>
    `[pod/kv-1/app] ${minutesAgo(minutes)} [INFO] agent: Synced\n`
  const running = JSON.stringify({
    items: [0, 1].map((n) => podObject(`kv-${n}`, `192.0.2.1${n}`)),
  })
  const pods = running.replaceAll('"running":{}', `"running":{"startedAt":"${minutesAgo(600)}"}`)
  const first = logOf(
    'kv-0',
    'EventMemberJoin: kv-0 192.0.2.10',
    'EventMemberJoin: kv-1 192.0.2.11',
  )
  const folder = await standIn(t, { 'kv-0': first })
  for (const [expected, log, oldest, list = pods] of [
    ['healthy', line(5), line(600)],
    ['healthy', '', line(600)],
    ['rotated', line(5), line(5)],
    ['empty', '', ''],
    ['kubelet', '[pod/kv-1/app] unable to retrieve container logs for containerd://0a1b', ''],
    ['only its last', '\n'.repeat(200_000), ''],
    ['not scheduled', '', '', running.replaceAll('"worker-1"', 'null')],
  ] as const) {
    for (const [name, text] of Object.entries({ pods: list, 'kv-1': log, 'kv-1.oldest': oldest }))
      await writeFile(join(folder, name), text)
    const { status, reasons } = await explain({ namespace: 'infra' })
    assert.match(reasons[0]?.message ?? status, new RegExp(expected))
  }
})

test('the log of a native sidecar is collected, and that of a finished init container is not', async (t) => {
  const initContainers = JSON.stringify([
    { name: 'mesh', restartPolicy: 'Always' },
    { name: 'setup' },
  ])
  const pods = ANSWERS.pods.replace('"containers":', `"initContainers":${initContainers},$&`)
  await standIn(t, { ...ANSWERS, pods, mesh: ANSWERS['kv-0'] })
  const { coverage } = await explain({ namespace: 'infra' })
  assert.deepEqual(
    coverage.sources.map(({ source }) => source).filter((source) => source.startsWith('kv-0')),
    ['kv-0/app.log', 'kv-0/mesh.log'],
  )
})

test('the prompt of a login is shown while kubectl waits', async (t) => {
  await standIn(t, { 'pods.hangs': 'To sign in, enter the code AB12CD34\n' })
  const controller = new AbortController()
  const onPrompt = (text: string): void => controller.abort(text)
  await assert.rejects(collectPods({ namespace: 'infra' }, { signal: controller.signal, onPrompt }))
  assert.match(controller.signal.reason, /AB12CD34/)
})

test('each failure to list pods has its own message', async (t) => {
  const folder = await standIn(t, { pods: '{"items":[]}' })
  await assert.rejects(explain({ selector: 'a=b' }), { exitCode: 2, message: /^no pods .* a=b/ })
  await writeFile(join(folder, 'pods'), JSON.stringify({ items: [podObject('../x', '192.0.2.1')] }))
  await assert.rejects(explain({ selector: 'a=b' }), { message: /not a list of pods/ })
  await writeFile(join(folder, 'pods.error'), `pods is forbidden: token=${POD_SECRET}`)
  await assert.rejects(explain({ selector: 'a=b' }), {
    message: /token=\[redacted\]$/,
    suggestion: /rights/,
  })
  const login = 'The session has expired.\nE0309 10:00:00.1 7 memcache.go:1] retrying\n'
  await writeFile(
    join(folder, 'pods.error'),
    `${login.repeat(9)}getting credentials: exit code 255`,
  )
  await assert.rejects(explain({ selector: 'a=b' }), {
    message: /pods: The session has expired. getting credentials/,
  })
  process.env['PATH'] = join(folder, 'nothing')
  await assert.rejects(explain({ selector: 'a=b' }), { message: 'kubectl is not installed' })
})

test('bad options are refused before kubectl runs', async (t) => {
  const folder = await standIn(t, ANSWERS)
  await mkdir(join(folder, 'used/x'), { recursive: true })
  for (const options of [
    { namespace: '' },
    { since: '1h' },
    { namespace: 'a', since: 0 },
    { namespace: 'a', save: join(folder, 'used') },
  ])
    await assert.rejects(explain(options), { exitCode: 2 })
  assert.ok(!(await readdir(folder)).includes('calls'))
})

test('a collection can be cancelled while kubectl hangs', async (t) => {
  await standIn(t, { ...ANSWERS, 'kv-0.hangs': '' })
  const controller = new AbortController()
  const onProgress = ({ bytes }) => void (bytes > 0 && controller.abort())
  await assert.rejects(explain({ namespace: 'infra', signal: controller.signal, onProgress }), {
    name: 'AbortError',
  })
})
