/** Finds out how to start a program so that it logs its peers, and then what its lines mean, by trying it in a cluster. */

import { needsHostEach } from '../cluster/recipe/choose-network.ts'
import { settle } from '../cluster/recipe/recipe.ts'
import { UserError } from '../machine/errors.ts'
import { openSubject } from '../subjects/subject.ts'
import { withAllPeers } from './command-forms.ts'
import {
  describeLaunch,
  inheritedSettings,
  logSettings,
  together,
  unbuffered,
} from './log-settings.ts'
import { type LearntLog, LogTrial } from './log-trial.ts'
import {
  isContractEvent,
  type Launch,
  LoggedCluster,
  type Trial,
  type TrialObserver,
} from './logged-cluster.ts'
import type { MemberFacts } from './observe-members.ts'

/** What was learnt, and how the members were started for it. */
export type PlainLog = LearntLog & Attempt

type Attempt = Launch & { readonly network?: 'loopback' }
type Search = Partial<MemberFacts> & {
  readonly trial: Trial
  readonly observer: TrialObserver
  readonly startedAtMs: number
}

/** How long members may take to contact each other, if their packets could not be seen. */
const UNOBSERVED_CONTACT_MS = 2500
/** No further group of settings is tried after this time, so that a program without logs is done within a minute. */
const GUESSING_MS = 22_000

/**
 * Reads everything that the members print. Returns undefined as soon as one prints an event, however long it has logged
 * before, and also if the first member exits: a trial under the agent contract then finds out more.
 */
export async function learnPatterns(
  trial: Trial,
  observer: TrialObserver,
  facts: Partial<MemberFacts> = {},
  startedAtMs = performance.now(),
): Promise<PlainLog | undefined> {
  const search = { ...facts, trial, observer, startedAtMs }
  const asTyped = { environment: inheritedSettings(facts.runtime) }
  let attempt: Attempt = asTyped
  let outcome = await inCluster(search, attempt, async (members) =>
    (await members.logsPeers()) ? experiment(search, members) : 'quiet',
  )
  if (outcome === 'quiet') {
    observer.note('The members log no joins, so doctor tries the usual log settings.')
    // A program may log deaths and no joins, and so few lines would never leave its buffer.
    attempt =
      (await findLogSetting(search, asTyped)) ?? together([asTyped, ...unbuffered(facts.runtime)])
    outcome = await inCluster(search, attempt, (members) => experiment(search, members))
  }
  if (outcome === 'spoilt') {
    observer.note('The cluster lost a member in a short pause. Trying again without the pause.')
    outcome = await inCluster(search, attempt, async (members) => {
      await members.stayHealthy()
      return members.crashAndRestart(performance.now() - startedAtMs, observer)
    })
  }
  if (outcome === undefined) return undefined
  // Logging costs time, so a setting that has proved nothing is not kept.
  const isUseful = outcome.examples.dead !== undefined || outcome.examples.rtt !== undefined
  return { ...outcome, ...(isUseful ? attempt : { environment: {} }) }
}

/**
 * A restart shows whether more seeds cure a star, but `{seed}` passes only one. So for such a command the experiment is
 * repeated with `{peers}`. Undefined unless the members then all know each other.
 */
export async function learnWithAllPeers(
  { starRemedy }: PlainLog,
  trial: Trial,
  observer: TrialObserver,
  facts: Partial<MemberFacts> | undefined,
): Promise<PlainLog | undefined> {
  const { typedCommand = '' } = trial.program
  if (starRemedy !== 'none' || !typedCommand.includes('{seed}')) return undefined
  observer.note('The members form a star around their seed. Trying {peers} instead of {seed}.')
  try {
    const { program } = await openSubject(withAllPeers(typedCommand))
    const { firstSeed: _, ...recipe } = facts?.recipe ?? {}
    if (recipe.place !== undefined) settle(program, recipe)
    const log = await learnPatterns({ ...trial, program }, observer, facts)
    const isWhole = log?.examples.dead !== undefined && log.unseen.length === 0
    return isWhole ? { ...log, starRemedy: 'all-peers' } : undefined
  } catch (error) {
    if (error instanceof UserError) return undefined
    throw error
  }
}

async function experiment(search: Search, members: LogTrial): Promise<LearntLog | 'spoilt'> {
  await members.stayHealthy()
  if (!(await members.pause())) return 'spoilt'
  return members.crashAndRestart(performance.now() - search.startedAtMs, search.observer)
}

/** Tries a whole group of settings at once, and only if that has an effect, looks for the one that is enough. */
async function findLogSetting(search: Search, asTyped: Launch): Promise<Attempt | undefined> {
  const { trial, runtime, hasOwnHosts, startedAtMs } = search
  // In a virtual network all members have the same port, so a log that names only ports cannot tell them apart.
  if (
    hasOwnHosts &&
    !needsHostEach(trial.program) &&
    !/\{(?:address|host|advertise)\}/.test(trial.program.typedCommand ?? '{address}')
  ) {
    const onLoopback = { ...asTyped, network: 'loopback' } as const
    if (await logsPeersWith(search, onLoopback)) return onLoopback
  }
  for (const [index, settings] of logSettings(runtime).entries()) {
    if (index > 0 && performance.now() - startedAtMs > GUESSING_MS) break
    const all = together([asTyped, ...settings])
    const logsWithAll = await logsPeersWith(search, all)
    if (logsWithAll === false) continue
    for (const setting of settings.length > 1 ? settings : []) {
      const one = together([asTyped, setting])
      if (await logsPeersWith(search, one)) return one
    }
    if (logsWithAll) return all
  }
  return undefined
}

/** Undefined if a member exits, as a program may for a value that was only guessed. */
async function logsPeersWith(search: Search, attempt: Attempt): Promise<boolean | undefined> {
  const name = attempt.network ? 'one loopback, with a port each' : describeLaunch(attempt)
  search.observer.note(`Trying ${name}.`)
  try {
    return await inCluster(search, attempt, (members) => members.logsPeers())
  } catch (error) {
    if (error instanceof UserError) return undefined
    throw error
  }
}

/** Undefined if the first member exits, or if a member prints an event. */
async function inCluster<const Outcome>(
  { trial, observer, contactMs = UNOBSERVED_CONTACT_MS }: Search,
  attempt: Attempt,
  action: (members: LogTrial) => Promise<Outcome>,
): Promise<Outcome | undefined> {
  trial.signal.throwIfAborted()
  const sawEvent = new AbortController()
  const signal = AbortSignal.any([trial.signal, sawEvent.signal])
  const line = (text: string): void => {
    observer.line(text)
    if (isContractEvent(text)) sawEvent.abort()
  }
  try {
    const network = attempt.network === 'loopback' ? attempt.network : trial.network
    await using cluster = await LoggedCluster.start({ ...trial, signal, network }, attempt, {
      line,
    })
    const members = await LogTrial.start(cluster, contactMs)
    const outcome = members && (await action(members))
    return signal.aborted ? undefined : outcome
  } catch (error) {
    if (sawEvent.signal.aborted) return undefined
    throw error
  }
}
