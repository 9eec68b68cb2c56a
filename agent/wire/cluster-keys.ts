/**
 * Derives a cluster's keys from its secret and its name. Datagrams and streams have separate keys, so that a tag made
 * for one is invalid on the other.
 *
 * Without a secret, the keys depend on the name alone. That rejects corrupted messages and stray ones from other
 * clusters, but not an attacker, who can be assumed to know the name.
 */
import { hkdfSync } from 'node:crypto'
import { SipHash } from './siphash.ts'

export type ClusterKeys = { readonly datagrams: SipHash; readonly streams: SipHash }

const KEY_BYTES = 16

export function clusterKeys(name: string, secret = ''): ClusterKeys {
  const keyFor = (purpose: string) =>
    new SipHash(
      new Uint8Array(hkdfSync('sha256', secret, '', `swimbench ${purpose} ${name}`, KEY_BYTES)),
    )
  return { datagrams: keyFor('datagrams'), streams: keyFor('streams') }
}
