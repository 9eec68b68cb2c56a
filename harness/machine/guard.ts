/**
 * A watchdog process that cleans up after its parent, however the parent ends. It kills every process that inherited a
 * marker variable. It also kills the processes announced on stdin (one `GuardMessage` per line) and their descendants,
 * which may have cleared their environment. Stopped processes are killed too. It then removes the temporary folders
 * that were announced and not withdrawn, because they can hold a cluster's key. Under sudo, it finally gives the user
 * the files that programs have made as root.
 */
import { createInterface } from 'node:readline'
import { setTimeout as sleep } from 'node:timers/promises'
import type { GuardMessage } from './command.ts'
import { noteCreated } from './files/ownership.ts'
import { removeFolder } from './files/write.ts'
import {
  descendantsOf,
  isRunning,
  killProcess,
  listPids,
  type ProcessInfo,
  readProcess,
  readVariable,
} from './process-info.ts'
import { handOverRootFiles, mergeRootFiles, type RootFiles } from './sudo/root-files.ts'
import { sudoUser } from './sudo/sudo-user.ts'

/** /proc is scanned several times, because a process that was just being started appears a little later. */
const SCANS = 4
const SCAN_EVERY_MS = 100

const [name = '', value = ''] = (process.argv[2] ?? '').split('=')

// The guard ignores these signals so that it outlives its parent when a signal is sent to all processes.
for (const signal of ['SIGINT', 'SIGTERM', 'SIGHUP'] as const) process.on(signal, () => {})
// The write fails if the parent has ended already.
process.stdout.on('error', () => {}).write('ready\n')

const announcedProcesses = new Map<number, ProcessInfo>()
const folders = new Set<string>()
let rootFiles: RootFiles | undefined
// Stdin closes when the guarded process ends.
for await (const line of createInterface({ input: process.stdin })) {
  if (!line.endsWith('}')) continue
  const message = JSON.parse(line) as GuardMessage
  if ('pid' in message) announcedProcesses.set(message.pid, message)
  else if ('rootFiles' in message) rootFiles = mergeRootFiles(rootFiles, message.rootFiles)
  else if (message.exists) folders.add(message.folder)
  else folders.delete(message.folder)
}
// The parent announces only folders that it has created.
for (const folder of folders) noteCreated(folder)
const running = [...announcedProcesses.values()].filter(isRunning)
for (const target of [...running, ...running.flatMap(({ pid }) => descendantsOf(pid))])
  killProcess(target)
for (let scan = 0; scan < SCANS; scan++) {
  const markedPids = listPids().filter((pid) => readVariable(pid, name) === value)
  for (const target of markedPids.flatMap((pid) => readProcess(pid) ?? [])) killProcess(target)
  await sleep(SCAN_EVERY_MS)
  // This is repeated because a process that was still running may have written to a folder again.
  await Promise.allSettled([...folders].map(removeFolder))
}
const user = sudoUser()
if (user !== undefined && rootFiles !== undefined) handOverRootFiles(rootFiles, user)
