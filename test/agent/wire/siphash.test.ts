/** Checks SipHash-2-4 against its authors' published test vectors. */
import assert from 'node:assert/strict'
import { test } from 'node:test'
import { SipHash } from '../../../agent/wire/siphash.ts'

const KEY = Uint8Array.from({ length: 16 }, (_, at) => at)
/** The reference tags of the messages 00, 00 01, 00 01 02 …, starting with the message of eight bytes. */
const TAGS = [
  0x93f5f5799a932462n,
  0x9e0082df0ba9e4b0n,
  0x7a5dbbc594ddb9f3n,
  0xf4b32f46226bada7n,
  0x751e8fbc860ee5fbn,
  0x14ea5627c0843d90n,
  0xf723ca908e7af2een,
  0xa129ca6149be45e5n,
  0x3f2acc7f57c29bdbn,
  0x699ae9f52cbe4794n,
  0x4bc1b3f0968dd39cn,
  0xbb6dc91da77961bdn,
  0xbed65cf21aa2ee98n,
  0xd0f2cbb02e3b67c7n,
  0x93536795e3a33e88n,
  0xa80c038ccd5ccec8n,
  0xb8ad50c6f649af94n,
  0xbce192de8a85b8ean,
  0x17d835b85bbb15f3n,
  0x2f2e6163076bcfadn,
  0xde4daaaca71dc9a5n,
  0xa6a2506687956571n,
  0xad87a3535c49ef28n,
  0x32d892fad841c342n,
  0x7127512f72f27ccen,
  0xa7f32346f95978e3n,
  0x12e0b01abb051238n,
  0x15e034d40fa197aen,
  0x314dffbe0815a3b4n,
  0x027990f029623981n,
  0xcadcd4e59ef40c4dn,
  0x9abfd8766a33735cn,
  0x0e3ea96b5304a7d0n,
  0xad0c42d6fc585992n,
  0x187306c89bc215a9n,
  0xd4a60abcf3792b95n,
  0xf935451de4f21df2n,
  0xa9538f0419755787n,
  0xdb9acddff56ca510n,
  0xd06c98cd5c0975ebn,
  0xe612a3cb9ecba951n,
  0xc766e62cfcadaf96n,
  0xee64435a9752fe72n,
  0xa192d576b245165an,
  0x0a8787bf8ecb74b2n,
  0x81b3e73d20b49b6fn,
  0x7fa8220ba3b2ecean,
  0x245731c13ca42499n,
  0xb78dbfaf3a8d83bdn,
  0xea1ad565322a1a0bn,
  0x60e61c23a3795013n,
  0x6606d7e446282b93n,
  0x6ca4ecb15c5f91e1n,
  0x9f626da15c9625f3n,
  0xe51b38608ef25f57n,
  0x958a324ceb064572n,
]

test('every published message of eight bytes and more has its published tag', () => {
  const hash = new SipHash(KEY)
  for (const [more, tag] of TAGS.entries()) {
    // Somewhere in a larger buffer, as in a batch of datagrams.
    const bytes = Uint8Array.from({ length: 3 + more + 5 }, (_, at) => 8 + at - 3)
    hash.run(0x03020100, 0x07060504, bytes, 3, 3 + more)
    assert.equal(BigInt.asUintN(32, BigInt(hash.low)), tag & 0xffffffffn, `${8 + more} bytes, low`)
    assert.equal(BigInt.asUintN(32, BigInt(hash.high)), tag >> 32n, `${8 + more} bytes, high`)
  }
})
