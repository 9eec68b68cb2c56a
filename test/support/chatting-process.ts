/** A process that sends itself a datagram every few milliseconds, and prints when it receives each. */
import { type RunningCommand, startCommand } from '../../harness/machine/command.ts'

const SCRIPT = `
  const { createSocket } = require('node:dgram')
  const socket = createSocket('udp4')
  socket.on('message', () => console.log(String(process.hrtime.bigint())))
  socket.bind(0, '127.0.0.1', () => {
    const { port } = socket.address()
    setInterval(() => socket.send(Buffer.from('f50200000000000000' + '0000ff060708', 'hex'), port, '127.0.0.1'), 5)
  })`

export async function startChatting(): Promise<{
  readonly process: RunningCommand
  /** Waits for datagrams that arrive from now on, which proves that the process is still running. */
  readonly chat: (datagrams?: number) => Promise<void>
}> {
  const process = await startCommand(globalThis.process.execPath, ['-e', SCRIPT])
  const lines = process.lines()
  const chat = async (datagrams = 20) => {
    const nowNs = globalThis.process.hrtime.bigint()
    for (let heard = 0; heard < datagrams;) {
      const { done, value } = await lines.next()
      if (done === true) throw new Error(`the process is gone: ${process.stderrTail}`)
      if (BigInt(value) > nowNs) heard++
    }
  }
  await chat(1)
  return { process, chat }
}
