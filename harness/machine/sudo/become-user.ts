/** Replaces a process that sudo started with the same command under the user's id, with root's capabilities. */

import { existsSync } from 'node:fs'
import { userInfo } from 'node:os'
import { findProgram, runCommand } from '../command.ts'
import { messageOf } from '../errors.ts'
import { readText } from '../process-info.ts'
import { isRootRequested } from './runs-as.ts'
import { capabilityArguments, SUDO_VARIABLE, type SudoUser } from './sudo-user.ts'
import { type Account, userVariables } from './user-variables.ts'

/** Returns only if that is impossible, after a warning. The command then runs as root. */
export async function becomeSudoUser(): Promise<void> {
  const uid = Number(process.env['SUDO_UID'])
  if (!Number.isInteger(uid) || uid <= 0) return
  const account = accountOf(uid)
  const user: SudoUser = {
    name: account?.name ?? process.env['SUDO_USER'] ?? `user ${uid}`,
    uid,
    gid: Number(process.env['SUDO_GID']) || (account?.gid ?? uid),
    capabilities: capabilitiesIn(readText('/proc/self/status')),
    setpriv: findProgram('setpriv') ?? 'setpriv',
    rootVariables: Object.fromEntries(
      ['HOME', 'USER', 'LOGNAME'].map((name) => [name, process.env[name] ?? rootDefault(name)]),
    ),
  }
  const args = [
    ...[`--reuid=${uid}`, `--regid=${user.gid}`, account ? '--init-groups' : '--clear-groups'],
    ...capabilityArguments('+', user),
    '--',
  ]
  try {
    // There is no way back from `execve`, so setpriv is tried first. `outlives` saves starting the guard.
    const trial = [...args, process.execPath, '-p', "fs.readFileSync('/proc/self/status', 'utf8')"]
    const { exit, stdout, stderr } = await runCommand(user.setpriv, trial, { outlives: true })
    if (exit.code !== 0) throw new Error(stderr.trim().split('\n')[0])
    // The kernel passes none on to an executable that has some of its own.
    if (capabilitiesIn(stdout).length < user.capabilities.length)
      throw new Error(`${process.execPath} has a file capability, and would lose root's`)
    if (isRootRequested())
      process.stderr.write('Builds and members run as root, because SWIMBENCH_AS_ROOT is set.\n')
    const command = [process.execPath, ...process.execArgv, ...process.argv.slice(1)]
    // The process keeps its id, so signals and the exit code need no forwarding.
    process.execve?.(user.setpriv, [user.setpriv, ...args, ...command], {
      ...process.env,
      ...userVariables(user.name, account, rootDefault('HOME')),
      [SUDO_VARIABLE]: JSON.stringify(user),
    })
  } catch (error) {
    process.stderr.write(
      `! Builds and members run as root, because swimbench could not become ${user.name}: ${messageOf(error)}\n`,
    )
  }
}

/** Undefined for a user without a passwd entry. Node only looks up the effective user. */
function accountOf(uid: number): Account | undefined {
  try {
    process.seteuid?.(uid)
    const { username, gid, homedir } = userInfo()
    return { name: username, gid, home: existsSync(homedir) ? homedir : undefined }
  } catch {
    return undefined
  } finally {
    process.seteuid?.(0)
  }
}

function rootDefault(variable: string): string {
  return variable === 'HOME' ? (accountOf(0)?.home ?? '/root') : 'root'
}

/** In a container, root has only some. */
function capabilitiesIn(status: string): number[] {
  const [, mask = '0'] = /^CapEff:\s*([\da-f]+)$/m.exec(status) ?? []
  const bits = [...BigInt(`0x${mask}`).toString(2)].reverse()
  return bits.flatMap((bit, number) => (bit === '1' ? [number] : []))
}
