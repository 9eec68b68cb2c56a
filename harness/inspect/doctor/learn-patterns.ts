/** Finds the log lines in which a program reports itself ready and a peer alive or dead, by trying it in a cluster. */

import { portOf } from '../../../analysis/readers/packets/address.ts'
import type { ClusterOptions } from '../../cluster/processes/cluster-options.ts'
import type { ProcessCluster } from '../../cluster/processes/process-cluster.ts'
import type { Slot } from '../../cluster/processes/slot.ts'
import { QUIET_ADVICE } from '../../cluster/processes/startup-advice.ts'
import { startCluster } from '../../cluster/start-cluster.ts'
import { UserError } from '../../machine/errors.ts'
import { boundSockets } from '../../machine/port-owner.ts'
import { waitFor } from '../../machine/wait.ts'
import { plainLine } from '../../subjects/log-patterns.ts'
import { type Example, type Examples, exampleIn, WORDS } from '../../subjects/starting-adapter.ts'

export type PlainLog = {
  /** The first member's address, and its first lines. */
  readonly address: string
  readonly lines: readonly string[]
  /** Has no example for an event that no log line mentions. */
  readonly examples: Examples
}

type Trial = Pick<ClusterOptions, 'program' | 'protocol' | 'signal'>
type TrialObserver = { note(text: string): void; line(text: string): void }

export const FIX_EXIT = 'Fix the cause of the exit.'

/** Lines about a single probe or packet, which say nothing about the peer's state. */
const PROBE_FAILURE = /\b(?:ping|probe|ack|send|sending|connect|dial)/i
const CONTRACT_EVENT = /"event"\s*:\s*"(?:ready|members?|probes)"/
const LISTENING = /listen|bound|ready|serving|accepting/i
const MATCHES_NOTHING = /(?<address>(?!))/
const START_MS = 30_000
const STEADY_MS = 3000
/** The time that memberlist needs to declare a member dead when few others confirm the suspicion. */
const DETECTION_MS = 30_000
/** Longer than any trial, so that no member is stopped because the patterns match nothing. */
const ADAPTER_TIMEOUT_MS = 600_000
const POLL_MS = 100
const LINES_MAX = 10_000
const LINES_SHOWN = 5

/**
 * Reads everything that the members print. Returns undefined as soon as one prints an event, however long it has logged
 * before, and also if the first member exits: a trial under the agent contract then finds out more.
 */
export async function learnPatterns(
  trial: Trial,
  observer: TrialObserver,
): Promise<PlainLog | undefined> {
  const { adapted } = trial.program
  if (adapted === undefined) return undefined
  const startMs = adapted.adapter.timeoutMs ?? START_MS
  const patterns = { alive: MATCHES_NOTHING, dead: MATCHES_NOTHING }
  const adapter = { ...adapted.adapter, ready: /./, patterns, timeoutMs: ADAPTER_TIMEOUT_MS }
  const program = { ...trial.program, adapted: { ...adapted, adapter } }
  const decided = new AbortController()
  const signal = AbortSignal.any([trial.signal, decided.signal])
  const lines = new Map<string, string[]>()
  let printsEvents = false
  using _silence = setTimeout(() => lines.size === 0 && decided.abort(), startMs)
  const line = ({ name }: { name: string }, text: string, isEvent: boolean): void => {
    if (isEvent) return
    observer.line(text)
    printsEvents ||= CONTRACT_EVENT.test(text)
    if (printsEvents) decided.abort()
    const memberLines = lines.get(name) ?? []
    if (memberLines.length < LINES_MAX) memberLines.push(plainLine(text))
    lines.set(name, memberLines)
  }
  try {
    await using started = await startCluster(
      { ...trial, program, nodes: 1, seed: 1, signal },
      { line },
    )
    const log = await crashOne(started.cluster, lines, startMs, signal, observer)
    return printsEvents ? undefined : log
  } catch (error) {
    if (printsEvents) return undefined
    if (!decided.signal.aborted) throw error
    throw new UserError(`the member printed nothing within ${startMs / 1000} s`, {
      suggestion: `${QUIET_ADVICE} Also check that it flushes after each line.`,
    })
  }
}

/** Adds two members once the first one listens, and kills the last. `lines` grows meanwhile. */
async function crashOne(
  cluster: ProcessCluster,
  lines: ReadonlyMap<string, string[]>,
  startMs: number,
  signal: AbortSignal,
  observer: TrialObserver,
): Promise<PlainLog | undefined> {
  const until = async (condition: () => unknown, timeoutMs: number): Promise<boolean> => {
    const deadline = AbortSignal.any([signal, AbortSignal.timeout(timeoutMs)])
    while (!deadline.aborted && cluster.brokenBy === undefined) {
      if (await condition()) return true
      await waitFor(POLL_MS, deadline)
    }
    return false
  }
  const allListen = async (): Promise<boolean> =>
    (await Promise.all(cluster.slots.map(isListening))).every(Boolean)
  const [seed = ''] = cluster.addresses
  const seedLines = lines.get(seed) ?? []
  const hasListened = await until(allListen, startMs)
  const startUpMs = Math.round((cluster.nowNs() - cluster.startedAtNs) / 1e6)
  if (cluster.brokenBy !== undefined || signal.aborted) return undefined
  const logWith = (examples: Examples): PlainLog => ({
    address: seed,
    lines: seedLines.filter((line) => line.trim() !== '').slice(0, LINES_SHOWN),
    examples,
  })
  if (!hasListened) return logWith({})
  let victim = ''
  for (let joined = 0; joined < 2 && !signal.aborted; joined++) {
    victim = await cluster.join()
    await until(allListen, startMs)
  }
  await until(() => false, STEADY_MS)
  // A program that is slow to start, such as a JVM, is also slow to join.
  await until(() => exampleIn(seedLines, victim, WORDS.alive), 2 * startUpMs)
  if (cluster.brokenBy !== undefined)
    throw new UserError(cluster.brokenBy, { suggestion: FIX_EXIT })
  if (signal.aborted) return undefined
  observer.note(
    `No member has printed an event. Crashing one of three, and waiting up to ${DETECTION_MS / 1000} s for a log line about it.`,
  )
  const before = [...seedLines]
  await cluster.kill(victim)
  const afterCrash = (words: RegExp, excluded: RegExp): Example | undefined =>
    exampleIn(
      seedLines.slice(before.length).filter((line) => !excluded.test(line)),
      victim,
      words,
    )
  const dead = (): Example | undefined =>
    afterCrash(WORDS.dead, new RegExp(`${WORDS.suspect.source}|${PROBE_FAILURE.source}`, 'i'))
  await until(dead, DETECTION_MS)
  const listening = before.find((line) => LISTENING.test(line))
  return logWith({
    ready:
      exampleIn(before, seed, WORDS.ready) ??
      (listening === undefined ? undefined : { line: listening, address: seed }),
    alive: exampleIn(before, victim, WORDS.alive),
    suspect: afterCrash(WORDS.suspect, MATCHES_NOTHING),
    dead: dead() ?? afterCrash(WORDS.dead, WORDS.suspect),
    rtt: exampleIn(before, victim, WORDS.rtt),
  })
}

async function isListening({ address, process }: Slot): Promise<boolean> {
  return (await boundSockets(process.pid)).some(({ port }) => port === portOf(address))
}
