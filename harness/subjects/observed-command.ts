/**
 * What a quoted command does not say, and its members have to show: whether they print events, a port that is fixed
 * in the program, whether an address in the command is their seed, which seed the first member accepts, and whether
 * they know only localhost.
 * All clusters of one opened subject share this, so that only the first has to wait for it.
 *
 * Silence proves nothing, because a member may print `ready` long after it has bound its port. So members are only ever
 * presumed to print no events. An event ends that presumption for good, and whatever relied on it starts again.
 * A short run could end before that event, so it waits in full if the program has code for events, or if it has a gate.
 */
import { allowRestartAsRoot } from '../machine/sudo/root-if-needed.ts'
import { CommandNote } from './command-note.ts'
import { type Refusal, SeedSearch } from './seed-search.ts'

/** How long a member that has bound its port may print no event, before it is presumed to have none. */
export const EVENT_WAIT_MS = {
  /** For a single run or capture, which can start again. */
  short: 5000,
  /** For the trials of an experiment, which may all end before a late event. It is as long as the deadline for `ready`. */
  full: 30_000,
} as const

/** The ports of the local addresses in a command that may also run without a seed. */
export type NamedPorts = {
  readonly all: readonly number[]
  /** The first whose argument is worded like a seed. */
  readonly likely: number | undefined
}

type RunOutcome = { readonly hadTraffic: boolean; readonly isVirtual: boolean }

export class ObservedCommand {
  readonly namedPorts: NamedPorts | undefined
  readonly seeds: SeedSearch
  /** Which of them the first member needs. Null if none, and undefined until members have shown it. */
  seedPort: number | null | undefined
  /** Turns every short wait for an event into the full one. */
  needsFullWait = false
  /** The port on which the members of a command without a port listen. */
  port: number | undefined
  /** Set while `repeatIfMisjudged` is there to make another attempt. */
  canStartAgain = false
  /** Set by a caller that needs no virtual network, until a member has shown where it listens. */
  mayUseLoopback = false
  /** A member has bound its port where its peers can reach it. */
  isReachable = false
  /** The command gives a member its port, but not its host. */
  readonly #lacksHost: boolean
  #isNetworkOpen = false
  #needsLoopback = false
  #bindsLocalhost = false
  #hasEvents = false
  /** The longest wait for an event that has ended without one. */
  #silentMs = 0
  #misjudged = new AbortController()
  readonly #silenceNote: CommandNote
  readonly #loopbackNote: CommandNote

  constructor(namedPorts?: NamedPorts, command = '') {
    this.seeds = new SeedSearch(command)
    this.namedPorts = namedPorts
    this.#silenceNote = new CommandNote('silent-commands', command)
    this.#loopbackNote = new CommandNote('loopback-commands', command)
    this.#lacksHost = !/\{(?:host|address)\}/.test(command)
  }

  /** Whether the members need, or may yet turn out to need, the ports from a literal seed's on. */
  get mayHaveLiteralSeed(): boolean {
    return this.namedPorts !== undefined && this.seedPort !== null
  }

  get hasEvents(): boolean {
    return this.#hasEvents
  }

  /** Whether a member has been silent for this long, and none has printed an event. */
  wasSilentFor(waitMs: number): boolean {
    return !this.#hasEvents && this.#silentMs >= waitMs
  }

  noteSilence(waitMs: number): void {
    this.#silentMs = Math.max(this.#silentMs, waitMs)
  }

  /** Whether the members printed no event in the last run of this command in this folder. */
  get wasSilentInLastRun(): boolean {
    return this.#silenceNote.text !== ''
  }

  /** Call it when a run has ended. Only a run is long enough to show that members which listen on every address need a loopback. */
  async keepFindings({ hadTraffic, isVirtual }: RunOutcome): Promise<void> {
    await this.#silenceNote.keep(this.wasSilentFor(EVENT_WAIT_MS.short) ? 'silent' : '')
    // A loopback that the user chose shows nothing, but a virtual network that works does.
    if (!this.#isNetworkOpen && !(isVirtual && hadTraffic)) return
    const isNeeded = this.#needsLoopback && !this.#bindsLocalhost && hadTraffic
    await this.#loopbackNote.keep(isNeeded ? 'loopback' : '')
  }

  noteEvent({ wasPresumedSilent }: { readonly wasPresumedSilent: boolean }): void {
    this.#hasEvents = true
    if (wasPresumedSilent) this.#startAgain('The members do print events, so they start again.')
  }

  /** Has the cluster start again with the next seed for its first member, if one is left to try. */
  noteRefusal(refusal: Refusal): void {
    const note = this.canStartAgain ? this.seeds.next(refusal) : undefined
    if (note !== undefined) this.#startAgain(note)
  }

  get needsLoopback(): boolean {
    return this.#needsLoopback
  }

  /** The members may have to guess their own address, and swimbench may choose their network. */
  get mayAssumeLocalhost(): boolean {
    return this.#lacksHost && this.#isNetworkOpen
  }

  /** Lets the members choose their network. They begin on a loopback if the last run in this folder needed one. */
  leaveNetworkOpen(): void {
    this.#isNetworkOpen = true
    this.#needsLoopback ||= this.#loopbackNote.text !== ''
    this.mayUseLoopback = !this.isReachable && !this.#needsLoopback
  }

  /** `cause` is a sentence without its full stop. */
  moveToLoopback(cause: string, { bindsLocalhost = false } = {}): void {
    this.#needsLoopback = true
    this.#bindsLocalhost = bindsLocalhost
    this.#startAgain(`${cause}, so they start again on one loopback, with a port each.`)
  }

  #startAgain(reason: string): void {
    const misjudged = this.#misjudged
    this.#misjudged = new AbortController()
    misjudged.abort(new Error(reason))
  }

  /** Aborted when the members have to start again. */
  get misjudged(): AbortSignal {
    return this.#misjudged.signal
  }
}

type Program = {
  readonly observed?: ObservedCommand | undefined
  readonly port?: number | 'unknown' | undefined
  readonly network?: 'loopback' | undefined
}

/** The port that all members have, if the program dictates it and it is known by now. */
export function fixedPortOf({ port, observed }: Program): number | undefined {
  return port === 'unknown' ? observed?.port : port
}

/** Whether the members have to share a loopback, as their adapter or command says, or as they have shown. */
export function needsLoopback({ network, observed }: Program): boolean {
  return network === 'loopback' || observed?.needsLoopback === true
}

/** Has the next cluster of a quoted command start again on a loopback, if its members know only localhost. */
export function allowLoopback(program: Program): void {
  // Members with one fixed port cannot share a loopback.
  if (program.port === undefined && !needsLoopback(program)) program.observed?.leaveNetworkOpen()
}

/**
 * Repeats an attempt that was cut short because the command was misjudged. `attempt` must throw once that signal is aborted.
 * `mayUseRoot`: under sudo, that includes members that turn out to need root. The sides of an experiment have to stay alike, so it cannot allow that.
 */
export async function repeatIfMisjudged<Result>(
  { observed }: Program,
  attempt: (misjudged: AbortSignal) => Promise<Result>,
  note: (text: string) => void = () => {},
  { mayUseRoot = false } = {},
): Promise<Result> {
  for (;;) {
    using asRoot = mayUseRoot ? allowRestartAsRoot() : undefined
    const causes = [observed?.misjudged, asRoot?.signal]
    const misjudged = AbortSignal.any(causes.filter((cause) => cause !== undefined))
    if (observed) observed.canStartAgain = true
    try {
      return await attempt(misjudged)
    } catch (error) {
      if (!misjudged.aborted) throw error
      note((misjudged.reason as Error).message)
    } finally {
      if (observed) observed.canStartAgain = false
    }
  }
}
