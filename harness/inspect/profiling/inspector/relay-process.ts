/**
 * A process that runs in the network namespace of a Node process, and connects its own stdin and stdout to that
 * process's inspector. Its first argument is the inspector's address. It prints an empty line once it is connected, and
 * is sent one when it is to disconnect. With the argument `--closes`, it closes the inspector if its input ends without
 * that line, which means that swimbench was killed.
 */
import { messageOf } from '../../../machine/errors.ts'
import { NEVER } from '../../../machine/wait.ts'
import { CLOSE_COMMAND, type Connection, connectDirectly, messagesIn } from './connection.ts'

/** The inspector carries out a command that it has received even if the connection is gone by then. */
const CLOSE_MS_MAX = 1500

const [address = '', flag] = process.argv.slice(2)
const print = (line: string): void => void process.stdout.write(`${line}\n`)
// Writing fails once swimbench has been killed.
process.stdout.on('error', () => {})

async function relay(connection: Connection): Promise<void> {
  for await (const message of messagesIn(process.stdin)) {
    if (message === '') return connection.close()
    connection.send(message)
  }
  if (flag !== '--closes') return connection.close()
  connection.send(JSON.stringify({ id: 0, ...CLOSE_COMMAND }))
  setTimeout(() => process.exit(), CLOSE_MS_MAX)
}

try {
  const connection = await connectDirectly(address, print, NEVER)
  print('')
  void connection.closed.then(() => process.stdout.write('', () => process.exit()))
  await relay(connection)
} catch (error) {
  process.stderr.write(messageOf(error))
  process.exitCode = 1
}
