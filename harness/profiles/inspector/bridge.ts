/**
 * Lets an inspector's port close as soon as we are connected. A worker thread in the process opens a session with the main thread,
 * and connects to us. It is a thread of its own so that it also answers while the main thread is busy. It ends with the connection,
 * even if we are killed.
 */
import { randomUUID } from 'node:crypto'
import { once } from 'node:events'
import { type AddressInfo, createServer, type Socket } from 'node:net'
import { unhinderedTimeout } from '../../machine/unhindered-time.ts'
import { onAbort } from '../../machine/wait.ts'
import {
  ANSWER_MS_MAX,
  CLOSE_COMMAND,
  type Connection,
  connectDirectly,
  type Endpoint,
  messagesIn,
  type Receive,
} from './connection.ts'

/** How long a process that is exiting waits for us to fetch its samples. */
const EXIT_MS_MAX = 30_000
/**
 * Node queues each of the session's messages as a microtask, from an interrupt. One that comes just after the microtasks have run
 * waits for the next turn of the worker's event loop, which a timer must therefore bring about.
 */
const TURN_MS = 100

/** Runs in the worker, on whichever Node the process has. It leaves itself out of the list of workers. */
const WORKER = String.raw`
const { parentPort, threadId, workerData: { port, token, isDone } } = require('node:worker_threads')
const session = new (require('node:inspector').Session)()
const socket = require('node:net').connect({ host: '127.0.0.1', port, noDelay: true })
const send = (message) => socket.write(JSON.stringify(message) + '\n')
const isSelf = ({ params }) => /\d+/.exec(params?.workerInfo?.title)?.[0] === String(threadId)
process.on('exit', () => {
  session.disconnect()
  Atomics.store(isDone, 0, 1)
  Atomics.notify(isDone, 0)
})
socket.on('close', () => process.exit()).write(token + '\n')
session.connectToMainThread()
setInterval(() => {}, ${TURN_MS})
session.on('inspectorNotification', (message) => isSelf(message) || send(message))
parentPort.on('message', () => send({ method: 'NodeRuntime.waitingForDisconnect' }))
require('node:readline').createInterface({ input: socket }).on('line', (line) => {
  const { id, method, params } = JSON.parse(line)
  session.post(method, params, (error, result) => send({ id, result, error: error ? { message: error.message } : undefined }))
})`

/** Runs in the main thread. Node stops its workers before it waits for a debugger, so this waits in an exit handler. */
function startWorker(port: number, token: string): string {
  return `{
    ${CLOSE_COMMAND.params.expression};
    const { Worker } = process.getBuiltinModule?.('node:worker_threads') ?? require('node:worker_threads')
    const isDone = new Int32Array(new SharedArrayBuffer(4))
    const workerData = { port: ${port}, token: '${token}', isDone }
    const options = { name: 'swimbench', eval: true, execArgv: [], env: {}, stdout: true, stderr: true, workerData }
    const worker = new Worker(${JSON.stringify(WORKER)}, options)
    const waitForUs = () => {
      worker.postMessage('exiting')
      Atomics.wait(isDone, 0, 0, ${EXIT_MS_MAX})
    }
    process.on('exit', waitForUs)
    worker.on('error', () => {}).on('exit', () => process.off('exit', waitForUs)).unref()
  }`
}

/** Like `connectDirectly`, but closes the inspector's port. */
export async function connectThroughBridge(
  endpoint: Endpoint,
  receive: Receive,
  signal: AbortSignal,
): Promise<Connection> {
  const token = randomUUID()
  const bridged = Promise.withResolvers<Connection>()
  const strangers = new Set<Socket>()
  const serve = async (socket: Socket): Promise<void> => {
    strangers.add(socket)
    const messages = messagesIn(socket)
    if ((await messages.next()).value !== token) return
    strangers.delete(socket)
    const forward = async (): Promise<void> => {
      for await (const message of messages) receive(message)
    }
    bridged.resolve({
      send: (message) => void socket.write(`${message}\n`),
      close: () => void socket.destroy(),
      closed: forward().catch(() => {}),
    })
  }
  const server = createServer({ noDelay: true }, (socket) => void serve(socket).catch(() => {}))
  using cleanup = new DisposableStack()
  cleanup.defer(() => {
    server.close()
    for (const socket of strangers) socket.destroy()
  })
  await once(server.listen(0, '127.0.0.1'), 'listening')
  const expression = startWorker((server.address() as AddressInfo).port, token)
  const direct = await connectDirectly(endpoint, () => {}, signal)
  cleanup.defer(direct.close)
  direct.send(
    JSON.stringify({ id: 0, ...CLOSE_COMMAND, params: { ...CLOSE_COMMAND.params, expression } }),
  )
  using timeout = unhinderedTimeout(endpoint.pid, ANSWER_MS_MAX)
  const deadline = AbortSignal.any([signal, timeout.signal])
  using _abort = onAbort(deadline, () => bridged.reject(new Error('it started no worker thread')))
  return await bridged.promise
}
