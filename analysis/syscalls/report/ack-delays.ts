/** Names the calls that wait between a ping and its ack, on either side of a probe. */
import { formatCount, formatDuration } from '../../formatting/format.ts'
import type { SyscallReport } from '../../records/syscall-report.ts'
import { DELAY_NS_MIN, DELAY_SHARE_MIN } from '../metrics/ack-waits.ts'

type AckDelay = { readonly name: string; readonly text: string }

const NAMED_MAX = 2
/** A prober must wait for its ack somewhere. These are the waits that the ack's arrival does not end. */
const UNINTERRUPTED_WAIT = /sleep|sync|^flock$/

export function ackDelays({ ackWaits, protocol }: SyscallReport): AckDelay[] {
  const { acks = 0, isInferred = false, calls = [] } = ackWaits ?? {}
  const between = isInferred ? 'a request and sending its reply' : 'a ping and sending its ack'
  const all = `${formatCount(acks)} ${isInferred ? 'inferred replies' : 'acks'}`
  const answering = calls.map(({ name, acks: delayed, waitS }) => ({
    name,
    text: `The member waits ${formatDuration(waitS)} in ${name} between receiving ${between} (${formatCount(delayed)} of ${all})`,
  }))
  const leastS = Math.max(DELAY_NS_MIN / 1e9, DELAY_SHARE_MIN * (protocol?.cycles.rtt.meanS ?? 0))
  const probing = (protocol?.cycles.byCall ?? [])
    .filter(({ name, waitS }) => UNINTERRUPTED_WAIT.test(name) && waitS >= leastS)
    .filter(({ name }) => !calls.some((call) => call.name === name))
    .map(({ name, waitS }) => ({
      name,
      text: `On average, the member waits ${formatDuration(waitS)} in ${name} between sending a ping and reading its ack`,
    }))
  return [...answering, ...probing].slice(0, NAMED_MAX)
}
