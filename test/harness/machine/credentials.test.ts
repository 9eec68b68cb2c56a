import assert from 'node:assert/strict'
import { createHash } from 'node:crypto'
import { mkdir, mkdtempDisposable } from 'node:fs/promises'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { test } from 'node:test'
import {
  maskCommand,
  maskedJson,
  maskIdentity,
  maskLog,
  maskOutput,
  maskSecrets,
  rememberEnvironment,
  rememberName,
  rememberSecrets,
  rememberSettings,
} from '../../../harness/machine/credentials.ts'
import { UserError } from '../../../harness/machine/errors.ts'

test('credentials in a command line are masked, and the rest is kept', () => {
  for (const [command, masked] of [
    ['./a --otlp https://u:p@s/s@c/v1?key=k -v', './a --otlp https://***@c/v1?*** -v'],
    ['env OTEL_EXPORTER_OTLP_HEADERS="a=b c" ./a', 'env OTEL_EXPORTER_OTLP_HEADERS=*** ./a'],
    ['./a --header Authorization: Bearer k -v', './a --header *** -v'],
    ['./a --headers=authorization=Basic k -v', './a --headers=*** -v'],
    ['consul agent -encrypt k= -token=k', 'consul agent -encrypt *** -token=***'],
    ['./a --key k --secret-key=k --gossipKey k', './a --key *** --secret-key=*** --gossipKey ***'],
    ['env GOSSIP_KEY=k ./a --auth_token {name}k', 'env GOSSIP_KEY=*** ./a --auth_token ***'],
    ['./a -encrypt {key} --key="{key}"', './a -encrypt {key} --key="{key}"'],
  ] as const) {
    assert.equal(maskCommand(command), masked)
  }
  const harmless = './a --key-file k --no-encrypt --url http://c:1/x --bind {address}'
  assert.equal(maskCommand(harmless), harmless)
})

test('the secrets of a remembered command are masked wherever they are repeated', () => {
  const command = './a --auth Xk3hidden --token abc -u me:Yq4hidden --password 31415926 {address}'
  rememberSecrets(command)
  const masked = './a --auth *** --token *** -u me:*** --password *** {address}'
  assert.equal(maskCommand(`${command} 1.0`), `${masked} 1.0`)
  assert.equal(maskSecrets(`cannot run ${command}`), `cannot run ${masked}`)
  const { message, suggestion } = new UserError('bad Xk3hidden', { suggestion: 'Yq4hidden, abc' })
  assert.deepEqual([message, suggestion], ['bad ***', '***, abc'])
  assert.equal(maskedJson({ text: '31415926', pi: 0.31415926 }), '{"text":"***","pi":0.31415926}')
})

test('a command without credentials is left as it is', () => {
  for (const command of [
    './monkey server --bind {address} --key {key} --key-file ./cluster.key',
    './member --sort-key=address --bind {address}',
    'python3 auth.py {address} {seeds}',
    'cargo build --release --features auth memberlist',
  ]) {
    rememberSecrets(command)
    assert.deepEqual([maskCommand(command), maskSecrets(command)], [command, command])
  }
})

test('a secret that is a plain word is masked after its option and in foreign output, but not in results', () => {
  rememberSecrets('./member --secret marmalade')
  assert.equal(maskedJson({ verdict: 'marmalade' }), '{"verdict":"marmalade"}')
  assert.equal(maskSecrets("other --secret 'marmalade'"), "other --secret '***'")
  assert.equal(maskOutput('the key is marmalade'), 'the key is ***')
})

test('inherited secrets are masked where nothing announces them', () => {
  rememberEnvironment({
    CONSUL_HTTP_TOKEN: '5d1c07aa-93be-4c11-8f02-77e0c3b9a641',
    DB_PASSWORD: 'amber-walrus-pencil',
    DATABASE_URL: 'postgres://app:Tr0ub%40dor77@db.example/ring',
    OTEL_EXPORTER_OTLP_HEADERS: 'authorization=Bearer%20Hd7madeUp31',
    JAVA_OPTS: '-Xmx1g -Dstore.password=Jv5madeUp42',
    UNNAMED: 'x9KdQ2mZr7TbW4pLs8Ve',
  })
  const text =
    '5d1c07aa-93be-4c11-8f02-77e0c3b9a641 app/amber-walrus-pencil Tr0ub@dor77 Hd7madeUp31 Jv5madeUp42 x9KdQ2mZr7TbW4pLs8Ve'
  for (const mask of [maskLog, maskOutput, maskSecrets, maskCommand])
    assert.equal(mask(text), '*** app/*** *** *** *** ***')
})

test('short, common and harmless values of variables change no output', () => {
  const environment = {
    A_TOKEN: '1',
    USE_AUTH: 'disabled',
    B_PASSWORD: 'memberlist',
    MAX_TOKENS: '100000',
    AUTH_SERVER: '10.77.0.1:9000',
    PWD: '/srv/team/my+mesh',
    SSH_AUTH_SOCK: '/tmp/ssh-XXaB3dQ9/agent.7',
    DESKTOP_SESSION: 'ubuntu',
    GIT_AUTHOR_NAME: 'Some Developer',
    GITHUB_SHA: 'c0ffee12'.repeat(5),
    GITHUB_HEAD_REF: 'FixProbeTimeout2024',
    CACHE_KEY: 'linux-node-24',
  }
  rememberEnvironment(environment)
  for (const value of Object.values(environment)) assert.equal(maskLog(value), value)
})

test('an inherited word is masked in logs, but not in results', () => {
  rememberEnvironment({ C_PASSWORD: 'quince' })
  assert.deepEqual([maskLog('app/quince'), maskedJson(['quince'])], ['app/***', '["quince"]'])
})

test('a placeholder survives a secret of the same name', () => {
  const command = './member --key=gateway9 --password=rhubarb {rhubarb}'
  rememberSecrets(command)
  assert.equal(maskCommand(command), './member --key=*** --password=*** {rhubarb}')
})

test('a commit stays in a stored plan although a variable calls it a key', () => {
  const commit = 'facade98'.repeat(5)
  rememberEnvironment({ BUILD_KEY: commit, GITHUB_SHA: commit })
  assert.equal(maskCommand(commit), commit)
})

test('an inherited secret is masked however a program escapes, encodes or shortens it', () => {
  const key = Buffer.from('a54a89ad5c95463e63b2260490cfed15061f5b2248bf8b37', 'hex')
  const hex = [...key].map((byte) => byte.toString(16).padStart(2, '0'))
  rememberEnvironment({
    STORE_PASSWORD: String.raw`p'a"s\w &9/`,
    LOCAL_PASSWORD: 'pässw0rt',
    RING_KEY: key.toString('base64'),
    RING_TOKENS: 'Zq81LmPaXw7Rt5Yc2Nb4;first-spare-value',
  })
  for (const printed of [
    String.raw`p\'a"s\\w &9/`,
    String.raw`p'a"s\\w &9/`,
    String.raw`p'\''a"s\w &9/`,
    String.raw`p'a\\\"s\\\\w &9/`,
    String.raw`p&#39;a&quot;s\w &amp;9/`,
    'p%27a%22s%5Cw+%269%2F',
    "p'a%22s%5Cw%20&9/",
    'p\\u00e4ssw0rt',
    key.toString('base64url'),
    hex.join(':').toUpperCase(),
    `0x${hex.join(', 0x')}`,
    `\\x${hex.join('\\x')}`,
    'Zq81LmPaXw7Rt5Yc',
    'first-spare-value',
  ])
    assert.equal(maskLog(`refused ${printed} by a peer`), 'refused *** by a peer')
})

const NO_SETTINGS = { args: [], environment: {}, files: [], ownNames: [] }
const keyOf = (seed: string, size = 32) =>
  createHash('sha256').update(seed).digest().subarray(0, size)

function printedForms(key: Buffer): string[] {
  const hex = key.toString('hex')
  const pairs = hex.match(/../g) ?? []
  const base64 = key.toString('base64').replaceAll('=', '')
  return [
    hex,
    hex.toUpperCase(),
    base64,
    encodeURIComponent(base64),
    key.toString('base64url'),
    pairs.join(' '),
    pairs.join('-').toUpperCase(),
    [...key].map((byte) => byte.toString(16)).join(', '),
    [...key].join(' '),
    [...new Int8Array(key)].join(', '),
  ]
}

test('a gossip key is masked in every form, however and under whatever name a member gets it', () => {
  const places = {
    variable: (text: string) => ({ environment: { RING: text } }),
    option: (text: string) => ({ args: [`--ring=${text}`] }),
    script: (text: string) => ({ args: ['-c', `exec ./member ${text} "$@"`] }),
    file: (text: string) => ({ files: [`{"ring": ["${text}"]}`] }),
  }
  for (const [place, settingsWith] of Object.entries(places))
    for (const size of [16, 24, 32])
      for (const form of ['hex', 'base64', 'base64url'] as const) {
        const key = keyOf(`${place} ${size} ${form}`, size)
        rememberSettings({ ...NO_SETTINGS, ...settingsWith(key.toString(form)) })
        for (const printed of printedForms(key))
          assert.equal(
            maskLog(`opened with ${printed} today`),
            'opened with *** today',
            `${place} ${form} ${printed}`,
          )
      }
})

test('a class to run and a module to log are no keys, although they have the length of one', () => {
  const args = ['java', '-cp', 'out', 'GossipNodeServer']
  rememberSettings({ ...NO_SETTINGS, args, environment: { RUST_LOG: 'memberlist_agent' } })
  const line = 'at GossipNodeServer.handle, in memberlist_agent::probe'
  assert.equal(maskLog(line), line)
})

test('a key that is text is masked as text and encoded, whichever of the two was given', () => {
  const [plain, encoded] = ['sixteen byte key', 'made-up-gossip-key-of-32-bytes!!'].map((text) =>
    Buffer.from(text),
  )
  rememberSettings({ ...NO_SETTINGS, environment: { A: `${plain}`, B: encoded.toString('hex') } })
  for (const printed of [plain, encoded].flatMap((key) => [`${key}`, ...printedForms(key)]))
    assert.equal(maskLog(`opened with ${printed} today`), 'opened with *** today')
})

test("a key is masked as Python's bytes", () => {
  rememberSettings({ ...NO_SETTINGS, args: ['a54a89ad5c95460a63b2260490cfed15'] })
  assert.equal(maskLog(String.raw`b'\xa5J\x89\xad\\\x95F\nc\xb2&\x04\x90\xcf\xed\x15'`), "b'***'")
})

test('settings that only have the length of a key stay in the logs', () => {
  const args = [
    'org.example.Main',
    'my_gossip_server',
    '-retry-join=mesh',
    'target/release/my-member-program',
    '192.168.10.1:900',
    'ProbeTimeoutMultiplier',
  ]
  const environment = {
    RUST_LOG: 'memberlist=debug',
    NAME: 'swimbench-node-1',
    DIR: '/var/lib/gossip1',
  }
  rememberSettings({
    args,
    environment,
    files: ['leave_on_signals = true'],
    ownNames: [environment.NAME],
  })
  for (const text of [...args, ...Object.values(environment), 'leave_on_signals'])
    assert.equal(maskLog(text), text)
})

test('a name in the environment is no key, although it has the length of one', () => {
  const environment = {
    SERVICE: 'gossip-directory',
    COMPONENT: 'ledger_directory',
    TEAM: 'LedgerDirectory2',
    APP_TITLE: 'Gossip Directory',
    CLUSTER: 'prod-gossip-ring',
    AWS_REGION: 'ap-southeast-12b',
    HOSTNAME: 'gossipdirectorya',
    OTEL_SERVICE_NAME: 'membership-directory-for-staging',
  }
  rememberSettings({ ...NO_SETTINGS, environment })
  for (const value of Object.values(environment)) {
    assert.ok([16, 24, 32].includes(value.length), value)
    assert.equal(maskLog(`starting ${value} now`), `starting ${value} now`)
  }
})

test('a key of words stays masked, and so does a generated one in a variable for names', () => {
  const environment = {
    GOSSIP_KEY: 'velvet-plinthers',
    ENCRYPTION: 'change_me_please',
    GOSSIP_AES: 'my_shared_gossip',
    AES: 'hunter2-hunter22',
    GOSSIP_CIPHER: 'CorrectHorseBatteryStapl',
    A: 'otter-mango-wolf',
    B: 'my-gossip-secret',
    C: 'YELLOW SUBMARINE',
    D: 'qwertyuiopasdfgh',
    SERVICE: 'q7Zk2LmXw9Rt4VbN',
    CLUSTER: 'qZk-LmXwRt_VbNpQ',
    NAME: keyOf('a variable for names', 16).toString('hex'),
  }
  rememberSettings({ ...NO_SETTINGS, environment })
  for (const value of Object.values(environment))
    assert.equal(maskLog(`opened with ${value} today`), 'opened with *** today', value)
})

test('a long text of words in the environment is read quickly, and is no key', () => {
  const text = `${'welcome to the ring '.repeat(50)}!`
  rememberSettings({ ...NO_SETTINGS, environment: { MOTD: text, TITLE: text } })
  assert.equal(maskLog(text), text)
})

test('a program may call itself by words that could be a key, but not by a named or generated key', () => {
  const environment = { A: 'acme-ring-daemon', RING_KEY: 'acme-ring-opener', B: 'w3Hd8PqLs5Yc1JfT' }
  rememberSettings({ ...NO_SETTINGS, environment })
  assert.deepEqual(Object.values(environment).map(maskIdentity), [environment.A, '***', '***'])
})

test('a hexadecimal key is left out of a stored command, and an id stays', () => {
  const [key, id] = [keyOf('command'), keyOf('id', 16)].map((one) => one.toString('hex'))
  const command = `./member --ring ${key} --cluster-id=${id} {address}`
  rememberSecrets(command)
  assert.equal(maskCommand(command), `./member --ring *** --cluster-id=${id} {address}`)
})

test('an inherited hexadecimal key is masked in logs, and a result keeps it as a digest', () => {
  const hex = keyOf('inherited').toString('hex')
  rememberEnvironment({ RING: hex })
  assert.deepEqual([maskLog(`got ${hex}`), maskSecrets(`got ${hex}`)], ['got ***', `got ${hex}`])
})

test('names and paths survive a variable that calls them a key, and other secrets do not', async () => {
  await using folder = await mkdtempDisposable(join(tmpdir(), 'names-'))
  const out = join(folder.path, 'my builds', 'MESH-NIGHTLY')
  await mkdir(out, { recursive: true })
  rememberEnvironment({
    bamboo_buildResultKey: 'MESH-MAIN-JOB1-42',
    bamboo_planKey: 'MESH-NIGHTLY',
    bamboo_token: 'Vq7madeUp2Lk9',
  })
  rememberName('ci-MESH-MAIN-JOB1-42')
  const kept = { id: 'ci-MESH-MAIN-JOB1-42', page: join(out, 'results/a/report.html') }
  assert.deepEqual(JSON.parse(maskedJson(kept)), kept)
  const secrets = ['MESH-MAIN-JOB1-42', 'MESH-NIGHTLY', join(folder.path, 'Vq7madeUp2Lk9')]
  assert.deepEqual(JSON.parse(maskedJson(secrets)), ['***', '***', join(folder.path, '***')])
  assert.equal(maskLog(kept.id), 'ci-***')
})

test('a variable that is declared public keeps its value, unless that is also given as a key', (t) => {
  process.env['SWIMBENCH_PUBLIC_VARIABLES'] = 'BUILD, TOPIC,COPY'
  t.after(() => delete process.env['SWIMBENCH_PUBLIC_VARIABLES'])
  const [BUILD, TOPIC] = ['7c1e04b9a35d4f68b20c9e7153fa6d84', 'membership-topics-stream']
  const key = 'e5b8027d61c94a3f8d07b6152c9ef430'
  const args = [`BUILD=${BUILD}`, './member']
  rememberEnvironment({ BUILD, TOPIC })
  rememberSecrets(`env ${args.join(' ')}`)
  rememberSettings({
    args,
    environment: { BUILD, TOPIC, MESH: key, COPY: key },
    files: [],
    ownNames: [],
  })
  assert.deepEqual([BUILD, TOPIC, key].map(maskLog), [BUILD, TOPIC, '***'])
})
