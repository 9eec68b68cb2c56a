/**
 * Binds the two sockets of a transport: UDP, and TCP with the same
 * port number. With port 0 it finds a number that is free for both.
 */
import type { SipHash } from '../wire/siphash.ts'
import { AddressBook } from './address-book.ts'
import { codeOf } from './datagram-socket.ts'
import { StreamExchange } from './stream-exchange.ts'
import { BindError } from './transport.ts'

/** A port that is free for UDP may be in use for TCP, so up to this many are tried. */
const PORT_ATTEMPTS = 16

type BoundSocket = { readonly port: number; close(): void | Promise<void> }

/** Rejects with a `BindError` that says what to do. `bind` rejects with an error that has a `code`. */
export async function listen<Bound extends BoundSocket>(
  host: string,
  port: number,
  key: SipHash,
  bind: (addresses: AddressBook) => Bound | Promise<Bound>,
): Promise<{ readonly datagrams: Bound; readonly streams: StreamExchange }> {
  const addresses = new AddressBook()
  const attempts = port === 0 ? PORT_ATTEMPTS : 1
  for (let attempt = 1; ; attempt++) {
    const datagrams = await bindOrExplain('UDP', host, port, async () => bind(addresses))
    try {
      const streams = await bindOrExplain('TCP', host, datagrams.port, () =>
        StreamExchange.listen(host, datagrams.port, { addresses, key }),
      )
      return { datagrams, streams }
    } catch (error) {
      await datagrams.close()
      const isPortTaken = error instanceof BindError && error.code === 'port-taken'
      if (!isPortTaken || attempt === attempts) throw error
    }
  }
}

async function bindOrExplain<T>(
  protocol: 'UDP' | 'TCP',
  host: string,
  port: number,
  bind: () => Promise<T>,
): Promise<T> {
  try {
    return await bind()
  } catch (error) {
    const code = codeOf(error)
    if (code === 'EADDRINUSE') {
      const advice = 'stop the program that uses it, or bind to another port (0 picks a free port)'
      throw new BindError(
        'port-taken',
        `${protocol} port ${port} on ${host} is in use: ${advice}`,
        error,
      )
    }
    const advice =
      code === 'EACCES' ? 'ports below 1024 need privileges' : 'is it an address of this machine?'
    throw new BindError(
      'cannot-bind',
      `cannot bind ${protocol} ${host} port ${port} (${code}): ${advice}`,
      error,
    )
  }
}
