/** The entry point of the protocol's worker thread. */
import { pid } from 'node:process'
import { parentPort, workerData } from 'node:worker_threads'
import { runProtocol } from './run-protocol.ts'
import type { ThreadOptions } from './thread-messages.ts'

if (parentPort === null) throw new Error('this file only runs in a worker thread')
// On Linux the main thread has the id of its process.
await runProtocol(workerData as ThreadOptions, parentPort, pid)
