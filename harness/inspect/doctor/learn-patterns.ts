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
const NEVER = /(?<address>(?!))/
const STEADY_MS = 3000
/** memberlist takes this long to declare a crash that few members confirm. */
const DETECTION_MS = 30_000
const LINES_MAX = 10_000

/** `adapter` starts the program. Events that no line shows have no example. */
export async function learnPatterns(adapter: Adapter, signal: AbortSignal): Promise<Examples> {
  const patterns = { alive: NEVER, dead: NEVER }
  const timeoutMs = 2 * DETECTION_MS
  const { program, protocol } = await openSubject({ ...adapter, ready: /./, patterns, timeoutMs })
  const lines = new Map<string, string[]>()
  // No pattern matches yet, so the wait for convergence lasts its full time.
  await using started = await startCluster(
    { program, protocol, nodes: 3, seed: 1, convergenceMs: STEADY_MS, signal },
    {
      line({ name }, text, isEvent) {
        const own = lines.get(name) ?? []
        if (!isEvent && own.length < LINES_MAX) own.push(plainLine(text))
        lines.set(name, own)
      },
    },
  )
  const { cluster, formation } = started
  if (formation.kind === 'broken') throw formationError(formation.problem, '')
  const [seed = '', , victim = ''] = cluster.addresses
  const steady = lines.get(seed)?.splice(0) ?? []
  await cluster.kill(victim)
  const afterCrash = (words: RegExp, unless: RegExp): Example | undefined =>
    exampleIn(lines.get(seed)?.filter((line) => !unless.test(line)) ?? [], victim, words)
  const dead = (): Example | undefined =>
    afterCrash(WORDS.dead, new RegExp(`${WORDS.suspect.source}|${PROBE_FAILURE.source}`, 'i'))
  const deadline = AbortSignal.any([signal, AbortSignal.timeout(DETECTION_MS)])
  while (dead() === undefined && !deadline.aborted) await waitFor(100, deadline)
  return {
    ready: exampleIn(steady, seed, WORDS.ready),
    alive: exampleIn(steady, victim, WORDS.alive),
    suspect: afterCrash(WORDS.suspect, NEVER),
    dead: dead() ?? afterCrash(WORDS.dead, WORDS.suspect),
    rtt: exampleIn(steady, victim, WORDS.rtt),
  }
}
