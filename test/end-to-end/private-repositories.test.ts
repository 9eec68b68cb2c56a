/** The base of a private repository is checked out wherever actions/checkout keeps its token, and the token is not stored. */
import assert from 'node:assert/strict'
import { execFile } from 'node:child_process'
import { once } from 'node:events'
import { lstatSync } from 'node:fs'
import { createServer } from 'node:http'
import { resolve } from 'node:path'
import { test } from 'node:test'
import { checkOut } from '../../harness/building/checkout/check-out.ts'
import { resolveRevision } from '../../harness/building/checkout/revision.ts'
import { runCommand } from '../../harness/machine/command.ts'
import { gitSandbox } from '../support/git-sandbox.ts'

const TOKEN = 'made-up-token'
const BASIC = btoa(`x-access-token:${TOKEN}`)

/** Serves the repositories in `root` on loopback. Like GitHub, it wants the token, and only once. */
async function privateHost(root: string) {
  const server = createServer((request, response) => {
    if (`${request.headersDistinct['authorization']}` !== `Basic ${BASIC}`)
      return void response.writeHead(401, { 'WWW-Authenticate': 'Basic realm="git"' }).end()
    const [path, query = ''] = (request.url ?? '').split('?')
    const env = {
      PATH: process.env['PATH'],
      GIT_PROJECT_ROOT: root,
      GIT_HTTP_EXPORT_ALL: '1',
      GIT_PROTOCOL: `${request.headers['git-protocol'] ?? ''}`,
      PATH_INFO: path,
      QUERY_STRING: query,
      REQUEST_METHOD: request.method,
      CONTENT_TYPE: request.headers['content-type'],
      HTTP_CONTENT_ENCODING: request.headers['content-encoding'],
    }
    const backend = execFile('git', ['http-backend'], { env, encoding: 'buffer' }, (_, output) => {
      const end = output.indexOf('\r\n\r\n')
      const headers = `${output.subarray(0, end)}`.split('\r\n').flatMap((line) => line.split(': '))
      response.writeHead(200, headers).end(output.subarray(end + 4))
    })
    request.pipe(backend.stdin.on('error', () => {}))
  })
  await once(server.listen(0, '127.0.0.1'), 'listening')
  const url = `http://127.0.0.1:${server.address().port}`
  return { url, [Symbol.asyncDispose]: () => server[Symbol.asyncDispose]() }
}

const SERVED =
  'git config uploadpack.allowFilter true; git config uploadpack.allowAnySHA1InWant true'
const APP = `repo app; ${SERVED}; version 1; version 2`
const WITH_LIBRARY = `repo lib; ${SERVED}; version 1; repo app; submodule add ../lib; version a
  cd ../lib; version 2; cd ../app; git -C lib pull -q`
const clone = (flags: string) =>
  `git -c protocol.file.allow=always clone -q --depth=1 ${flags} "file://$TOP/app" "$TOP/user"`
const RECURSIVE = '--recurse-submodules --shallow-submodules'

const CLONES = {
  'a blobless clone': [`${APP}; ${clone('--filter=blob:none')}`, 'version'],
  'a treeless clone': [`${APP}; ${clone('--filter=tree:0')}`, 'version'],
  'a submodule at another commit': [
    `${WITH_LIBRARY}; version b; ${clone(RECURSIVE)}`,
    'lib/version',
  ],
  'a submodule at another commit and path': [
    `${WITH_LIBRARY}; git mv lib moved; version b; ${clone(RECURSIVE)}`,
    'lib/version',
  ],
}

/** Where the token is kept. `$config` is the configuration of one repository, whose git directory is `$dir`. */
const TOKEN_PLACES = {
  'the configuration': 'git config --file "$config" "$key" "$header"',
  'a conditional include': `git config --file "$TOP/token" "$key" "$header"
    git config --file "$TOP/outer" include.path "$TOP/token"; git config --file "$TOP/outer" a.b c
    git config --file "$config" "includeIf.gitdir:$dir.path" "$TOP/outer"`,
  'the URL': `git config --file "$config" remote.origin.url "http://x-access-token:${TOKEN}@\${url#http://}/$name"`,
  'the fetching step': ':',
}

async function checkOutBase(setUp: string, keepToken: string, file: string, token = '') {
  await using box = await gitSandbox()
  await using host = await privateHost(box.path)
  box.sh(`${setUp}; url=${host.url}; key="http.$url/.extraheader"; header='Authorization: Basic ${BASIC}'
    for name in app lib; do
      dir=$(realpath "$TOP/user/.git"); [ $name = app ] || dir=$dir/modules/lib; config=$dir/config
      [ -e "$config" ] || continue
      git config --file "$config" remote.origin.url "$url/$name"; ${keepToken}
    done`)
  const environment = {
    SWIMBENCH_COMPARE: '--all',
    SWIMBENCH_TOKEN: token,
    GITHUB_SERVER_URL: host.url,
    GITHUB_EVENT_PATH: '',
  }
  if (token === '') {
    const { stderr } = await runCommand('git', [
      '-C',
      box.at('user'),
      'fetch',
      '-q',
      '--depth=2',
      '--no-recurse-submodules',
    ])
    assert.equal(stderr, '')
  } else {
    const step = [resolve('packaging/action-commits.ts')]
    const { exit, stderr } = await runCommand(process.execPath, step, {
      cwd: box.at('user'),
      environment,
    })
    assert.equal(exit.code, 0, stderr)
    assert.equal(box.sh(`grep -rlE '${TOKEN}|${BASIC}' user || :`), '')
  }
  const before = box.digests('user')
  const { checkout } = await resolveRevision(box.at('user'), 'HEAD~1')
  assert.deepEqual(await checkOut(box.at('user'), checkout, box.at('cache/tree')), [])
  assert.equal(box.read('cache/tree', file), '1')
  assert.deepEqual(box.digests('user'), before)
  assert.equal(box.sh(`grep -rlE '${TOKEN}|${BASIC}' cache || :`), '')
}

for (const [place, keepToken] of Object.entries(TOKEN_PLACES)) {
  const token = place === 'the fetching step' ? TOKEN : ''
  for (const [kind, [setUp, file]] of Object.entries(CLONES))
    test(`${kind}, with the token in ${place}`, () => checkOutBase(setUp, keepToken, file, token))
  if (token !== '') continue
  test(`a removed submodule, with the token in ${place}`, () =>
    checkOutBase(
      `${WITH_LIBRARY}; git rm -qf lib; version b; ${clone('')}`,
      keepToken,
      'lib/version',
    ))
}

test("a filter finds git-crypt's key, which is not copied and cannot be deleted from the checkout", async () => {
  await using box = await gitSandbox()
  box.sh(`repo user; echo 'version filter=git-crypt' > .gitattributes; version 1
    mkdir -p .git/git-crypt/keys; printf key > .git/git-crypt/keys/default
    git config filter.git-crypt.smudge 'cat "$(git rev-parse --git-dir)/git-crypt/keys/default" -'
    git config filter.git-crypt.required true`)
  await checkOut(box.at('user'), box.sh('git rev-parse HEAD', 'user'), box.at('tree'))
  assert.equal(box.read('tree/version'), 'key1')
  assert.ok(lstatSync(box.at('tree.git/git-crypt/keys/default')).isSymbolicLink())
  box.sh('rm -r tree.git/git-crypt/keys/*')
  assert.equal(box.read('user/.git/git-crypt/keys/default'), 'key')
})

test('a hook in the configuration runs neither for a checkout nor in a build', async () => {
  await using box = await gitSandbox()
  box.sh(`repo user; version 1; printf 2 > version
    git config hook.mine.command "touch '$TOP/ran'; :"
    for event in post-index-change reference-transaction; do git config --add hook.mine.event $event; done`)
  const { checkout } = await resolveRevision(box.at('user'), undefined)
  await checkOut(box.at('user'), checkout, box.at('tree'))
  // Older versions of git have no such hooks, so the setting is checked too.
  assert.equal(box.sh('git tag built; git config hook.mine.enabled', 'tree'), 'false')
  assert.equal(lstatSync(box.at('ran'), { throwIfNoEntry: false }), undefined)
})
