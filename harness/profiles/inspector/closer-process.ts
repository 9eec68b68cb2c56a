/**
 * Closes the inspector of a user's process if swimbench cannot, because it was killed. It is started before the
 * inspector is opened, and acts when its input ends. Its arguments are the pid and the addresses on which that process
 * already listened. Its input is the inspector's address, or nothing if swimbench had not found that yet.
 */
import { text } from 'node:stream/consumers'
import { NEVER } from '../../machine/wait.ts'
import { CLOSE_COMMAND, connectDirectly } from './connection.ts'
import { localAddress, nextSocket } from './listening-sockets.ts'

/** The inspector carries out a command that it has received even if the connection is gone by then. */
const CLOSE_MS_MAX = 1500

const [pid, ...known] = process.argv.slice(2)

async function findAddress(): Promise<string | undefined> {
  const socket = await nextSocket(Number(pid), known, NEVER)
  return socket && localAddress(socket)
}

const address = (await text(process.stdin)) || (await findAddress())
if (address !== undefined) {
  const connection = await connectDirectly({ pid: Number(pid), address }, () => {}, NEVER)
  connection.send(JSON.stringify({ id: 0, ...CLOSE_COMMAND }))
  setTimeout(() => process.exit(), CLOSE_MS_MAX).unref()
}
