/** Sends captured pings again, from where their prober sent them. */

import { once } from 'node:events'
import { extname } from 'node:path'
import { fileURLToPath } from 'node:url'
import { portOf } from '../../../../analysis/readers/packets/address.ts'
import { startCommand } from '../../../machine/command.ts'
import { inNetworkOfProcess } from '../../../machine/namespaces.ts'
import { readText } from '../../../machine/process-info.ts'
import { socketsIn } from '../../../machine/socket-table.ts'
import { isPrivileged } from '../../../machine/sudo/sudo-user.ts'
import type { Exchange, Message } from './exchange-log.ts'
import type { SendOrder } from './send-order.ts'

export interface PingSender extends AsyncDisposable {
  send(ping: Exchange): void
}

const ENTRY = fileURLToPath(new URL(`./sender-process${extname(import.meta.url)}`, import.meta.url))
const END_MS_MAX = 2000

/**
 * `pids` are the prober's processes. If it still has the UDP socket that sent `request`, that socket is used, because many
 * programs take a datagram from a new address for a new member. Otherwise the prober itself uses ever new ports.
 */
export async function openSender(request: Message, pids: readonly number[]): Promise<PingSender> {
  const [pid = 0] = pids
  const original = ['udp', 'udp6']
    .flatMap((table) => socketsIn(readText(`/proc/${pid}/net/${table}`), 'udp'))
    .find(({ protocol, port }) => protocol === request.protocol && port === portOf(request.from))
  if (original === undefined) return await startSenderProcess(pid)
  // This module needs koffi and Linux.
  const { BorrowedSocket } = await import('./borrowed-socket.ts')
  const socket = new BorrowedSocket(pids, original.inode)
  return {
    send: ({ request: { payload, to } }) => socket.send(payload, to),
    [Symbol.asyncDispose]: async () => socket[Symbol.dispose](),
  }
}

async function startSenderProcess(pid: number): Promise<PingSender> {
  const entersUser = !isPrivileged()
  const { file, args } = inNetworkOfProcess(pid, entersUser, [process.execPath, ENTRY])
  const environment = { NODE_OPTIONS: '' }
  const command = await startCommand(file, args, { stdin: 'pipe', bound: true, environment })
  await Promise.race([once(command.stdout, 'data'), command.exited])
  return {
    send({ request: { protocol, to, payload }, reusesConnection }) {
      const base64 = Buffer.from(payload).toString('base64')
      const order: SendOrder = { protocol, to, base64, reusesConnection }
      command.write(`${JSON.stringify(order)}\n`)
    },
    // A killed process would reset its connections, which ends a member that does not expect it.
    async [Symbol.asyncDispose]() {
      command.stdin?.end()
      await command.endWithin(END_MS_MAX)
    },
  }
}
