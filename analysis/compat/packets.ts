/** The packet readers of `swimbench/analysis` as released in 0.2.0. */

export { isPacketFile, PacketFileParser } from '../explain/captures/packet-file.ts'
export {
  type MemberlistDatagram,
  readMemberlistDatagram,
} from '../readers/memberlist/datagram.ts'
export type { Unseal } from '../readers/memberlist/envelope.ts'
export type { MemberlistMessage } from '../readers/memberlist/message.ts'
