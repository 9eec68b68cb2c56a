/** Advice for a member that did not become ready. */

import { memoryAdvice } from '../../../analysis/judgement/failures/memory-stops.ts'
import type { Exit } from '../../machine/command.ts'
import { UserError } from '../../machine/errors.ts'
import { exampleIn, WORDS } from '../../subjects/draft-patterns.ts'
import { speaksContract } from '../../subjects/from-adapter.ts'
import type { MemberProgram } from '../../subjects/implementation.ts'
import { setupOf, startingAdapter } from '../../subjects/starting-adapter.ts'

type FailedStart = {
  readonly program: MemberProgram
  /** Undefined if it is still running. */
  readonly exit: Exit | undefined
  readonly stderrTail: string
  readonly errorCode: string | undefined
  readonly hasPrinted: boolean
}

export const QUIET_ADVICE =
  'If it logs less by default, raise its log level (--verbose, RUST_LOG=debug). If it has an API that lists members, write an adapter with poll: see docs/reference/adapters.md.'

const STAY_IN_FOREGROUND =
  'The command must stay in the foreground while the member runs. In a wrapper, use exec, wait or setsid --wait.'
export const FORKED_ADVICE = `The member forks into the background. ${STAY_IN_FOREGROUND} A daemon usually has a flag for it, such as --foreground.`
const DOCTOR_ADVICE =
  'swimbench doctor COMMAND --save tries the usual log levels, and saves an adapter for the program.'
const NOT_FOUND_EXIT_CODE = 127
const SHOWN_CHARS_MAX = 200

/** A member that should print events has printed only other text. */
export class PlainLogError extends UserError {
  constructor(program: MemberProgram, address: string, lines: readonly string[]) {
    const { typedCommand } = program
    const ready = exampleIn(lines, address, WORDS.ready)
    const suggestion =
      typedCommand === undefined
        ? 'Add ready and patterns to the adapter, to match these lines. See docs/reference/adapters.md.'
        : [
            'To run it unchanged, it needs an adapter like this one. swimbench doctor COMMAND --save fills in the patterns from a trial crash, and saves it as swimbench.adapter.ts.',
            '',
            startingAdapter(typedCommand, { ready }, setupOf(program)),
          ].join('\n')
    const shown = lines.map((line) => line.slice(0, SHOWN_CHARS_MAX))
    super([`${address} prints plain logs, and no ready event:`, ...shown].join('\n'), {
      suggestion,
    })
  }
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
  const adapter = program.adapted?.adapter
  if (adapter !== undefined && !speaksContract(adapter)) {
    if (adapter.ready !== undefined)
      return `No line matched the adapter's ready pattern ${adapter.ready}. Check the pattern, the program's log level, and that it flushes its output.`
    return adapter.poll === undefined
      ? 'It does not listen on member.port. If it uses another port, give the adapter a ready pattern.'
      : undefined
  }
  if (stderrTail.includes('"event"'))
    return 'The member wrote its events to stderr. Write them to stdout instead.'
  return hasPrinted
    ? undefined
    : `The member printed nothing on stdout. ${program.typedCommand === undefined ? '' : `${DOCTOR_ADVICE} `}${QUIET_ADVICE} Also check that it flushes after each line.`
}
