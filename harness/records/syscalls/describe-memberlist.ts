/** Describes the datagrams of Serf and others around memberlist, as `describeDatagram` does those of our agents. */
import type { DatagramDescription } from '../../../agent/wire/describe-datagram.ts'
import type { Statement } from '../../cluster/eyewitness/language.ts'
import { memberlist } from '../../cluster/eyewitness/memberlist.ts'

/** Undefined for what is something else, or encrypted. */
export function memberlistDescriber(): (bytes: Uint8Array) => DatagramDescription | undefined {
  const read = memberlist()
  let isSpoken = false
  return (payload) => {
    const { statements, problem } = read({ protocol: 'udp', from: '', to: '', payload })
    isSpoken ||= statements.length > 0
    // What programs tell each other through memberlist has no form of its own: any bytes could be that.
    if (!isSpoken || (statements.length === 0 && problem !== undefined)) return undefined
    const updates = statements.filter((statement) => statement.kind === 'news')
    const main = statements.find((statement) => statement.kind !== 'news')
    const news = updates.length === 0 ? '' : `, ${updates.length} news`
    if (main === undefined) return { kind: 'gossip', text: `gossip${news}`, updates }
    const { kind, sequence } = main
    return { kind, sequence, text: `${kind} #${sequence}${whom(main)}${news}`, updates }
  }
}

function whom(statement: Statement): string {
  return statement.kind === 'ping-req' ? ` for ${statement.target}` : ''
}
