/** Chooses the addresses at which members on different hosts find each other. */
import { UserError } from '../../machine/errors.ts'
import type { HostAddress } from './messages.ts'

/**
 * For each host the address that it has in a network that all are in. Addresses that several hosts have, as those of
 * container bridges, reach nobody. Where no network is common, the first address of each has to do.
 */
export function commonAddresses(
  hosts: ReadonlyMap<string, readonly HostAddress[]>,
): ReadonlyMap<string, string> {
  const everybodys = [...hosts.values()].flat()
  const isOwn = ({ address }: HostAddress) =>
    everybodys.filter((other) => other.address === address).length === 1
  const own = new Map([...hosts].map(([host, addresses]) => [host, addresses.filter(isOwn)]))
  const networks = new Set(everybodys.map(({ network }) => network))
  const common = [...networks].find((network) =>
    [...own.values()].every((addresses) => addresses.some((one) => one.network === network)),
  )
  return new Map(
    [...own].map(([host, addresses]) => {
      const chosen = addresses.find(({ network }) => network === common) ?? addresses[0]
      if (chosen !== undefined) return [host, chosen.address]
      throw new UserError(`host ${host} has no IPv4 address that other hosts could reach`, {
        suggestion: 'List each host once. Every host needs its own address.',
      })
    }),
  )
}
