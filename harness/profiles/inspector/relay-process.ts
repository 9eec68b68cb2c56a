/**
 * A process that runs in the network namespace of a Node process, and connects its own stdin and stdout to that
 * process's inspector. Its arguments are the pid, the inspector's address and a `Route`. It prints an empty line once it is
 * connected, and disconnects when its input ends.
 */
import { messageOf } from '../../machine/errors.ts'
import { NEVER } from '../../machine/wait.ts'
import { connectThroughBridge } from './bridge.ts'
import { type Connection, connectDirectly, messagesIn } from './connection.ts'

const [pid, address = '', route] = process.argv.slice(2)
const print = (line: string): void => void process.stdout.write(`${line}\n`)
// Writing fails once swimbench has been killed.
process.stdout.on('error', () => {})

async function relay(connection: Connection): Promise<void> {
  for await (const message of messagesIn(process.stdin)) connection.send(message)
  connection.close()
}

try {
  const connect = route === 'bridge' ? connectThroughBridge : connectDirectly
  const connection = await connect({ pid: Number(pid), address }, print, NEVER)
  print('')
  void connection.closed.then(() => process.stdout.write('', () => process.exit()))
  await relay(connection)
} catch (error) {
  process.stderr.write(messageOf(error))
  process.exitCode = 1
}
