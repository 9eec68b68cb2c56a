/** Describes memberlist's datagrams, as `describeDatagram` does for our agent's. */
import type { DatagramDescription } from '../../../agent/wire/describe-datagram.ts'
import { MemberlistDecoder } from '../../../analysis/readers/decoders/memberlist.ts'

/** The returned function yields undefined for other protocols and for encrypted datagrams. */
export function memberlistDescriber(): (bytes: Uint8Array) => DatagramDescription | undefined {
  const decoder = new MemberlistDecoder()
  let isMemberlist = false
  return (payload) => {
    const { messages, problem } = decoder.datagram(payload, '', '')
    isMemberlist ||= messages.length > 0
    // Any bytes can look like application data, so it counts only after a protocol message.
    if (!isMemberlist || (messages.length === 0 && problem !== undefined)) return undefined
    const updates = messages.filter((message) => message.kind === 'update')
    const main = messages.find((message) => 'sequence' in message)
    const news = updates.length === 0 ? '' : `, ${updates.length} news`
    if (main === undefined) return { kind: 'gossip', text: `gossip${news}`, updates }
    const { kind, sequence } = main
    const target = main.kind === 'ping-req' ? ` for ${main.target}` : ''
    return { kind, sequence, text: `${kind} #${sequence}${target}${news}`, updates }
  }
}
