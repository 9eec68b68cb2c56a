/**
 * Starts the protocol from the telemetry thread. It normally runs in a worker, so that telemetry cannot delay a
 * datagram. For profilers that see only the main thread it can run in that thread, which is unsuitable for timing.
 */
import { extname } from 'node:path'
import { MessageChannel, Worker } from 'node:worker_threads'
import type { FromProtocolThread, ThreadOptions, ToProtocolThread } from './thread-messages.ts'

export interface RunningProtocol {
  send(command: ToProtocolThread): void
  /** Stops the protocol at once, without a graceful leave. */
  terminate(): Promise<void>
}

export function startProtocol(
  options: ThreadOptions,
  isOneThread: boolean,
  onMessage: (message: FromProtocolThread) => void,
  onCrash: (error: unknown) => void,
): RunningProtocol {
  if (isOneThread) {
    const { port1: telemetryPort, port2: protocolPort } = new MessageChannel()
    telemetryPort.on('message', onMessage)
    // Loaded only here: usually the worker alone needs the protocol and its transports.
    import('./run-protocol.ts')
      .then(({ runProtocol }) => runProtocol(options, protocolPort, undefined))
      .catch(onCrash)
    return {
      send: (command) => telemetryPort.postMessage(command),
      terminate: async () => telemetryPort.close(),
    }
  }
  const file = `./protocol-thread${extname(import.meta.url)}`
  const worker = new Worker(new URL(file, import.meta.url), {
    workerData: options,
    name: 'protocol',
  })
  worker.on('message', onMessage)
  worker.on('error', onCrash)
  return {
    send: (command) => worker.postMessage(command),
    async terminate() {
      await worker.terminate()
    },
  }
}
