/** Datagrams captured from Debian's Serf 0.9.4, with the members `realserf` and `fakenode` on 127.0.0.1. */

export const DATAGRAMS = {
  ping: '0085a44e6f6465a866616b656e6f6465a55365714e6f01aa536f7572636541646472a47f000001aa536f757263654e6f6465a87265616c73657266aa536f75726365506f7274cd461a',
  ack: '0282a75061796c6f6164c0a55365714e6fcd022c',
  nack: '0b81a55365714e6fcd022b',
  suspect: '0383a446726f6da87265616c73657266ab496e6361726e6174696f6e01a44e6f6465a866616b656e6f6465',
  alive:
    '0cfb54f6800486a441646472a47f000001ab496e6361726e6174696f6e02a44d657461a2ff80a44e6f6465a87265616c73657266a4506f7274cd461aa356736ea6010502020505',
  user: '080384a24343c3a54c54696d6501a44e616d65a66465706c6f79a75061796c6f6164aa7061796c6f6164313233',
  compressed: '0982a4416c676f00a3427566b70005083a05254c1e366fc29001566a4a99384ede8c0908',
} as const

export function datagram(name: keyof typeof DATAGRAMS): Uint8Array {
  return Buffer.from(DATAGRAMS[name], 'hex')
}

/** Packs several messages into a memberlist compound message. */
export function compound(parts: readonly Uint8Array[]): Uint8Array {
  const lengths = parts.flatMap(({ length }) => [length >> 8, length & 0xff])
  return Buffer.concat([Uint8Array.of(7, parts.length, ...lengths), ...parts])
}
