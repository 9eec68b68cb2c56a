/**
 * A connection to the inspector of a Node process in another network namespace, such as a member of our virtual network.
 * Without root, only a process with one thread may enter a namespace, so a relay is started there. It is reached
 * through pipes, and opens no further port.
 */

import { readlinkSync } from 'node:fs'
import { extname } from 'node:path'
import { fileURLToPath } from 'node:url'
import {
  type RunningCommand,
  runCommand,
  startCommand,
  stderrSummary,
} from '../../machine/command.ts'
import { UserError } from '../../machine/errors.ts'
import { inNetworkOfProcess } from '../../machine/namespaces.ts'
import { hasProc } from '../../machine/process-info.ts'
import { isPrivileged } from '../../machine/sudo/sudo-user.ts'
import { onAbort } from '../../machine/wait.ts'
import { type Connection, messagesIn, type Receive, type Route } from './connection.ts'

const RELAY = fileURLToPath(new URL(`./relay-process${extname(import.meta.url)}`, import.meta.url))
const CLOSER = fileURLToPath(
  new URL(`./closer-process${extname(import.meta.url)}`, import.meta.url),
)
const CLOSE_MS_MAX = 15_000

export function isInOtherNetwork(pid: number): boolean {
  return hasProc() && isInOther('net', pid)
}

/** Throws unless this user may enter the network namespace of the process. */
export async function requireEnterable(pid: number): Promise<void> {
  const { file, args } = besideProcess(pid, ['true'])
  const { exit, stderr } = await runCommand(file, args)
  if (exit.code === 0) return
  throw new UserError(
    `process ${pid} is in a network namespace that you may not enter: ${stderr.trim()}`,
    { suggestion: 'Run this as root (sudo), or use --backend perf.' },
  )
}

export async function connectThroughRelay(
  pid: number,
  address: string,
  route: Route,
  receive: Receive,
  signal: AbortSignal,
): Promise<Connection> {
  const relay = await startHelper(pid, [RELAY, String(pid), address, route], { outlives: false })
  using _abort = onAbort(signal, () => relay.stop())
  const messages = messagesIn(relay.stdout)
  const greeting = await messages.next()
  if (greeting.done) {
    await relay.exited
    await relay.lastWords()
    throw new Error(stderrSummary(relay))
  }
  const forward = async (): Promise<void> => {
    for await (const message of messages) receive(message)
    await relay.exited
  }
  return {
    send: (message) => void relay.write(`${message}\n`),
    close() {
      relay.stdin?.end()
      void relay.endWithin(CLOSE_MS_MAX)
    },
    closed: forward(),
  }
}

/** Starts `closer-process.ts`. `known` are the addresses on which the process already listens. */
export function startCloser(pid: number, known: readonly string[]): Promise<RunningCommand> {
  return startHelper(pid, [CLOSER, String(pid), ...known], { outlives: true })
}

/** Starts a Node program in the network namespace of a process. */
function startHelper(
  pid: number,
  words: readonly string[],
  { outlives }: { readonly outlives: boolean },
): Promise<RunningCommand> {
  const { file, args } = isInOtherNetwork(pid)
    ? besideProcess(pid, [process.execPath, ...words])
    : { file: process.execPath, args: words }
  return startCommand(file, args, {
    stdin: 'pipe',
    // After Ctrl-C, the profile is still fetched and the inspector closed.
    bound: true,
    outlives,
    // The user's options are meant for members. With --inspect, the helper would compete for the port.
    environment: { NODE_OPTIONS: '' },
  })
}

function besideProcess(pid: number, program: readonly string[]) {
  // Root may enter any network namespace. Others get that right in the user namespace that owns it.
  const entersUser = !isPrivileged() && isInOther('user', pid)
  return inNetworkOfProcess(pid, entersUser, program)
}

function isInOther(namespace: 'net' | 'user', pid: number): boolean {
  return readlinkSync(`/proc/${pid}/ns/${namespace}`) !== readlinkSync(`/proc/self/ns/${namespace}`)
}
