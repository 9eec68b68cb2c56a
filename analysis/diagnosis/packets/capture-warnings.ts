/** Warnings about the blind spots of packet captures, with advice on how to capture the missing data. */
import { formatDuration, plural } from '../../formatting/format.ts'
import type { CaptureSummary } from '../../readers/packets/capture-reader.ts'
import type { CoverageWarning } from '../model/coverage.ts'

export type NamedSummary = CaptureSummary & { readonly name: string }

type Totals = {
  readonly understood: number
  readonly skipped: Readonly<Record<string, number>>
  readonly hasKeys: boolean
  readonly isOneSided: boolean
  readonly missedPings: number
  readonly datagrams: number
  readonly saturatedS: number
  readonly unsynced: number
}

/** Gossip must be saturated for this long to cause a warning. A burst of joins or events drains sooner. */
const SATURATED_S = 30
const CAPTURE_ADVICE =
  'Capture the gossip port on a member: tcpdump -i any -w gossip.pcap "port PORT or icmp"'
/** Up to this share of undecodable packets is treated as stray traffic, and causes no warning. */
const MALFORMED_SHARE = 0.01

export function captureWarnings(
  captures: readonly NamedSummary[],
  totals: Totals,
): CoverageWarning[] {
  const { understood, skipped, hasKeys, isOneSided, saturatedS } = totals
  const {
    truncated = 0,
    encrypted = 0,
    tls = 0,
    malformed = 0,
    'out-of-order': unordered = 0,
  } = skipped
  const warnings = captures.flatMap(fileWarnings)
  const warn = (message: string, advice: string) =>
    warnings.push({ message, advice, isBlindSpot: true })
  const snapLength = captures.find((capture) => capture.snapLength !== undefined)?.snapLength
  if (truncated > 0) {
    const cause =
      snapLength === undefined ? 'the snap length' : `a snap length of ${snapLength} bytes`
    warn(
      `${plural(truncated, 'packet')} truncated by ${cause}`,
      'Capture whole packets: tcpdump -s 0',
    )
  }
  if (encrypted > 0) {
    warn(
      `${plural(encrypted, 'packet')} could not be decrypted${hasKeys ? ' with the given keys' : ''}`,
      `Pass ${hasKeys ? 'every key in the keyring' : 'the gossip key'} with --key-file.`,
    )
  }
  if (tls > 0)
    warn(`${plural(tls, 'packet')} with TLS cannot be decrypted`, "Use the members' logs instead.")
  if (malformed > MALFORMED_SHARE * understood) {
    warn(
      `${plural(malformed, 'packet')} on a gossip port could not be decoded`,
      'Check which other programs send to that port.',
    )
  }
  if (unordered > 0) {
    warn(
      `${plural(unordered, 'packet')} out of time order`,
      "Sort the capture with Wireshark's reordercap.",
    )
  }
  if (saturatedS >= SATURATED_S) {
    warn(
      `gossip was full of application messages for ${formatDuration(saturatedS)}; packets cannot show whether queues overflowed`,
      'Search the logs for "queue depth" and "queue full".',
    )
  }
  if (isOneSided && truncated === 0) {
    warn(
      'most acks have no matching ping: the capture may have only one direction',
      'Capture without src, dst or -Q filters.',
    )
  }
  if (understood + truncated + encrypted + tls === 0)
    warn('no gossip packets (memberlist or swimbench) were found', CAPTURE_ADVICE)
  else if (totals.datagrams + tls + truncated === 0)
    warn('only TCP connections were captured, so successful probes do not show', CAPTURE_ADVICE)
  return warnings.some(({ isBlindSpot }) => isBlindSpot)
    ? warnings
    : [...warnings, ...caveats(totals)]
}

/** Limits of a capture that is otherwise usable. */
function caveats({ missedPings, unsynced }: Totals): CoverageWarning[] {
  const warnings: CoverageWarning[] = []
  if (missedPings > 0) {
    warnings.push({
      message: `the capture lacks ${plural(missedPings, 'answered ping')}, so a missing ack alone was not counted as a failed probe`,
      advice: 'If tcpdump reported dropped packets, enlarge its buffer: tcpdump -B 65536',
      isBlindSpot: false,
    })
  }
  if (unsynced > 0) {
    warnings.push({
      message: `no periodic state sync was captured for ${plural(unsynced, 'member')}, so blocked TCP or an MTU problem there would not show`,
      advice: 'Capture for longer or on those members, or add their logs.',
      isBlindSpot: false,
    })
  }
  return warnings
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
