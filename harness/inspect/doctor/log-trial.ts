/**
 * One trial of a program that prints plain logs. It finds the lines in which a member reports itself ready, a peer alive
 * or dead, and a round trip. It also shows whether members learn of each other by gossip.
 */

import { UserError } from '../../machine/errors.ts'
import { mentions } from '../../subjects/draft-patterns.ts'
import { type Choice, chooseExamples, linesAfterCrash, type TrialLog } from './choose-examples.ts'
import type { TrialCluster, TrialObserver } from './trial-cluster.ts'

export type LearntLog = Choice & {
  /** The first member's address, and its first lines. */
  readonly address: string
  readonly lines: readonly string[]
  /** Undefined if no member was crashed, because none reported a peer. */
  readonly crash?: {
    readonly survivors: number
    readonly waitedMs: number
    /** What the survivors logged about the victim. */
    readonly lines: readonly string[]
  }
  /**
   * Set if members that joined through one seed did not learn of each other. `all-peers`: a member that was given all
   * others as its seeds did. `none`: that did not help either.
   */
  readonly starRemedy?: 'all-peers' | 'none'
}

export type LogTrialOptions = {
  /** How long the members may take to log a peer, once all of them listen. */
  readonly joinMs: number
  readonly takesPeers: boolean
  readonly observer: TrialObserver
}

export const FIX_EXIT = 'Fix the cause of the exit.'

/** With three survivors, one usually learns of the crash by gossip, which a program may word differently. */
const JOINERS = 3
const STEADY_MS = 3000
/** Gossip reaches four members within a few protocol periods. */
const GOSSIP_MS = 8000
/** The time that memberlist needs to declare a member dead when few others confirm the suspicion. */
const DETECTION_MS = 30_000
/** For a program that has logged a suspicion by then, and so has a slower failure detector. */
const SUSPICION_MS = 60_000
/** Choosing examples replays the whole log. */
const POLL_MS = 500
const LINES_SHOWN = 5

/** Grows the cluster, crashes a member, and reads the examples from what is logged. Undefined if the first member exits. */
export async function runLogTrial(
  members: TrialCluster,
  { joinMs, takesPeers, observer }: LogTrialOptions,
): Promise<LearntLog | undefined> {
  const { cluster, seed } = members
  const hasListened = await members.untilListening(seed)
  if (members.isOver) return undefined
  if (!hasListened) {
    throw new UserError(`${seed} listens on no port after ${members.startMs / 1000} s`, {
      suggestion: [
        'Run the command by hand to see what it waits for.',
        ...firstLines(members),
      ].join('\n'),
    })
  }
  // A program that is slow to start, such as a JVM, is also slow to join.
  const patienceMs = joinMs + (2 * (cluster.nowNs() - cluster.startedAtNs)) / 1e6
  for (let count = 0; count < JOINERS && !members.isOver; count++) await members.join()
  const addresses = cluster.addresses
  let log: TrialLog = { members: addresses, lines: members.lines, crashedAtMs: Infinity }
  const until = (condition: (choice: Choice) => unknown, timeoutMs: number): Promise<boolean> =>
    members.until(() => condition(chooseExamples(log)), timeoutMs, POLL_MS)

  await members.until(() => false, STEADY_MS)
  const reportsPeers = await until(({ examples }) => examples.alive, patienceMs)
  if (reportsPeers) await until(({ unseen }) => unseen.length === 0, GOSSIP_MS + 2 * patienceMs)
  if (cluster.brokenBy !== undefined)
    throw new UserError(cluster.brokenBy, { suggestion: FIX_EXIT })
  const start = { address: seed, lines: firstLines(members) }
  const beforeCrash = chooseExamples(log)
  if (!reportsPeers || members.isOver) return { ...start, ...beforeCrash }

  observer.note(
    `Crashing one of ${addresses.length} members, and waiting up to ${DETECTION_MS / 1000} s for a log line about it.`,
  )
  const [victim = '', ...survivors] = addresses.toReversed()
  log = { ...log, crashedAtMs: performance.now() }
  await cluster.kill(victim)
  const isDetected = ({ examples }: Choice) => examples.dead
  if (!(await until(isDetected, DETECTION_MS)) && chooseExamples(log).examples.suspect) {
    observer.note(`It is suspected. Waiting up to ${SUSPICION_MS / 1000} s more.`)
    await until(isDetected, SUSPICION_MS)
  }
  const witnesses = survivors.filter(
    (one) => !beforeCrash.unseen.some(([member, peer]) => member === one && peer === victim),
  )
  const isKnown = ({ detectedBy }: Choice) =>
    detectedBy.length === 0 || detectedBy.length >= witnesses.length
  await until(isKnown, GOSSIP_MS + patienceMs)
  // A line that seems to report a live peer must not go on after its death.
  if (chooseExamples(log).examples.dead) await members.until(() => false, STEADY_MS)
  const waitedMs = performance.now() - log.crashedAtMs
  const crash = { survivors: witnesses.length, waitedMs, lines: linesAfterCrash(log) }
  const learnt = { ...start, ...chooseExamples(log), crash }

  const pairsOfJoiners = JOINERS * (JOINERS - 1)
  const isStar = learnt.unseen.filter((pair) => !pair.includes(seed)).length === pairsOfJoiners
  if (!isStar || takesPeers || members.isOver) return learnt
  return { ...learnt, starRemedy: await tryAllPeers(members, survivors, GOSSIP_MS + patienceMs) }
}

/** This comes last, because a program that takes only one seed may exit. */
async function tryAllPeers(
  members: TrialCluster,
  peers: readonly string[],
  timeoutMs: number,
): Promise<'all-peers' | 'none'> {
  const newcomer = await members.join(peers)
  const knows = (member: string, peer: string): boolean =>
    members.linesOf(member).some((line) => mentions(line, peer))
  const knowsAll = (): boolean =>
    peers.every((peer) => knows(newcomer, peer) && knows(peer, newcomer))
  return (await members.until(knowsAll, timeoutMs)) ? 'all-peers' : 'none'
}

function firstLines(members: TrialCluster): string[] {
  return members.linesOf(members.seed).slice(0, LINES_SHOWN)
}
