/** Checks that UDP datagrams get from each host to the next, and back. */
import type { Host } from './host.ts'

/** A host, with the address and port at which it listens for the check. */
export type HostPort = { readonly host: Host; readonly address: string; readonly port: number }

export const UDP_ADVICE = 'Allow UDP and TCP between the hosts'

/** Returns the hosts that get no reply, each with a message that names the host it tried to reach. */
export async function findUdpFailures(
  ends: readonly HostPort[],
): Promise<readonly { readonly host: Host; readonly problem: string }[]> {
  if (ends.length === 1) return []
  await Promise.all(ends.map(({ host, address, port }) => host.call('openEcho', address, port)))
  const checks = ends.map(async ({ host }, index) => {
    const to = ends[(index + 1) % ends.length] as HostPort
    if (await host.call('reaches', to.address, to.port)) return []
    const target = `${to.address}, port ${to.port}`
    return [{ host, problem: `gets no UDP reply from ${to.host.name} (${target})` }]
  })
  const failures = (await Promise.all(checks)).flat()
  await Promise.all(ends.map(({ host }) => host.call('closeEcho')))
  return failures
}
