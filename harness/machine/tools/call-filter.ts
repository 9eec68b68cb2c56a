/** Selects the system calls that a tool traces. */

/** The names of the calls; undefined: all calls. */
export type CallFilter = ReadonlySet<string> | undefined

/** Calls that send and receive, open and close sockets, or wait for them. */
export const NETWORK_CALLS: ReadonlySet<string> = new Set(
  `sendto sendmsg sendmmsg recvfrom recvmsg recvmmsg
   read write readv writev
   socket bind connect accept accept4 shutdown close
   epoll_wait epoll_pwait epoll_pwait2 poll ppoll select pselect6`.split(/\s+/),
)

/** Reads a filter as the user writes it. */
export function callsOf(text: string): CallFilter {
  if (text === 'all') return undefined
  return text === 'network' ? NETWORK_CALLS : new Set(text.split(',').map((name) => name.trim()))
}
