/** Finds the log lines in which a program reports itself ready and a peer alive or dead, by trying it in a cluster. */

import { formationError } from '../../cluster/formation.ts'
import { startCluster } from '../../cluster/start-cluster.ts'
import { waitFor } from '../../machine/wait.ts'
import type { Adapter } from '../../subjects/adapter.ts'
import { plainLine } from '../../subjects/log-patterns.ts'
import { type Example, type Examples, exampleIn, WORDS } from '../../subjects/starting-adapter.ts'
import { openSubject } from '../../subjects/subject.ts'

/** Lines about a single probe or packet, which say nothing about the peer's state. */
const PROBE_FAILURE = /\b(?:ping|probe|ack|send|sending|connect|dial)/i
const MATCHES_NOTHING = /(?<address>(?!))/
const STEADY_MS = 3000
/** The time that memberlist needs to declare a member dead when few others confirm the suspicion. */
const DETECTION_MS = 30_000
const LINES_MAX = 10_000

/** `adapter` starts the program. The result has no example for an event that no log line mentions. */
export async function learnPatterns(
  adapter: Adapter,
  signal: AbortSignal,
  onLine: (text: string) => void,
): Promise<Examples> {
  const patterns = { alive: MATCHES_NOTHING, dead: MATCHES_NOTHING }
  const timeoutMs = 2 * DETECTION_MS
  const { program, protocol } = await openSubject({ ...adapter, ready: /./, patterns, timeoutMs })
  const lines = new Map<string, string[]>()
  // No pattern matches yet, so the wait for convergence lasts its full time.
  await using started = await startCluster(
    { program, protocol, nodes: 3, seed: 1, convergenceMs: STEADY_MS, signal },
    {
      line({ name }, text, isEvent) {
        onLine(text)
        const memberLines = lines.get(name) ?? []
        if (!isEvent && memberLines.length < LINES_MAX) memberLines.push(plainLine(text))
        lines.set(name, memberLines)
      },
    },
  )
  const { cluster, formation } = started
  if (formation.kind === 'broken') throw formationError(formation.problem, '')
  const [seed = '', , victim = ''] = cluster.addresses
  const linesBeforeCrash = lines.get(seed)?.splice(0) ?? []
  await cluster.kill(victim)
  const afterCrash = (words: RegExp, excluded: RegExp): Example | undefined =>
    exampleIn(lines.get(seed)?.filter((line) => !excluded.test(line)) ?? [], victim, words)
  const dead = (): Example | undefined =>
    afterCrash(WORDS.dead, new RegExp(`${WORDS.suspect.source}|${PROBE_FAILURE.source}`, 'i'))
  const deadline = AbortSignal.any([signal, AbortSignal.timeout(DETECTION_MS)])
  while (dead() === undefined && !deadline.aborted) await waitFor(100, deadline)
  return {
    ready: exampleIn(linesBeforeCrash, seed, WORDS.ready),
    alive: exampleIn(linesBeforeCrash, victim, WORDS.alive),
    suspect: afterCrash(WORDS.suspect, MATCHES_NOTHING),
    dead: dead() ?? afterCrash(WORDS.dead, WORDS.suspect),
    rtt: exampleIn(linesBeforeCrash, victim, WORDS.rtt),
  }
}
