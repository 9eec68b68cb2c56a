/** What the input leaves open, and what to collect. */
import type { Diagnosis, Gap } from '../../diagnosis/diagnose.ts'
import type { Event } from '../../diagnosis/model/event.ts'
import { formatDuration, plural } from '../../figures/format.ts'
import type { Doubt } from '../document.ts'
import { countsText, locationText, referencesTo } from './evidence-text.ts'

const COLLECT =
  'Collect logs at info level from several members (Alertmanager: debug), or a capture of the gossip port.'

/** Each of these rules out the status "healthy". */
export function describeGaps(diagnosis: Diagnosis): Doubt[] {
  return distinct(diagnosis.gaps.flatMap((gap) => describeGap(gap, diagnosis)))
}

/** The gaps, followed by warnings that do not affect the status. */
export function describeWarnings(diagnosis: Diagnosis): Doubt[] {
  const { coverage, history } = diagnosis
  const clocks = [...history.clockOffsets].map(([member, seconds]) => ({
    message: `the clock of ${member} is ${formatDuration(Math.abs(seconds))} ${seconds > 0 ? 'ahead' : 'behind'}; its times were corrected`,
    advice: null,
  }))
  const assumptions = diagnosis.findings
    .flatMap(({ member }) => history.namesakeFile(member) ?? [])
    .map((file) => ({
      message: `${file}: the lines do not name their writer, and were read as one member's log`,
      advice: 'If they come from several members, pass one file per member.',
    }))
  const ofReaders = coverage.flatMap(({ warnings }) => warnings)
  return distinct([...describeGaps(diagnosis), ...assumptions, ...ofReaders, ...clocks])
}

function describeGap(gap: Gap, diagnosis: Diagnosis): Doubt | Doubt[] {
  const { coverage } = diagnosis
  const where = (events: readonly Event[]): string =>
    referencesTo(events, 1, diagnosis).map(locationText).join('')
  switch (gap.kind) {
    case 'blind-spot':
      return coverage.flatMap(({ warnings }) => warnings.filter(({ isBlindSpot }) => isBlindSpot))
    case 'unrecognized':
      return coverage
        .flatMap(({ unrecognized }) => unrecognized)
        .sort((one, other) => other.count - one.count)
        .map(({ count, example }) => ({
          message: `${plural(count, 'unrecognized gossip warning')} (${locationText(example)}): ${example.text ?? ''}`,
          advice: 'Read these lines; no rule covers them.',
        }))
    case 'dropped':
      return {
        message: `the input is too long: its oldest ${plural(gap.count, 'event')} were ignored`,
        advice: 'Diagnose a shorter time range.',
      }
    case 'unexplained':
      return {
        message: `too little evidence to explain ${countsText(gap.events)} (${where(gap.events)})`,
        advice: COLLECT,
      }
    case 'unclear-departures':
      return {
        message: `${plural(gap.events.length, 'departure')} could be either a failure or a graceful leave (${where(gap.events)})`,
        advice: 'Add the log of the member that departed.',
      }
    case 'no-gossip':
      return { message: 'no gossip or membership events were found', advice: COLLECT }
    case 'no-contact':
      return { message: 'nothing shows that two members reached each other', advice: COLLECT }
  }
}

function distinct(warnings: readonly Doubt[]): Doubt[] {
  return [
    ...new Map(warnings.map(({ message, advice }) => [message, { message, advice }])).values(),
  ]
}
