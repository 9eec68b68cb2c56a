/**
 * Keeps two processes from writing to one folder. Each process creates a lock file named after itself, and then looks
 * for the lock files of other processes. No file is ever shared or taken over, so at most one process wins, and the
 * file of a killed process does not block later processes.
 */
import { randomUUID } from 'node:crypto'
import { readdir, rmdir } from 'node:fs/promises'
import { hostname } from 'node:os'
import { join } from 'node:path'
import { systemCode } from '../errors.ts'
import { isRunning, readProcess } from '../process-info.ts'
import { removeLeftovers, writeWhole } from './write.ts'

/** The groups are the process id, its start time (0 without /proc) and the host. */
const LOCK_FILE = /^\.lock-(\d+)-(\d+)-\w+@(.*)$/

export type LockHolder = { readonly pid: number; readonly path: string }

/** Creates the folder if necessary. Returns the lock, or else the running process that holds it. */
export async function lockFolder(folder: string): Promise<AsyncDisposable | LockHolder> {
  const host = encodeURIComponent(hostname())
  const startTicks = readProcess(process.pid)?.startTicks ?? 0
  const ownLockName = `.lock-${process.pid}-${startTicks}-${randomUUID().slice(0, 8)}@${host}`
  const release = async (): Promise<void> => {
    await removeLeftovers([join(folder, ownLockName)])
    // This succeeds only if the lock was the folder's only file.
    await rmdir(folder).catch(() => {})
  }
  await writeWhole(folder, ownLockName, '')
  for (const name of await readdir(folder)) {
    const [, pid, ticks, holderHost] = LOCK_FILE.exec(name) ?? []
    // There is no way to check a process on another host.
    if (name === ownLockName || holderHost !== host) continue
    const holder = { pid: Number(pid), path: join(folder, name) }
    if (isAlive(holder.pid, Number(ticks))) {
      await release()
      return holder
    }
    await removeLeftovers([holder.path])
  }
  return { [Symbol.asyncDispose]: release }
}

function isAlive(pid: number, startTicks: number): boolean {
  if (startTicks > 0) return isRunning({ pid, startTicks })
  try {
    return process.kill(pid, 0)
  } catch (error) {
    return systemCode(error) === 'EPERM'
  }
}
