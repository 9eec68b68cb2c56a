/** Runs the echo server for the baseline RTT in a worker thread, because it blocks. */
import { Worker } from 'node:worker_threads'
import { loadLibc } from '../../agent/transport/linux/libc.ts'

const loaded = loadLibc()

/** The reason to skip tests of the baseline RTT, or false. */
export const FFI_MISSING: string | false = loaded.ok ? false : loaded.reason

const ECHO = new URL('../../agent/bare-rtt/echo.ts', import.meta.url).href
const CODE = `
  const { parentPort, workerData } = require('node:worker_threads')
  import(workerData.echo).then(({ openBareEcho }) => {
    const opened = openBareEcho('127.0.0.1')
    if (!opened.ok) throw new Error(opened.reason)
    parentPort.postMessage(opened.value.port)
    const stopped = new Int32Array(workerData.stopped)
    while (stopped[0] === 0) opened.value.serve(20)
    opened.value.close()
  })`

export async function bareEcho(): Promise<AsyncDisposable & { readonly port: number }> {
  const stopped = new SharedArrayBuffer(4)
  const worker = new Worker(CODE, { eval: true, workerData: { echo: ECHO, stopped } })
  const port = await new Promise<number>((resolve, reject) => {
    worker.once('message', resolve)
    worker.once('error', reject)
  })
  return {
    port,
    async [Symbol.asyncDispose]() {
      new Int32Array(stopped)[0] = 1
      await new Promise((resolve) => worker.once('exit', resolve))
    },
  }
}
