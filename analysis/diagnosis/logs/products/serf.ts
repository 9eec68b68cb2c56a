/** Messages of the Serf library, which Consul and Nomad embed, and of the Serf agent. */
import { joinFailures, standardAddress } from './go-errors.ts'
import {
  harmless,
  joined,
  type MessageParser,
  type MessageTable,
  membership,
  seedsIn,
  selfEvent,
  undecodableState,
} from './message-table.ts'

const STATES = { Join: 'alive', Failed: 'dead', Leave: 'left', Reap: 'reaped' } as const

const memberEvent: MessageParser = ([event, name, address], { text }) => {
  const fact = membership(STATES[event as keyof typeof STATES], name, address)
  if (fact === undefined || !text.includes('Leave (forced)')) return fact
  // Serf logs a forced leave only for a member that it considers failed.
  return [{ kind: 'membership', state: 'dead', subject: name, isRestated: true }, fact]
}

export const serf: MessageTable = {
  product: 'serf',
  hint: /[sS]erf|EventMember|Node name|(?:Bind|Advertise) addr|[jJ]oin|racefully shut|node removal/,
  gossipLogger: /[ .]serf(?:$| |\.[lw]an)/,
  rows: [
    // A name can contain spaces, so the address marks its end.
    [
      /EventMember(Join|Failed|Leave|Reap)(?: \(forced\))?: ([^"=\n]{1,256}?) (\d+\.\d+\.\d+\.\d+|[\da-f]*:[\da-f]*:[\da-f:.]+)/,
      memberEvent,
    ],
    [/EventMember(Join|Failed|Leave|Reap)(?: \(forced\))?: ([^\s"]+)/, memberEvent],
    [
      /Name conflict for '([^']+)' both (\S+) and (\S+)/,
      ([subject, ...addresses]) => ({
        kind: 'name-conflict',
        subject,
        addresses: addresses.map(standardAddress),
      }),
    ],
    [
      /name conflicts with another node at (\S+)\. /,
      ([address]) => ({
        kind: 'name-conflict',
        subject: '',
        addresses: [standardAddress(address)],
      }),
    ],
    [/minority in name conflict/, () => ({ kind: 'name-conflict', subject: '', addresses: [] })],
    [
      /(?:Intent|Event|Query) queue depth|timed out broadcasting node removal/,
      () => ({ kind: 'overload', isBacklog: true, subject: '' }),
    ],
    // The member is hundreds of events behind its peers.
    [/received old (?:event|query)/, selfEvent('overload')],
    // Serf reconnects only to members that it considers failed.
    [
      /attempting reconnect to (\S.{0,255}?) (\S+:\d+)/,
      ([subject, address]) => ({
        kind: 'membership',
        state: 'dead',
        subject,
        address,
        isRestated: true,
      }),
    ],
    [
      /(?:^|serf: )(?:Error decoding \w|Received message of unknown type|Remote state (?:is zero|has bad)|Failed to decode (?:remote state|tags|coordinate)|Unsupported ping version)/,
      (groups, message) => (message.isGossipLogger ? undecodableState(groups, message) : undefined),
    ],
    [
      /^joining: (\[\S.{0,2000}\]) replay: /,
      ([list]) => ({ kind: 'self', subject: '', seeds: seedsIn(list) }),
    ],
    [/Re-joined to previously known node/, joined],
    [/Starting Serf agent\.|Serf agent starting/, selfEvent('started')],
    [
      /Shutdown without a Leave|requesting (?:graceful leave from Serf|serf shutdown)/,
      selfEvent('stopping'),
    ],
    [
      /^Bind addr: ['"]?([^'"\s]+)/,
      ([bindAddress]) => ({ kind: 'self', subject: '', bindAddress }),
    ],
    [/^Advertise addr: ['"]?([^'"\s]+)/, ([address]) => ({ kind: 'self', subject: '', address })],
    // Failing to re-join known nodes is harmless, because a new member with an empty snapshot logs it too.
    [
      /Serf shutdown detected|re-join any previously known|waiting for (?:graceful leave|leave broadcast)|reply for non-running query|Ignoring snapshot coordinates|query reply ID mismatch|deliver query response|Rejected coordinate from/,
      harmless,
    ],
  ],
  sharedRows: [
    [/(?:^Node name: |Node name: ['"])([^'"\s]+)/, ([subject]) => ({ kind: 'self', subject })],
    [/^joined: [1-9]\d* nodes|^Join (?:\w+ )?completed/, joined],
    [
      /^error joining: |^[Jj]oin (?:\w+ )?failed|maximum retry join|max join.{0,5} retry exhausted/,
      joinFailures,
    ],
    [/Gracefully shutting down agent/, selfEvent('stopping')],
  ],
}
