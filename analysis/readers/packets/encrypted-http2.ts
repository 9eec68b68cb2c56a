/** What the sizes of TLS records show of the HTTP/2 frames in them. A short message can have any of these sizes too. */
import { asciiText } from '../ascii.ts'
import { uint16 } from './bytes.ts'
import type { Packet } from './packet.ts'

/** `ping` may be control frames with a PING or its acknowledgement, and `control` may be others. */
export type FrameGuess = 'ping' | 'control' | 'message'

const [HANDSHAKE, APPLICATION_DATA, CLIENT_HELLO, CLIENT_KEY_EXCHANGE] = [22, 23, 1, 16]
const RECORD_HEADER_BYTES = 5
/** What AES-GCM adds to the content of a record. */
const OVERHEAD_BYTES = { tls13: 17, tls12: 24 }
/** A WINDOW_UPDATE has 13 bytes and a PING 17. Up to three of them are written together. An acknowledgement of SETTINGS has 9. */
const CONTENT_BYTES = { ping: [17, 30, 34, 43, 47], control: [9, 13, 26] }

export class EncryptedHttp2 {
  #overheadBytes = OVERHEAD_BYTES.tls13

  /** The client's list of protocols is not encrypted. */
  static isOfferedIn({ payload }: Packet): boolean {
    const isHello = payload[0] === HANDSHAKE && payload[RECORD_HEADER_BYTES] === CLIENT_HELLO
    return isHello && asciiText(payload, 0, payload.length).includes('\x02h2')
  }

  guess({ payload, length }: Packet): FrameGuess {
    if (payload[0] === HANDSHAKE && payload[RECORD_HEADER_BYTES] === CLIENT_KEY_EXCHANGE)
      this.#overheadBytes = OVERHEAD_BYTES.tls12
    let guess: FrameGuess = 'control'
    for (let at = 0; at < length; at += RECORD_HEADER_BYTES + uint16(payload, at + 3)) {
      if (payload[at] !== APPLICATION_DATA) return 'message'
      const bytes = uint16(payload, at + 3) - this.#overheadBytes
      if (CONTENT_BYTES.ping.includes(bytes)) guess = 'ping'
      else if (!CONTENT_BYTES.control.includes(bytes)) return 'message'
    }
    return guess
  }
}
