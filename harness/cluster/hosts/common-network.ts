/** Chooses the addresses at which members on different hosts reach each other, and checks that UDP gets through. */

import { UserError } from '../../machine/errors.ts'
import type { Host } from './host.ts'
import type { HostAddress } from './messages.ts'

/**
 * Returns each host's address in a network that all hosts share, or its first address if there is no such network.
 * An address that several hosts have, such as that of a container bridge, is never chosen.
 */
export function commonAddresses(
  hosts: ReadonlyMap<string, readonly HostAddress[]>,
): ReadonlyMap<string, string> {
  const allAddresses = [...hosts.values()].flat()
  const isUnique = ({ address }: HostAddress) =>
    allAddresses.filter((other) => other.address === address).length === 1
  const uniqueAddresses = new Map(
    [...hosts].map(([host, addresses]) => [host, addresses.filter(isUnique)]),
  )
  const networks = new Set(allAddresses.map(({ network }) => network))
  const sharedNetwork = [...networks].find((network) =>
    [...uniqueAddresses.values()].every((addresses) =>
      addresses.some((one) => one.network === network),
    ),
  )
  return new Map(
    [...uniqueAddresses].map(([host, addresses]) => {
      const chosen = addresses.find(({ network }) => network === sharedNetwork) ?? addresses[0]
      if (chosen !== undefined) return [host, chosen.address]
      throw new UserError(`host ${host} has no IPv4 address that other hosts could reach`, {
        suggestion: 'List each host once. Every host needs its own address.',
      })
    }),
  )
}

/** A host, with the address and port at which it listens for the check. */
export type HostPort = { readonly host: Host; readonly address: string; readonly port: number }

export const UDP_ADVICE = 'Allow UDP and TCP between the hosts'

/** Each host sends to the next. Returns those that get no reply, each with a message that names the other host. */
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
