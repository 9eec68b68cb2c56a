/** Advice for a member that did not become ready. */

import { memoryAdvice } from '../../../analysis/judgement/failures/memory-stops.ts'
import type { Exit } from '../../machine/command.ts'
import { UserError } from '../../machine/errors.ts'
import { speaksContract } from '../../subjects/from-adapter.ts'
import type { MemberProgram } from '../../subjects/implementation.ts'
import { ALL_REPORTS, howToReport } from '../../subjects/membership-reports.ts'
import { EVENT_WAIT_MS } from '../../subjects/observed-command.ts'

type FailedStart = {
  readonly program: MemberProgram
  /** Undefined if it is still running. */
  readonly exit: Exit | undefined
  readonly stderrTail: string
  readonly errorCode: string | undefined
  readonly hasPrinted: boolean
  /** Binding its port would have made it ready. */
  readonly lacksPort?: boolean
}

export const QUIET_ADVICE =
  'If it logs less by default, raise its log level (--verbose, RUST_LOG=debug). If it has an API that lists members, write an adapter with poll: see docs/reference/adapters.md.'

const STAY_IN_FOREGROUND =
  'The command must stay in the foreground while the member runs. In a wrapper, use exec, wait or setsid --wait.'
export const FORKED_ADVICE = `The member forks into the background. ${STAY_IN_FOREGROUND} A daemon usually has a flag for it, such as --foreground.`
const NOT_FOUND_EXIT_CODE = 127
const SHOWN_CHARS_MAX = 200

/** A member that should print events has printed only other text. */
export class PlainLogError extends UserError {
  constructor(program: MemberProgram, address: string, lines: readonly string[]) {
    const shown = lines.map((line) => line.slice(0, SHOWN_CHARS_MAX))
    super([`${address} prints plain logs, and no ready event:`, ...shown].join('\n'), {
      suggestion: withoutEventsAdvice(program),
    })
  }
}

function withoutEventsAdvice(program: MemberProgram): string {
  return program.typedCommand === undefined
    ? 'Add patterns to the adapter, to read its logs, or patterns: {} to measure without membership. See docs/reference/adapters.md.'
    : `This measurement needs the members to report their peers. ${howToReport(program, ALL_REPORTS)}`
}

/** Says why a member that has printed no event is still awaited. Undefined if the wait needs no explanation. */
export function waitingNote(
  program: MemberProgram,
  address: string,
  firstLine: string | undefined,
  { deadlineMs, eventWaitMs }: { deadlineMs: number; eventWaitMs: number | undefined },
): string | undefined {
  if (eventWaitMs === undefined || program.observed?.hasEvents) {
    return (
      firstLine &&
      `${address} has printed no event yet, only ${JSON.stringify(firstLine)}. Waiting up to ${deadlineMs / 1000} s for {"event": "ready"}.`
    )
  }
  const isFull = eventWaitMs === EVENT_WAIT_MS.full || program.observed?.needsFullWait
  return isFull && !program.observed?.wasSilentFor(EVENT_WAIT_MS.full)
    ? fullWaitNote(program)
    : undefined
}

export function fullWaitNote(program: MemberProgram): string {
  return `${program.name} has printed no event yet. After ${EVENT_WAIT_MS.full / 1000} s it is measured without membership; an adapter from swimbench doctor --save avoids this wait.`
}

export function startupAdvice(start: FailedStart): string | undefined {
  const { program, exit, stderrTail, errorCode, hasPrinted } = start
  if (exit?.memory) return memoryAdvice(exit.memory)
  if (program.isOurs) {
    // An agent started manually would not request real-time priority, so it would not reproduce this error.
    if (errorCode === 'realtime-refused') return undefined
    return 'Start an agent manually to see its output: swimbench agent --bind 127.0.0.1:0'
  }
  if (exit?.hasForked) return FORKED_ADVICE
  if (exit?.code === 0) return STAY_IN_FOREGROUND
  if (exit?.code === NOT_FOUND_EXIT_CODE) {
    return 'Check that the executable is on the PATH, or give its path from the working directory.'
  }
  if (exit !== undefined) return undefined
  if (start.lacksPort) return 'The member has neither bound its port nor printed a ready event.'
  const adapter = program.adapted?.adapter
  if (adapter !== undefined && !speaksContract(adapter)) {
    if (adapter.ready !== undefined)
      return `No line matched the adapter's ready pattern ${adapter.ready}. Check the pattern, the program's log level, and that it flushes its output.`
    return adapter.poll === undefined
      ? 'It does not listen on member.port. If it uses another port, give the adapter port, ports or a ready pattern.'
      : undefined
  }
  if (stderrTail.includes('"event"'))
    return 'The member wrote its events to stderr. Write them to stdout instead.'
  return hasPrinted
    ? undefined
    : `The member printed nothing on stdout. Check that it flushes after each line. ${QUIET_ADVICE} ${withoutEventsAdvice(program)}`
}
