/** A user takes the command with sudo from the first output, pastes it, and then goes on without sudo. */
import assert from 'node:assert/strict'
import { execFileSync, spawn } from 'node:child_process'
import { once } from 'node:events'
import { existsSync, readdirSync, readFileSync, statSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { text } from 'node:stream/consumers'
import { test } from 'node:test'
import { setTimeout as sleep } from 'node:timers/promises'
import { C_COMPILER_MISSING } from '../support/c-compiler.ts'
import { ENTRY, TIMEOUT_MS } from '../support/cli.ts'
import { networkMissing } from '../support/network-missing.ts'
import { processesWith } from '../support/processes-with.ts'
import { temporaryFolder } from '../support/temporary-folder.ts'
import { ubuntuUser, ubuntuUserMissing } from '../support/ubuntu-user.ts'

const skip = ubuntuUserMissing() || C_COMPILER_MISSING || (await networkMissing())
const ROOT = join(import.meta.dirname, '../..')
const USER = 65534
const RUN = ['run', '--nodes', '2', '--warmup', '200ms', '--no-bare-rtt', '--no-spans', '--json']
const IDENTITY = 'echo $(id -u) $(grep CapEff /proc/self/status) $HOME'

/** The shell is root already, so this only replaces the environment as sudo does. */
const SUDO = `#!/bin/sh
exec env -i SUDO_UID=${USER} SUDO_GID=${USER} HOME=/root PATH=/usr/sbin:/usr/bin:/sbin:/bin "$@"`

/** `first` is a shell command that precedes the build and each member, and `ofMember` one that precedes only members. */
function projectIn(home, first, ofMember = 'true') {
  const user = ubuntuUser(home)
  const source = join(ROOT, 'test/fixtures/late-acks/member.c')
  execFileSync('cc', ['-pthread', '-o', join(user.project, 'member'), source])
  writeFileSync(join(home, 'stand-ins/sudo'), SUDO)
  const member = `${first}; ${ofMember}; mkdir -p data; touch data/$$; ${IDENTITY} >data/member; exec ./member "$@" none`
  writeFileSync(
    join(user.project, 'swimbench.adapter.ts'),
    `export default { name: 'mine', patterns: {}, build: '${first}; ${IDENTITY} >built',
      command: ({ address, seeds }) => ['sh', '-c', '${member}', '-', address, seeds[0] ?? address] }`,
  )
  execFileSync('chown', ['-R', `${USER}:${USER}`, home])
  const enter = 'mount --bind "$1" checkout && mount --bind "$2" bin/node && cd project'
  return {
    ...user,
    read: (name) => readFileSync(join(user.project, name), 'utf8').trim(),
    notUsers: () => execFileSync('find', [home, '!', '-uid', `${USER}`], { encoding: 'utf8' }),
    pasteSudo: (line) =>
      spawn(
        'unshare',
        ['-m', 'sh', '-c', `${enter} && exec ${line}`, '-', ROOT, process.execPath],
        {
          cwd: home,
          env: { HOME: home, PATH: `${home}/stand-ins:${home}/bin:/usr/sbin:/usr/bin:/sbin:/bin` },
          timeout: TIMEOUT_MS,
        },
      ),
  }
}

async function until(isMet) {
  const endMs = performance.now() + 120_000
  while (!isMet()) {
    assert.ok(performance.now() < endMs, `never: ${isMet}`)
    await sleep(50)
  }
}

test('the advised sudo command gives an RTT, runs nothing of the user as root, and leaves only their files', {
  skip,
}, async () => {
  await using home = await temporaryFolder()
  const user = projectIn(home.path, 'true')
  const blind = user.swimbench(...RUN, '-d', '2s')
  const [remedy] = blind.stderr.match(/sudo env .*/) ?? assert.fail(blind.stderr)
  execFileSync('rm', ['-r', 'built', 'data', 'results', 'traces'], { cwd: user.project })

  const child = user.pasteSudo(remedy)
  const [stdout, stderr] = await Promise.all([text(child.stdout), text(child.stderr)])
  assert.ok(JSON.parse(stdout).rtt?.count > 0, stderr)
  assert.doesNotMatch(stderr, /as root|sudo /)
  for (const name of ['built', 'data/member'])
    assert.equal(user.read(name), `${USER} CapEff: 0000000000000000 ${home.path}`)
  assert.equal(user.notUsers(), '')
  assert.equal(user.swimbench('report', 'latest').status, 0)
})

test('a build and a member get root on request, and their files are handed over even after a kill', {
  skip,
}, async (t) => {
  await using home = await temporaryFolder()
  const user = projectIn(home.path, '[ $(id -u) = 0 ] || ls /root || exit 1')
  const rootsOwn = join(user.project, 'roots-own')
  writeFileSync(rootsOwn, '')
  const swimbench = `${home.path}/bin/node ${ENTRY.replace(ROOT, `${home.path}/checkout`)}`
  const child = user.pasteSudo(
    `sudo env "HOME=$HOME" SWIMBENCH_AS_ROOT=1 ${swimbench} ${RUN.join(' ')} -d 20m`,
  )
  t.after(() => child.kill('SIGKILL'))
  let stderr = ''
  child.stderr.on('data', (chunk) => {
    stderr += chunk
  })
  const data = join(user.project, 'data')
  const isRoots = (name) => statSync(join(data, name)).uid === 0
  await until(
    () => (existsSync(data) && readdirSync(data).some(isRoots)) || child.exitCode !== null,
  )
  assert.match(stderr, /Builds and members run as root/)

  child.kill('SIGKILL')
  await once(child, 'exit')
  await until(() => processesWith(`HOME=${home.path}`).size === 0)
  assert.equal(user.notUsers(), `${rootsOwn}\n`)
})

const NEEDS_ROOT = `${IDENTITY} >>attempts; ls /root || exit 1`

for (const [workload, first, ofMember] of [
  ['build', NEEDS_ROOT, 'true'],
  ['member', 'true', NEEDS_ROOT],
]) {
  test(`a ${workload} that is refused something is not repeated as root`, { skip }, async () => {
    await using home = await temporaryFolder()
    const user = projectIn(home.path, first, ofMember)
    const swimbench = `${home.path}/bin/node ${ENTRY.replace(ROOT, `${home.path}/checkout`)}`
    const child = user.pasteSudo(`sudo env "HOME=$HOME" ${swimbench} ${RUN.join(' ')} -d 4s`)
    const [, stderr] = await Promise.all([text(child.stdout), text(child.stderr)])
    assert.deepEqual([...new Set(user.read('attempts').match(/^\d+/gm))], [`${USER}`], stderr)
    assert.match(stderr, new RegExp(`A ${workload} failed.*SWIMBENCH_AS_ROOT=1`, 's'))
  })
}
