/** The packet readers of `swimbench/analysis` as released in 0.2.0. */
export {
  type MemberlistDatagram,
  readMemberlistDatagram,
} from '../readers/memberlist/datagram.ts'
export type { Unseal } from '../readers/memberlist/envelope.ts'
export type { MemberlistMessage } from '../readers/memberlist/message.ts'
export { isPacketFile, PacketFileParser } from '../readers/packet-file/packet-file.ts'
