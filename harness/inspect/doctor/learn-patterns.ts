/** Finds out how to start a program so that it logs its peers, and the lines in which it does, by trying it in a cluster. */

import { isLoopback } from '../../../analysis/diagnosis/history/labels.ts'
import { hostOf } from '../../../analysis/readers/packets/address.ts'
import { QUIET_ADVICE } from '../../cluster/processes/startup-advice.ts'
import { findProgram } from '../../machine/command.ts'
import { UserError } from '../../machine/errors.ts'
import type { Environment } from '../../subjects/starting-adapter.ts'
import { type LearntLog, runLogTrial } from './log-trial.ts'
import type { MemberFacts } from './observe-members.ts'
import {
  isContractEvent,
  type Launch,
  type Trial,
  TrialCluster,
  type TrialObserver,
} from './trial-cluster.ts'

/** What was learnt, and how the members were started for it. */
export type PlainLog = LearntLog & Launch & { readonly network?: 'loopback' }

type Attempt = Launch & { readonly network?: 'loopback'; readonly joinMs?: number }

/** The usual ways to make a program log more, least verbose first. Logging costs time, so only one is set. */
const LOG_LEVELS: readonly Environment[] = [
  { RUST_LOG: 'info' },
  { LOG_LEVEL: 'info' },
  { RUST_LOG: 'debug' },
  { LOG_LEVEL: 'debug' },
  { DEBUG: '*' },
]
/** Python and the C library hold back what a program prints to a pipe, until there are several kilobytes of it. */
const UNBUFFERED_PYTHON: Attempt = { environment: { PYTHONUNBUFFERED: '1' } }
const UNBUFFERED_C: Attempt = { environment: {}, prefix: ['stdbuf', '-oL'] }
const OWN_RUNTIME = /^(?:python|node|java|deno|bun|beam)/
/** How long members may take to log a peer, if their packets could not be seen. */
const UNOBSERVED_JOIN_MS = 5000
const SLOW_JOIN_MS = 20_000

/**
 * Reads everything that the members print. Returns undefined as soon as one prints an event, however long it has logged
 * before, and also if the first member exits: a trial under the agent contract then finds out more.
 */
export async function learnPatterns(
  trial: Trial,
  observer: TrialObserver,
  { contactMs = UNOBSERVED_JOIN_MS, executables = [] }: Partial<MemberFacts> = {},
): Promise<PlainLog | undefined> {
  const environment = inheritedLogLevel()
  const asTyped = await attempt(trial, { environment, joinMs: contactMs }, observer)
  if (asTyped === undefined || asTyped.examples.alive) return asTyped
  // The guesses take a minute or more, so the remedies that only the user knows come first.
  observer.note(
    `The members log nothing about their peers. ${QUIET_ADVICE} Meanwhile, doctor tries the usual settings.`,
  )
  for (const guess of guessesFor(trial, asTyped, executables)) {
    observer.note(`Trying ${describeAttempt(guess)}.`)
    // A program may refuse a value that was only guessed.
    const log = await attempt(trial, { ...guess, joinMs: contactMs }, observer).catch(
      (error: unknown) => {
        if (!(error instanceof UserError)) throw error
      },
    )
    trial.signal.throwIfAborted()
    if (log?.examples.alive) return log
  }
  observer.note('Nothing helped. Trying the command as it is, with more time.')
  return attempt(trial, { environment, joinMs: SLOW_JOIN_MS }, observer)
}

/** As in `RUST_LOG=info`. */
export function describeAttempt({ environment, prefix = [], network }: Attempt): string {
  const assignments = Object.entries(environment).map((pair) => pair.join('='))
  return [...assignments, ...prefix].join(' ') || (network ? 'one loopback, with a port each' : '')
}

/** Leaves out what cannot help this program. */
function guessesFor(
  { program }: Trial,
  { address, lines }: LearntLog,
  executables: readonly string[],
): Attempt[] {
  const mayBePython = executables.length === 0 || executables.some((one) => /^python/.test(one))
  const mayBeC = lines.length === 0 && !executables.some((one) => OWN_RUNTIME.test(one))
  // In a virtual network all members have the same port, so a log that names only ports cannot tell them apart.
  const mayNamePorts =
    !isLoopback(hostOf(address)) &&
    !/\{(?:address|host|advertise)\}/.test(program.typedCommand ?? '{address}')
  return [
    ...(mayNamePorts ? [{ environment: inheritedLogLevel(), network: 'loopback' } as const] : []),
    ...(mayBePython ? [UNBUFFERED_PYTHON] : []),
    ...LOG_LEVELS.slice(0, 1).map((environment) => ({ environment })),
    ...(mayBeC && findProgram('stdbuf') !== undefined ? [UNBUFFERED_C] : []),
    ...LOG_LEVELS.slice(1).map((environment) => ({ environment })),
  ]
}

/** A level that is set in the user's shell belongs in the adapter, because later commands may run without it. */
function inheritedLogLevel(): Environment {
  return Object.fromEntries(
    ['RUST_LOG', 'LOG_LEVEL'].flatMap((name) => {
      const value = process.env[name]
      return value ? [[name, value]] : []
    }),
  )
}

async function attempt(
  trial: Trial,
  { joinMs = 0, ...setup }: Attempt,
  observer: TrialObserver,
): Promise<PlainLog | undefined> {
  const sawEvent = new AbortController()
  const signal = AbortSignal.any([trial.signal, sawEvent.signal])
  const line = (text: string): void => {
    observer.line(text)
    if (isContractEvent(text)) sawEvent.abort()
  }
  try {
    const isVirtual = setup.network === 'loopback' ? false : trial.isVirtual
    await using members = await TrialCluster.start({ ...trial, signal, isVirtual }, setup, { line })
    const takesPeers = trial.program.takesPeers === true
    const learnt = await runLogTrial(members, { joinMs, takesPeers, observer })
    return signal.aborted || learnt === undefined ? undefined : { ...learnt, ...setup }
  } catch (error) {
    if (sawEvent.signal.aborted) return undefined
    throw error
  }
}
