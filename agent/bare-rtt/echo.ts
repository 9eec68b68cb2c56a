/** The echo server for the baseline RTT: returns every datagram to its sender. */
import { BARE_DATAGRAM_BYTES, type Opened, openBareSocket } from './bare-socket.ts'

export type BareEcho = {
  readonly port: number
  /** Blocks until a datagram has been echoed or the timeout expires. */
  serve(timeoutMs: number): void
  close(): void
}

export function openBareEcho(host: string, isRealtime = false): Opened<BareEcho> {
  const opened = openBareSocket(host, isRealtime)
  if (!opened.ok) return opened
  const socket = opened.value
  let untilMs = 0
  const serve = (timeoutMs: number): void => {
    const nowMs = socket.nowMs()
    // Rearming the timer for each datagram would cost an extra system call, which an agent does not make either.
    if (untilMs <= nowMs) untilMs = nowMs + timeoutMs
    socket.waitUntil(untilMs)
    if (!socket.wait()) return
    const count = socket.receive()
    for (let slot = 0; slot < count; slot++) {
      const bytes = socket.datagram(slot)
      if (bytes.length <= BARE_DATAGRAM_BYTES) socket.answer(slot, bytes)
    }
    socket.release(count)
  }
  return { ok: true, value: { port: socket.port, serve, close: () => socket.close() } }
}
