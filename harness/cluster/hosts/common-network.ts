/** Chooses the addresses at which members on different hosts reach each other. */
import { UserError } from '../../machine/errors.ts'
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
