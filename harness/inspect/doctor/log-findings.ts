/** What `doctor` reports about a program that prints plain logs. */
import { formatNumber } from '../../../analysis/formatting/format.ts'
import { QUIET_ADVICE } from '../../cluster/processes/startup-advice.ts'
import { type DoctorFinding, finding, requiredCheck } from '../../machine/doctor/finding.ts'
import { patternsOf } from '../../subjects/draft-patterns.ts'
import { groupNames } from '../../subjects/log-patterns.ts'
import { patternLines, type Setup, setupLines } from '../../subjects/starting-adapter.ts'
import { draftFinding } from './draft-adapter.ts'
import { describeAttempt, type PlainLog } from './learn-patterns.ts'

export const SHOWN_CHARS_MAX = 200
const LINES_SHOWN = 5

export const ALL_PEERS = finding(
  'peers',
  'ok',
  'members learn only the peers that they are given or that contact them, so the adapter gives each member all others ({peers} instead of {seeds})',
)
const STAR = finding(
  'peers',
  'warn',
  'members that join through the same seed do not log each other, so a cluster would form a star',
  'If the program gossips its member list, make it log the peers that it learns that way. Otherwise give each member all others, in the form that the program accepts: member.peers in the adapter.',
)

/** `given` is what the members were found to need before their logs were read. */
export async function plainLogFindings(
  log: PlainLog,
  typedCommand: string | undefined,
  saves: boolean,
  given: Setup,
): Promise<DoctorFinding[]> {
  const { address, lines, examples, environment, prefix = [], starRemedy } = log
  const namesPorts = Object.values(patternsOf({ ...examples, ready: undefined }))
    .map(groupNames)
    .some((groups) => groups.includes('port') && !groups.includes('host'))
  const network = namesPorts ? 'loopback' : (log.network ?? given.network)
  const setup: Setup = { ...given, environment, network }
  const typed = typedCommand && [...prefix, typedCommand].join(' ')
  const command = typed && starRemedy === 'all-peers' ? withAllPeers(typed) : typed
  const draft =
    command === undefined ? undefined : await draftFinding(command, examples, saves, setup)
  const findings = [
    ...(network !== given.network
      ? [loopbackFinding('The members log only the ports of their peers')]
      : []),
    ...remedyFindings(log, draft !== undefined),
    ...patternFindings(log),
  ]
  if (draft !== undefined && saves) return [...findings, draft]
  const detail = quoting(`${address} prints plain logs, and no ready event`, lines)
  const fields = [...setupLines(setup), ...patternLines(examples)]
  const advice = draft?.advice ?? ['Add these fields to the adapter:', '', ...fields].join('\n')
  return [...findings, { ...requiredCheck('ready', false, '', advice), detail }]
}

export function loopbackFinding(cause: string): DoctorFinding {
  const detail = `${cause.replace(/^The /, '')}, so the adapter puts them on one loopback, where there are no network faults`
  return finding('network', 'ok', detail)
}

export function withAllPeers(command: string): string {
  return command.replaceAll('{seeds}', '{peers}').replaceAll('{seedPorts}', '{peerPorts}')
}

/** What the trials found out about the program, and what the adapter does about it. */
function remedyFindings(log: PlainLog, isDrafted: boolean): DoctorFinding[] {
  const { environment, prefix = [], starRemedy, examples } = log
  const findings: DoctorFinding[] = []
  const level = describeAttempt({ environment, prefix })
  if (level !== '' && examples.alive !== undefined)
    findings.push(
      finding('log level', 'ok', `members log their peers with ${level}, so the adapter sets it`),
    )
  if (starRemedy !== undefined)
    findings.push(starRemedy === 'all-peers' && isDrafted ? ALL_PEERS : STAR)
  if (examples.rtt !== undefined)
    findings.push(
      finding(
        'RTT',
        'ok',
        'members log their RTT, so a run shows it beside the RTT of their packets',
      ),
    )
  return findings
}

/** How the patterns did on the trial's own log. */
function patternFindings(log: PlainLog): DoctorFinding[] {
  const { examples, unseen, detectedBy, crash, starRemedy, lines } = log
  if (examples.alive === undefined || crash === undefined) {
    const detail =
      lines.length === 0
        ? 'the members print nothing'
        : quoting('no line reports a peer as alive', lines)
    return [
      requiredCheck(
        'alive',
        false,
        detail,
        `${QUIET_ADVICE} Also check that it flushes after each line.`,
      ),
    ]
  }
  const findings: DoctorFinding[] = []
  const [[observer, peer] = []] = unseen
  if (observer !== undefined && starRemedy === undefined) {
    const detail = `no line of ${observer} that the pattern matches reports ${peer} as alive, so a cluster may not converge`
    findings.push(finding('alive', 'warn', detail, 'Extend patterns.alive to the line that does.'))
  }
  const waited = `${formatNumber(Math.round(crash.waitedMs / 1000))} s`
  if (examples.dead === undefined) {
    const detail = quoting(`no line reported a killed member as dead within ${waited}`, crash.lines)
    const advice =
      crash.lines.length > 0
        ? 'If one of these lines means that, write patterns.dead for it.'
        : QUIET_ADVICE
    return [...findings, requiredCheck('dead', false, detail, advice)]
  }
  const detail = `after a real crash, the pattern found the death in the logs of ${detectedBy.length} of the ${Math.max(crash.survivors, detectedBy.length)} members that knew the victim`
  const advice = `The others did not log it within ${waited}, or in other words: check with run --scenario crash.`
  const isComplete = detectedBy.length >= crash.survivors
  return [
    ...findings,
    finding('dead', isComplete ? 'ok' : 'warn', detail, isComplete ? undefined : advice),
  ]
}

function quoting(text: string, lines: readonly string[]): string {
  const shown = lines.slice(0, LINES_SHOWN).map((line) => line.slice(0, SHOWN_CHARS_MAX))
  return shown.length === 0 ? text : [`${text}:`, ...shown].join('\n')
}
