/** An adapter's packet decoder: a built-in one by name, or its own, completed with defaults. */
import { supersedes } from '../../agent/protocol/precedence.ts'
import type { Decoded, Decoder } from '../../analysis/readers/decoders/decoder.ts'
import { MemberlistDecoder } from '../../analysis/readers/decoders/memberlist.ts'
import { messageOf } from '../machine/errors.ts'
import type { Adapter, PacketDecoder } from './adapter.ts'
import { swimbenchDecoder } from './swimbench-decoder.ts'

export function decoderOf(decoder: NonNullable<Adapter['decoder']>): () => Decoder {
  if (decoder === 'memberlist') return () => new MemberlistDecoder()
  if (decoder === 'swimbench') return () => swimbenchDecoder
  return () => withDefaults(decoder())
}

function withDefaults(userDecoder: PacketDecoder): Decoder {
  return {
    product: 'custom',
    defaultPorts: [],
    countsPings: userDecoder.countsPings ?? false,
    datagram: (payload, from, to) =>
      catchAsProblem(() => validateDecoded(userDecoder.datagram(payload, from, to))),
    stream: (bytes, context) =>
      catchAsProblem(() => {
        const decoded = userDecoder.stream?.(bytes, context)
        return decoded === undefined || decoded === 'incomplete'
          ? decoded
          : validateDecoded(decoded)
      }),
    supersedes: userDecoder.supersedes?.bind(userDecoder) ?? supersedes,
  }
}

/** Users' files are loaded without a type check. */
function validateDecoded(decoded: Decoded): Decoded {
  if (Array.isArray(decoded?.messages) && decoded.messages.every((one) => one?.kind)) return decoded
  throw new Error('the decoder must return { messages: [{ kind, … }] }')
}

/** A packet that makes the decoder throw is counted as unreadable, with the reason. */
function catchAsProblem<T>(decode: () => T): T | Decoded {
  try {
    return decode()
  } catch (error) {
    return { messages: [], problem: messageOf(error) }
  }
}
