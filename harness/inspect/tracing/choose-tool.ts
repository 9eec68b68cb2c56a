/**
 * Picks the tool that watches system calls when nobody has named one: of those that work here, the one that
 * disturbs the process least.
 */
import type { Machine } from '../../machine/doctor/finding.ts'
import { ToolUnavailableError } from '../../machine/errors.ts'
import { TOOLS } from '../../machine/tools/registry.ts'
import { requireAvailable, type Tool, type ToolName } from '../../machine/tools/tool.ts'

export type ToolChoice = ToolName | 'auto'

/** Those that disturb a process least come first. */
const BY_COST: readonly ToolName[] = ['bpftrace', 'perf', 'strace']

export type ChosenTool = {
  readonly tool: Tool
  readonly version: string
  /** The reason, for people; undefined when they chose the tool themselves. */
  readonly why: string | undefined
}

export async function chooseTool(choice: ToolChoice, machine: Machine): Promise<ChosenTool> {
  if (choice !== 'auto') {
    const tool = TOOLS[choice]
    const version = requireAvailable(await tool.availability(machine))
    return { tool, version, why: undefined }
  }
  const refused: { readonly reason: string; readonly advice: string }[] = []
  for (const name of BY_COST) {
    const tool = TOOLS[name]
    const available = await tool.availability(machine)
    if (available.ok) {
      const why = `${WHY[name]}${refused.map(({ reason }) => `; ${reason}`).join('')}`
      return { tool, version: available.version, why }
    }
    refused.push(available)
  }
  const reasons = refused.map(({ reason }) => reason).join('; ')
  const advice = refused.map((one) => one.advice).join(' Or: ')
  throw new ToolUnavailableError(`no system call tracer is available: ${reasons}`, {
    suggestion: advice,
  })
}

const WHY: Readonly<Record<ToolName, string>> = {
  bpftrace: 'it has the lowest overhead',
  perf: 'it has less overhead than strace, but does not capture datagrams',
  strace: 'it is the only available tracer, and stops the process twice per call',
}
