/** The built-in agent acks a plain ping before its protocol sees it, so the RTT leaves out the protocol's handling. */
import type { RunRecord } from '../../records/run-record.ts'

export const EARLY_ACK_NOTE =
  'The agent acks a ping before processing it; --context-on-wire times that too.'

/** Only the Linux transport does so, and a ping with a trace context is not plain. */
export function acksEarly({ implementation, measuredUnder, world }: RunRecord): boolean {
  const { name, transport } = implementation
  return (
    name === 'swimbench' &&
    transport === 'ffi' &&
    world !== 'simulated' &&
    !measuredUnder.contextOnWire
  )
}
