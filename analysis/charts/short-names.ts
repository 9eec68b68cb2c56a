/** Shortens addresses for labels by dropping the host or port that they all share. */

/** `:9003` when all members share a host, `10.0.0.3` when they share a port, else the whole address. */
export function shortNames(addresses: Iterable<string>): (address: string) => string {
  const all = [...addresses]
  return withoutSharedPort(all) ?? withoutSharedHost(all)
}

function withoutSharedPort(
  addresses: readonly string[],
): ((address: string) => string) | undefined {
  const [port] = /:\d{1,5}$/.exec(addresses[0] ?? '') ?? []
  const isShared =
    port !== undefined &&
    new Set(addresses).size > 1 &&
    addresses.every((one) => one.endsWith(port))
  if (!isShared) return undefined
  return (address) => (address.endsWith(port) ? address.slice(0, -port.length) : address)
}

function withoutSharedHost(addresses: readonly string[]): (address: string) => string {
  const [host, ...otherHosts] = new Set(addresses.map((one) => /^(.*):\d{1,5}$/s.exec(one)?.[1]))
  if (host === undefined || otherHosts.length > 0) return (address) => address
  return (address) =>
    address.startsWith(`${host}:`) ? address.slice(address.lastIndexOf(':')) : address
}
