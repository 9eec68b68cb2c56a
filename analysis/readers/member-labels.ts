/** Parses member labels: addresses, generated ids and random suffixes. */

export type Address = { readonly host: string; readonly port: string | undefined }

/** People mask octets before they share a log, as in `10.x.0.2`. With its last octet, an address still tells hosts apart. */
const IPV4 = /^((?:[\dxX]{1,3}\.){3}\d{1,3})(?::(\d{1,5}))?$/
const BRACKETED_IPV6 = /^\[([\da-f:.]+)(?:%\w+)?\](?::(\d{1,5}))?$/i
const BARE_IPV6 = /^((?:[\da-f]{0,4}:){2,7}[\da-f.]*)$/i

/** Returns undefined if the label is not an IP address. */
export function parseAddress(label: string): Address | undefined {
  const [, host, port] =
    IPV4.exec(label) ?? BRACKETED_IPV6.exec(label) ?? BARE_IPV6.exec(label) ?? []
  return host === undefined ? undefined : { host, port }
}

export function hostOf(label: string): string {
  return parseAddress(label)?.host ?? label
}

/** An id that a process generates at each start: Alertmanager's ULID or Docker's node id. */
export function isGeneratedId(label: string): boolean {
  return /^(?:[0-7][0-9A-Z]{25}|[0-9a-f]{12})$/.test(label)
}

/** dskit and older Docker versions append a random suffix to the host name at each start. */
export function withoutRandomSuffix(label: string): string {
  return label.replace(/-(?:[0-9a-f]{8}|[0-9a-f]{12})$/, '')
}

export function isLoopback(host: string): boolean {
  return host.startsWith('127.') || host === '::1'
}

export function isWildcard(host: string): boolean {
  return host === '0.0.0.0' || host === '::'
}

/** Whether a seed, with or without a port, leads to the host that uses it. */
export function isThisHost(seed: string): boolean {
  return /^(?:127\.[\d.]+|0\.0\.0\.0|\[::1?\]|::1?$|localhost)?(?::\d+)?$/.test(seed)
}

/** No peer can send to the unspecified address, or to a link-local one without its zone. */
export function isUnusable(address: string): boolean {
  return isWildcard(hostOf(address)) || /^\[?fe[89ab][\da-f]:[^%]*$/i.test(address)
}

const WORDS_MAX = 16

/** Returns every sequence of consecutive words in a label, longest first. */
export function phrasesIn(label: string): string[] {
  const words = [...label.matchAll(/[\p{L}\p{N}]+/gu)].slice(-WORDS_MAX)
  return words
    .flatMap((first, index) =>
      words.slice(index).map((last) => label.slice(first.index, last.index + last[0].length)),
    )
    .sort((one, other) => other.length - one.length)
}
