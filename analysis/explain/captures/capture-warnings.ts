/** Warnings about the blind spots of packet captures, with advice on how to capture the missing data. */
import { formatDuration, plural } from '../../formatting/format.ts'
import type { PacketObserver } from '../../packets/packet-observer.ts'
import type { CoverageWarning } from '../model/coverage.ts'
import type { CaptureSummary } from './capture-reader.ts'

export type NamedSummary = CaptureSummary & { readonly name: string }

/** Gossip must be saturated for this long to cause a warning. A burst of joins or events drains sooner. */
const SATURATED_S = 30
const CAPTURE_ADVICE =
  'Capture the gossip port on a member: tcpdump -i any -w gossip.pcap "port PORT or icmp"'
/** Up to this share of undecodable packets is treated as stray traffic, and causes no warning. */
const MALFORMED_SHARE = 0.01

/** A message and its advice, or false if the warning does not apply. */
type Problem = false | readonly [message: string, advice: string]

/** `skipped` counts the packets of all captures by reason. */
export function captureWarnings(
  captures: readonly NamedSummary[],
  observer: PacketObserver,
  skipped: Readonly<Record<string, number>>,
  hasKeys: boolean,
): CoverageWarning[] {
  const { counts, probes, saturation } = observer
  const { understood, 'out-of-order': unordered } = counts.packets
  const { truncated = 0, encrypted = 0, tls = 0, malformed = 0 } = skipped
  const snapLength = captures.find((capture) => capture.snapLength !== undefined)?.snapLength
  const snap = snapLength === undefined ? 'the snap length' : `a snap length of ${snapLength} bytes`
  const hasGossip = understood + truncated + encrypted + tls > 0
  const hasOnlyTcp =
    hasGossip && counts.datagrams.understood + counts.datagrams.unread + tls + truncated === 0
  const blindSpots: Problem[] = [
    truncated > 0 && [
      `${plural(truncated, 'packet')} truncated by ${snap}`,
      'Capture whole packets: tcpdump -s 0',
    ],
    encrypted > 0 && [
      `${plural(encrypted, 'packet')} could not be decrypted${hasKeys ? ' with the given keys' : ''}`,
      `Pass ${hasKeys ? 'every key in the keyring' : 'the gossip key'} with --key-file.`,
    ],
    tls > 0 && [
      `${plural(tls, 'packet')} with TLS cannot be decrypted`,
      "Use the members' logs instead.",
    ],
    malformed > MALFORMED_SHARE * understood && [
      `${plural(malformed, 'packet')} on a gossip port could not be decoded`,
      'Check which other programs send to that port.',
    ],
    unordered > 0 && [
      `${plural(unordered, 'packet')} out of time order`,
      "Sort the capture with Wireshark's reordercap.",
    ],
    saturation.longestS >= SATURATED_S && [
      `gossip was full of application messages for ${formatDuration(saturation.longestS)}; packets cannot show whether queues overflowed`,
      'Search the logs for "queue depth" and "queue full".',
    ],
    probes.isOneSided &&
      truncated === 0 && [
        'most acks have no matching ping: the capture may have only one direction',
        'Capture without src, dst or -Q filters.',
      ],
    !hasGossip && ['no gossip packets (memberlist or swimbench) were found', CAPTURE_ADVICE],
    hasOnlyTcp && [
      'only TCP connections were captured, so successful probes do not show',
      CAPTURE_ADVICE,
    ],
  ]
  const warnings = [...captures.flatMap(fileWarnings), ...warningsOf(blindSpots, true)]
  const isUsable = !warnings.some(({ isBlindSpot }) => isBlindSpot)
  return isUsable ? [...warnings, ...warningsOf(caveats(observer), false)] : warnings
}

/** Limits of a capture that is otherwise usable. */
function caveats(observer: PacketObserver): Problem[] {
  const { missedPings } = observer.probes
  const unsynced = observer.counts.products.has('memberlist') ? observer.unsyncedMembers() : 0
  return [
    missedPings > 0 && [
      `the capture lacks ${plural(missedPings, 'answered ping')}, so a missing ack alone was not counted as a failed probe`,
      'If tcpdump reported dropped packets, enlarge its buffer: tcpdump -B 65536',
    ],
    unsynced > 0 && [
      `no periodic state sync was captured for ${plural(unsynced, 'member')}, so blocked TCP or an MTU problem there would not show`,
      'Capture for longer or on those members, or add their logs.',
    ],
  ]
}

function warningsOf(problems: readonly Problem[], isBlindSpot: boolean): CoverageWarning[] {
  return problems.flatMap((one) => (one ? { message: one[0], advice: one[1], isBlindSpot } : []))
}

function fileWarnings({ name, frames, damage, unknownLinkTypes }: NamedSummary): CoverageWarning[] {
  const warnings: CoverageWarning[] = [...unknownLinkTypes].map(([linkType, count]) => ({
    message: `${name}: link type ${linkType} is not supported (${plural(count, 'packet')})`,
    advice: CAPTURE_ADVICE,
    isBlindSpot: true,
  }))
  if (damage !== undefined) {
    const message = `${name} is damaged after packet ${frames}: ${damage.reason}`
    warnings.push({ message, advice: null, isBlindSpot: !damage.isAtEnd })
  } else if (frames === 0)
    warnings.push({ message: `${name} has no packets`, advice: null, isBlindSpot: false })
  return warnings
}

export function clockWarning(name: string, aheadS: number): CoverageWarning {
  const offset = `${formatDuration(Math.abs(aheadS))} ${aheadS > 0 ? 'ahead' : 'behind'}`
  return {
    message: `the clock of ${name} is ${offset}; its timestamps were corrected`,
    advice: null,
    isBlindSpot: false,
  }
}

export function gapWarning(fromS: number, toS: number): CoverageWarning {
  const message = `no capture covers the ${formatDuration(toS - fromS)} after ${new Date(fromS * 1000).toISOString()}`
  return { message, advice: 'Add the captures of that time, if there are any.', isBlindSpot: false }
}
