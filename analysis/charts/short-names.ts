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
  const hosts = new Set<string>()
  let allHavePorts = true
  for (const address of addresses) {
    const colon = address.lastIndexOf(':')
    if (!/^:\d{1,5}$/.test(address.slice(colon))) allHavePorts = false
    hosts.add(address.slice(0, colon))
  }
  if (hosts.size !== 1 || !allHavePorts) return (address) => address
  const [host = ''] = hosts
  return (address) =>
    address.startsWith(`${host}:`) ? address.slice(address.lastIndexOf(':')) : address
}
