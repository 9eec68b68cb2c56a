/** Makes and stores the explanation of a measurement. */

import { existsSync } from 'node:fs'
import { join } from 'node:path'
import {
  type Explanation,
  parseExplanation,
  type UntimedTrial,
} from '../../../analysis/records/explanation.ts'
import type { Finding } from '../../../analysis/records/findings/finding.ts'
import { mustTakeTurns } from '../../cluster/recipe/choose-network.ts'
import { messageOf, UserError } from '../../machine/errors.ts'
import { readText } from '../../machine/files/read.ts'
import { startsSlowly } from '../../measurements/block-run-options.ts'
import type { Deadline } from '../../measurements/experiment/deadline.ts'
import type { Context } from '../../measurements/experiment/engine.ts'
import { SIDES } from '../../measurements/side-names.ts'
import { writeStored } from '../../store/json-files.ts'
import type { Sides } from '../blocks/block-trials.ts'
import { notComparedWarning, type Question, REPEAT_ADVICE } from './read-clusters.ts'
import type { Standby } from './standby.ts'
import { traceSides } from './trace-sides.ts'
import { ALL_INSTRUMENTS, BLOCKS_NEEDED, CUT_SHORT } from './tracing.ts'
import type { TracedSides } from './untimed-round.ts'

type Request = TracedSides &
  Question & {
    readonly standby?: Standby | undefined
    /** Printed first, as the answer so far. */
    readonly interim?: string
  }

type Surroundings = Context & {
  /** One cluster at a time. */
  readonly isSerial?: boolean | undefined
  readonly deadline?: Deadline | undefined
}

const EXPLANATION_FILE = 'explanation.json'
const ALLOWED_MS = 90_000
const UNFINISHED_CODES: readonly string[] = ['not-explained', 'out-of-time']

/** The time that a command's deadline allows for an untimed round. On an idle machine it needs less than half of it. */
export function explainingMs(
  { builds, runOptions }: Sides,
  { isSerial }: Pick<Surroundings, 'isSerial'>,
): number {
  const hasSlowStart = Object.values(builds).some(({ program }) => startsSlowly(program))
  const mayTakeTurns = isSerial || !runOptions.isDuet
  return ALLOWED_MS * (hasSlowStart ? 2 : 1) * (mayTakeTurns ? BLOCKS_NEEDED * SIDES.length : 1)
}

/**
 * Stores the result beside the runs, unless an earlier call stored a complete one. If our instruments fail, the result has only a
 * warning and the failures of members. So it has after an interruption, so that no command takes the measurement for complete.
 */
export async function explainSides(
  request: Request,
  context: Surroundings,
): Promise<Explanation | undefined> {
  const { folder, runOptions } = request
  const { signal, executor, deadline } = context
  // The tools need real processes, which a caller's own executor does not start.
  if (executor !== undefined) return undefined
  const stored = await storedExplanation(folder)
  if (stored !== undefined && isFinished(stored)) return stored
  if (runOptions.hosts !== undefined)
    return unexplained('members on other hosts cannot be traced or profiled', null)
  // A repeat must not wipe out a failure.
  const trials = stored?.trials?.some(hasFailed) ? [...stored.trials] : []
  const complete = (limited: AbortSignal): Promise<Explanation> =>
    collect(request, trials, { ...context, signal: limited }).catch((error: unknown) => {
      if (limited.aborted) return { ...unexplained('', null), warnings: [CUT_SHORT] }
      const advice = error instanceof UserError ? error.suggestion : undefined
      return unexplained(`the untimed trials failed: ${messageOf(error)}`, advice ?? null)
    })
  const collected = await (deadline?.limit(signal, complete) ?? complete(signal))
  const { updates } = runOptions
  const explanation = { ...collected, trials, ...(updates && { updateRate: updates.rate }) }
  try {
    await writeStored(folder, EXPLANATION_FILE, JSON.stringify(explanation))
    return explanation
  } catch (error) {
    const warning: Finding = { code: 'not-saved', message: messageOf(error), advice: REPEAT_ADVICE }
    return { ...explanation, warnings: [...explanation.warnings, warning] }
  }
}

async function collect(
  request: Request,
  trials: UntimedTrial[],
  context: Surroundings,
): Promise<Explanation> {
  const { builds, runOptions, standby, interim, delayS, isUnchanged, ignoresGrowth } = request
  const tail = request.tail?.verdict === 'regression' ? request.tail : undefined
  const question = { tail, delayS, isUnchanged, ignoresGrowth }
  const activity = isUnchanged
    ? 'Checking system calls, messages and memory'
    : `Tracing and profiling both sides to find ${tail ? 'the cause of the slow probes' : 'causes and other changes'}`
  if (!context.signal.aborted)
    context.observer.note(`${interim ? `${interim} ` : ''}${activity} (--no-explain skips this).`)
  const ofStandby = await standby?.answer(question, trials, context.signal)
  if (ofStandby !== undefined) return ofStandby
  context.signal.throwIfAborted()
  const programs = SIDES.map((side) => builds[side].program)
  const isSerial = context.isSerial || (await mustTakeTurns(programs, runOptions.basePort))
  const trace = { question: Promise.resolve(question), isSerial, trials }
  return (await traceSides(request, trace, context)).explanation
}

function isFinished({ warnings }: Explanation): boolean {
  return warnings.every(({ code }) => !UNFINISHED_CODES.includes(code))
}

function hasFailed({ failure, exits }: UntimedTrial): boolean {
  return failure !== undefined || exits.length > 0
}

/** Undefined if the measurement has no explanation. A damaged file gives a warning, so the verdict is still reported. */
export async function storedExplanation(folder: string): Promise<Explanation | undefined> {
  const path = join(folder, EXPLANATION_FILE)
  if (!existsSync(path)) return undefined
  const parsed = parseExplanation(await readText(path).catch(() => ''))
  if (parsed.ok) return parsed.value
  return unexplained(`${path} is not valid (${parsed.problem})`, REPEAT_ADVICE)
}

function unexplained(reason: string, advice: string | null): Explanation {
  const warnings = [notComparedWarning(ALL_INSTRUMENTS, reason, advice)]
  return { schemaVersion: 1, base: [], candidate: [], frames: [], stacks: [], warnings }
}
