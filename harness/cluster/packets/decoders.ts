/** The registry of decoders. It is in the harness because decoders may need Node's ciphers or the agent's codec. */
import type { Decoder } from '../../../analysis/readers/decoders/decoder.ts'
import { MemberlistDecoder } from '../../../analysis/readers/decoders/memberlist.ts'
import { swimbenchDecoder } from '../../subjects/swimbench-decoder.ts'
import { unsealWith } from './unseal.ts'

/** They are tried in this order. */
export function createDecoders(keys: readonly Uint8Array[]): Decoder[] {
  return [new MemberlistDecoder(keys.length === 0 ? undefined : unsealWith(keys)), swimbenchDecoder]
}
