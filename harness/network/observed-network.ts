/** What every network whose packets swimbench sees can tell: a virtual network, or a loopback interface. */
import type { Forwarding, MemberTraffic } from '../../analysis/records/traffic.ts'
import type { Contacts, NetworkUsage } from './messages.ts'

export interface ObservedNetwork extends AsyncDisposable {
  /** Rejects if the network fails or its packets can no longer be written. Never resolves. */
  readonly failed: Promise<never>
  /** On loopback it is always the kernel. */
  readonly forwarding: Forwarding
  /** The network's processes on this machine. */
  readonly pids: readonly number[]
  traffic(): Promise<readonly MemberTraffic[]>
  received(): Promise<readonly MemberTraffic[]>
  contacts(): Promise<readonly Contacts[]>
  /** The usage since the last call, or since the network was opened. */
  usage(): Promise<NetworkUsage>
  /** Puts off the observing of packets until the next call of any other method. They keep their timestamps. */
  rest?(): Promise<void>
}
