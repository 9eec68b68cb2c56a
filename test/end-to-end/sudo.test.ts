/** A user takes the command with sudo from the first output, pastes it, and then goes on without sudo. */
import assert from 'node:assert/strict'
import { execFileSync, spawn } from 'node:child_process'
import { once } from 'node:events'
import { readdirSync, readFileSync, statSync, writeFileSync } from 'node:fs'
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

test('a build and a member that need root get it, and their files are handed over even after a kill', {
  skip,
}, async (t) => {
  await using home = await temporaryFolder()
  const user = projectIn(home.path, '[ $(id -u) = 0 ] || ls /root || exit 1')
  const rootsOwn = join(user.project, 'roots-own')
  writeFileSync(rootsOwn, '')
  const swimbench = `${home.path}/bin/node ${ENTRY.replace(ROOT, `${home.path}/checkout`)}`
  const child = user.pasteSudo(`sudo env "HOME=$HOME" ${swimbench} ${RUN.join(' ')} -d 20m`)
  t.after(() => child.kill('SIGKILL'))
  let stderr = ''
  child.stderr.on('data', (chunk) => {
    stderr += chunk
  })
  await until(() => /members ran as root/.test(stderr) || child.exitCode !== null)
  assert.match(stderr, /build ran as root.*members ran as root/s)
  const data = join(user.project, 'data')
  await until(() => readdirSync(data).some((name) => statSync(join(data, name)).uid === 0))

  child.kill('SIGKILL')
  await once(child, 'exit')
  await until(() => processesWith(`HOME=${home.path}`).size === 0)
  assert.equal(user.notUsers(), `${rootsOwn}\n`)
})

/** Runs a project whose members begin with `ofMember`, in which $1 is their address and $2 their seed. */
async function runUnderSudo(home, ofMember) {
  const user = projectIn(home, 'true', ofMember)
  const swimbench = `${home}/bin/node ${ENTRY.replace(ROOT, `${home}/checkout`)}`
  const child = user.pasteSudo(`sudo env "HOME=$HOME" ${swimbench} ${RUN.join(' ')} -d 4s`)
  const [stdout, stderr] = await Promise.all([text(child.stdout), text(child.stderr)])
  const { exits = [] } = JSON.parse(stdout || assert.fail(stderr))
  return { stderr, exits: exits.length, uid: Number.parseInt(user.read('data/member'), 10) }
}

test('members start again as root if one that is not the first needs it', { skip }, async () => {
  await using home = await temporaryFolder()
  const ofMember = '[ $1 = $2 -o $(id -u) = 0 ] || ls /root || exit 1'
  const { stderr, exits, uid } = await runUnderSudo(home.path, ofMember)
  assert.deepEqual({ exits, uid }, { exits: 0, uid: 0 }, stderr)
  assert.match(stderr, /members ran as root/)
  assert.doesNotMatch(stderr, /SWIMBENCH_AS_ROOT/)
})

test('members that exit without a refusal never run as root', { skip }, async () => {
  await using home = await temporaryFolder()
  const { stderr, uid } = await runUnderSudo(home.path, '[ $1 = $2 ] || exit 1')
  assert.equal(uid, USER)
  assert.match(stderr, /SWIMBENCH_AS_ROOT=1/)
})

test('members start again as root if one is refused something later', { skip }, async () => {
  await using home = await temporaryFolder()
  const ofMember =
    '[ $1 = $2 -o $(id -u) = 0 ] || { (sleep 1.5; echo Permission denied; kill $$) & }'
  const { stderr, exits, uid } = await runUnderSudo(home.path, ofMember)
  assert.deepEqual({ exits, uid }, { exits: 0, uid: 0 }, stderr)
  assert.match(stderr, /members ran as root.*Permission denied/)
})
