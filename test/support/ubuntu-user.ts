/**
 * Imitates an ordinary user of Ubuntu 24.04. The kernel's settings are files in a folder, which a mount namespace shows in
 * /proc/sys/kernel, and a seccomp filter refuses what they forbid. Yama's level is shown, but not enforced.
 */
import { execFileSync, spawnSync } from 'node:child_process'
import { mkdirSync, readFileSync, writeFileSync } from 'node:fs'
import { join, relative } from 'node:path'
import { thisMachine } from '../../harness/machine/doctor/examine.ts'
import { paranoidLevel, setting } from '../../harness/machine/rights/restrictions.ts'
import { ENTRY, TIMEOUT_MS } from './cli.ts'

const ROOT = join(import.meta.dirname, '../..')
const USER = '65534'
const USER_NAMESPACES = 'apparmor_restrict_unprivileged_userns'
const DEFAULTS = {
  [USER_NAMESPACES]: 1,
  perf_event_paranoid: 4,
  kptr_restrict: 1,
  'yama/ptrace_scope': 1,
}

/** The checkout and Node.js may be in a private folder, so they are mounted in the user's. */
const ENTER = `
mount --bind kernel /proc/sys/kernel && mount --bind "$1" checkout && mount --bind "$2" bin/node || exit
shift 2
cd project && exec "$@"`

/** Stands in for `sudo sysctl`, and writes only to the folder. */
const SUDO = `#!/bin/sh
[ "$1" = sysctl ] || exit 1
shift
for assignment; do
  name=\${assignment%=*}
  case $name in kernel.yama.*) file=kernel/yama/\${name##*.} ;; *) file=kernel/\${name#kernel.} ;; esac
  [ -f "$file" ] && echo "\${assignment#*=}" >"$file" || exit 1
done`

/** The reason why this machine cannot imitate it, or false. It must itself allow what the settings will. */
export function ubuntuUserMissing(): string | false {
  const machine = thisMachine()
  if (process.getuid?.() !== 0) return 'only root can imitate another user'
  const isRestricted =
    paranoidLevel(machine) > 2 || setting(machine, `kernel.${USER_NAMESPACES}`) === '1'
  return isRestricted && 'this machine restricts ordinary users itself'
}

export function ubuntuUser(home: string) {
  for (const folder of ['kernel/yama', 'kernel/random', 'checkout', 'bin', 'project', 'stand-ins'])
    mkdirSync(join(home, folder), { recursive: true })
  for (const name of ['osrelease', 'pid_max', 'cap_last_cap', 'random/boot_id'])
    writeFileSync(join(home, 'kernel', name), readFileSync(`/proc/sys/kernel/${name}`))
  for (const [name, value] of Object.entries(DEFAULTS))
    writeFileSync(join(home, 'kernel', name), `${value}\n`)
  writeFileSync(join(home, 'bin/node'), '')
  writeFileSync(join(home, 'stand-ins/sudo'), SUDO, { mode: 0o755 })
  execFileSync('cc', ['-o', join(home, 'forbid'), join(ROOT, 'test/fixtures/c/forbid.c')])
  execFileSync('chown', ['-R', `${USER}:${USER}`, home])
  const level = (name: string): number => Number(readFileSync(join(home, 'kernel', name), 'utf8'))
  return {
    project: join(home, 'project'),
    paste: (line: string) =>
      execFileSync('/bin/sh', ['-c', line], { cwd: home, env: { PATH: join(home, 'stand-ins') } }),
    swimbench(...args: string[]) {
      const refusals = [level(USER_NAMESPACES), Number(level('perf_event_paranoid') > 2)]
      const command = [
        ...['--mount', 'sh', '-c', ENTER, 'sh', ROOT, process.execPath],
        ...[join(home, 'forbid'), ...refusals.map(String)],
        ...['setpriv', '--reuid', USER, '--regid', USER, '--clear-groups'],
        ...[join(home, 'bin/node'), join(home, 'checkout', relative(ROOT, ENTRY)), ...args],
      ]
      const env = { HOME: home, PATH: `${home}/bin:/usr/sbin:/usr/bin:/sbin:/bin`, COLUMNS: '60' }
      return spawnSync('unshare', command, {
        cwd: home,
        env,
        encoding: 'utf8',
        timeout: TIMEOUT_MS,
      })
    },
  }
}
