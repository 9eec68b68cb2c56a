/** Chooses the system call tracer: the one that the user named, or the available ones in order of their overhead. */
import type { Finding } from '../../analysis/records/findings/finding.ts'
import type { Machine } from '../machine/doctor/doctor-check.ts'
import { systemCode, ToolUnavailableError, UserError } from '../machine/errors.ts'
import {
  requireAvailable,
  type Tool,
  type ToolName,
  type Unavailable,
} from '../machine/tools/tool.ts'
import { TOOLS } from './tracers/registry.ts'

export type ToolChoice = ToolName | 'auto'

/** The lowest overhead first. */
const TOOLS_BY_OVERHEAD: readonly ToolName[] = ['bpftrace', 'perf', 'strace']
const CHOICE_REASONS: Readonly<Record<ToolName, string>> = {
  bpftrace: 'it has the lowest overhead',
  perf: 'it has less overhead than strace, but does not capture datagrams',
  strace: 'it is the only available tracer, and stops the process twice per call',
}

export type ChosenTool = {
  readonly tool: Tool
  readonly version: string
  /** Undefined if the user chose the tool. */
  readonly why: string | undefined
  /** Finds the tracer to try if this one cannot attach. Omitted if the user chose the tool. */
  next?(): Promise<ChosenTool | undefined>
}

export async function chooseTool(choice: ToolChoice, machine: Machine): Promise<ChosenTool> {
  if (choice !== 'auto') {
    const tool = TOOLS[choice]
    return { tool, version: requireAvailable(await tool.availability(machine)), why: undefined }
  }
  const refusals: Unavailable[] = []
  const chosen = await firstAvailable(TOOLS_BY_OVERHEAD, machine, refusals)
  if (chosen !== undefined) return chosen
  const reasons = refusals.map(({ reason }) => reason).join('; ')
  // The last is strace, which needs the least.
  throw new ToolUnavailableError(`no system call tracer is available: ${reasons}`, {
    suggestion: refusals.at(-1)?.advice,
  })
}

async function firstAvailable(
  [name, ...fallbacks]: readonly ToolName[],
  machine: Machine,
  refusals: Unavailable[],
): Promise<ChosenTool | undefined> {
  if (name === undefined) return undefined
  const tool = TOOLS[name]
  const available = await tool.availability(machine)
  if (!available.ok) {
    refusals.push(available)
    return firstAvailable(fallbacks, machine, refusals)
  }
  const why = [CHOICE_REASONS[name], ...refusals.map(({ reason }) => reason)].join('; ')
  return {
    tool,
    version: available.version,
    why,
    next: () => firstAvailable(fallbacks, machine, []),
  }
}

/** Calls `attach` with each tracer until one succeeds, and `onFallback` for each change. Throws the last failure. */
export async function attachFirst<Attached>(
  chosen: ChosenTool,
  attach: (chosen: ChosenTool) => Promise<Attached>,
  onFallback: (warning: Finding) => void,
): Promise<Attached> {
  try {
    return await attach(chosen)
  } catch (error) {
    if (!(error instanceof UserError)) throw error
    // No other tracer could write either.
    if (systemCode(error.cause) === 'ENOSPC') throw error
    const next = await chosen.next?.()
    if (next === undefined) throw error
    onFallback({
      code: 'tracer-fallback',
      message: `fell back to ${next.tool.name} because ${error.message}`,
      advice: error.suggestion ?? null,
    })
    return attachFirst(next, attach, onFallback)
  }
}
