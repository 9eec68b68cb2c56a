/** What `doctor` reports about a program that prints plain logs. */
import { type DoctorCheck, doctorCheck, requiredCheck } from '../machine/doctor/doctor-check.ts'
import { groupNames } from '../subjects/log-patterns.ts'
import { mapCommands } from '../subjects/typed-commands.ts'
import { restartChecks, withAllPeers } from './command-forms.ts'
import { deathCheck, SHOWN_CHARS_MAX, shownRivals } from './death-check.ts'
import { draftCheck } from './draft-adapter.ts'
import { type Examples, patternsOf } from './draft-patterns.ts'
import type { PlainLog } from './learn-patterns.ts'
import { describeLaunch } from './log-settings.ts'
import { FIX_EXIT } from './log-trial.ts'
import { mayBeDeath, type Rival } from './patterns/choose-dead.ts'
import { patternLines, type Setup, setupLines } from './starting-adapter.ts'

const LINES_SHOWN = 5

export const ALL_PEERS = doctorCheck(
  'peers',
  'ok',
  'members learn only the peers that they are given or that contact them, so the adapter gives each member all others ({peers})',
)
const STAR = doctorCheck(
  'peers',
  'warn',
  'members that join through the same seed do not log each other, so a cluster would form a star',
  'If the program gossips its member list, make it log the peers that it learns that way. Otherwise give each member all others, in the form that the program accepts: {peers} in the command, or member.peers in the adapter.',
)

/** `given` is what the members were found to need before their logs were read. */
export async function plainLogChecks(
  log: PlainLog,
  typedCommand: string | undefined,
  saves: boolean,
  given: Setup,
): Promise<DoctorCheck[]> {
  const { address, lines, environment, prefix = [], starRemedy, restart } = log
  const examples = provedExamples(log)
  const namesPorts = Object.values(
    patternsOf({ ...examples, ready: undefined, suspect: undefined }),
  )
    .map(groupNames)
    .some((groups) => groups.includes('port') && !groups.includes('host'))
  const network = namesPorts ? 'loopback' : (log.network ?? given.network)
  const setup: Setup = {
    ...given,
    environment,
    network,
    takesOneSeed: restart?.kind === 'one-seed',
  }
  const typed = typedCommand && mapCommands(typedCommand, (one) => [...prefix, one].join(' '))
  const command = typed && starRemedy === 'all-peers' ? withAllPeers(typed) : typed
  const drafted = { ...examples, rivals: offeredRivals(log) }
  const draft = command === undefined ? undefined : await draftCheck(command, drafted, saves, setup)
  const checks = [
    ...(network !== given.network
      ? [loopbackCheck('The members log only the ports of their peers')]
      : []),
    ...remedyChecks(log, draft !== undefined),
    ...aliveChecks(log, examples),
    log.survivorExit === undefined ? deathCheck(log) : exitCheck(log.survivorExit),
    ...(restart ? restartChecks(restart) : []),
  ]
  if (draft !== undefined && saves) return [...checks, draft]
  const detail = quoting(`${address} prints plain logs, and no ready event`, lines)
  const fields = [...setupLines(setup), ...patternLines(drafted)]
  const advice = draft?.advice ?? ['Add these fields to the adapter:', '', ...fields].join('\n')
  return [...checks, { ...requiredCheck('ready', false, '', advice), detail }]
}

/** Beside a proved death, only its close rivals are worth a choice. */
function offeredRivals({ death: { chosen, rivals } }: PlainLog): Rival[] {
  return shownRivals(chosen.length > 0 ? rivals.filter(mayBeDeath) : rivals)
}

function exitCheck(exit: string): DoctorCheck {
  const detail = `failure detection is unknown: after a peer's crash, ${exit}`
  const advice = `${FIX_EXIT} Steady runs and profiles work without failure detection.`
  return { ...requiredCheck('dead', false, '', advice), detail }
}

export function loopbackCheck(cause: string): DoctorCheck {
  const detail = `${cause.replace(/^The /, '')}, so the adapter puts them on one loopback, where there are no network faults`
  return doctorCheck('network', 'ok', detail)
}

/**
 * Without deaths, a member's view would only grow. With only some of the joins, every run would wait in vain for the
 * cluster to converge, so those are kept only for a real star, or to link the id in a death's line to its member.
 */
function provedExamples({ examples, unseen, starRemedy }: PlainLog): Examples {
  const { ready, suspect, dead, rtt } = examples
  if (dead === undefined) return { rtt }
  const linksIds = dead.id !== undefined && ready?.id === undefined
  const keepsJoins = unseen.length === 0 || starRemedy !== undefined || linksIds
  return keepsJoins ? examples : { ready, suspect, dead, rtt }
}

/** What the trials found out about the program, and what the adapter does about it. */
function remedyChecks(log: PlainLog, isDrafted: boolean): DoctorCheck[] {
  const { environment, prefix = [], starRemedy, examples } = log
  const checks: DoctorCheck[] = []
  const level = describeLaunch({ environment, prefix })
  if (level !== '')
    checks.push(
      doctorCheck('log level', 'ok', `the trial ran with ${level}, so the adapter sets it`),
    )
  if (starRemedy !== undefined)
    checks.push(starRemedy === 'all-peers' && isDrafted ? ALL_PEERS : STAR)
  if (examples.rtt !== undefined)
    checks.push(
      doctorCheck(
        'RTT',
        'ok',
        'with the adapter, a run reports the RTT that members log; it includes their wake-up, so it is higher than that of packets',
      ),
    )
  return checks
}

function aliveChecks({ examples, unseen, starRemedy }: PlainLog, proved: Examples): DoctorCheck[] {
  const [[observer, peer] = []] = unseen
  if (proved.dead === undefined || observer === undefined || starRemedy !== undefined) return []
  const cause = examples.alive
    ? `${observer} did not log that ${peer} joined`
    : 'no line proved to report a join'
  const effect = proved.alive
    ? 'a cluster may not converge'
    : 'convergence and rejoining are unknown'
  const advice =
    'If each member logs every peer that it learns of, write patterns.alive for those lines.'
  return [doctorCheck('alive', 'warn', `${effect}: ${cause}`, advice)]
}

function quoting(text: string, lines: readonly string[]): string {
  const shown = lines.slice(0, LINES_SHOWN).map((line) => line.slice(0, SHOWN_CHARS_MAX))
  return shown.length === 0 ? text : [`${text}:`, ...shown].join('\n')
}
