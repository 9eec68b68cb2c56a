/** Parses the commands of the cluster prompt, one per line. A mistake is returned as a value, not thrown. */
import { closest } from '../../machine/closest.ts'
import { parseDuration } from '../../machine/duration.ts'

/** The commands, by the argument that they take. */
type Kinds = {
  readonly nothing: 'status' | 'join' | 'help' | 'quit'
  readonly agent: 'kill' | 'restart' | 'pause' | 'resume' | 'leave'
  readonly duration: 'wait'
}

export type PromptCommand =
  | { readonly kind: Kinds['nothing'] | 'nothing' }
  | { readonly kind: Kinds['agent']; readonly agent: number }
  | { readonly kind: Kinds['duration']; readonly durationMs: number }

export type ParsedPrompt =
  | { readonly ok: true; readonly command: PromptCommand }
  | { readonly ok: false; readonly problem: string }

type Entry = {
  [Takes in keyof Kinds]: {
    readonly kind: Kinds[Takes]
    readonly takes: Takes
    readonly summary: string
  }
}[keyof Kinds]

export const PROMPT_COMMANDS: readonly Entry[] = [
  { kind: 'status', takes: 'nothing', summary: 'show each agent and how its peers see it' },
  { kind: 'kill', takes: 'agent', summary: 'crash an agent (SIGKILL)' },
  { kind: 'restart', takes: 'agent', summary: 'restart a stopped agent on the same address' },
  { kind: 'pause', takes: 'agent', summary: 'suspend an agent (SIGSTOP)' },
  { kind: 'resume', takes: 'agent', summary: 'resume a paused agent (SIGCONT)' },
  { kind: 'leave', takes: 'agent', summary: 'make an agent leave gracefully' },
  { kind: 'join', takes: 'nothing', summary: 'start one more agent' },
  { kind: 'wait', takes: 'duration', summary: 'wait before the next command (for scripts)' },
  { kind: 'help', takes: 'nothing', summary: 'show this list' },
  { kind: 'quit', takes: 'nothing', summary: 'stop all agents and exit (or Ctrl-D)' },
]

const ARGUMENTS: Record<Entry['takes'], { readonly name: string; readonly example: string }> = {
  nothing: { name: '', example: '' },
  agent: { name: ' AGENT', example: ' 1' },
  duration: { name: ' DURATION', example: ' 2s' },
}

/** Empty lines and lines that begin with `#` do nothing. `exit` is an alias of `quit`. */
export function parsePromptLine(line: string): ParsedPrompt {
  const [word = '', argument, ...extraArguments] = line.trim().split(/\s+/)
  if (word === '' || word.startsWith('#')) return { ok: true, command: { kind: 'nothing' } }
  const entry = PROMPT_COMMANDS.find(({ kind }) => kind === (word === 'exit' ? 'quit' : word))
  if (entry === undefined) return { ok: false, problem: unknownCommandText(word) }
  const { kind, takes } = entry
  const usage = `write it as ${kind}${ARGUMENTS[takes].example}`
  if (extraArguments.length > 0 || (takes === 'nothing' && argument !== undefined)) {
    return { ok: false, problem: `too many arguments: ${usage}` }
  }
  if (takes === 'nothing') return { ok: true, command: { kind } }
  if (takes === 'duration') {
    const parsed = parseDuration(argument ?? '')
    if (!parsed.ok) return { ok: false, problem: `${parsed.problem}; ${usage}` }
    return { ok: true, command: { kind, durationMs: parsed.ms } }
  }
  if (argument === undefined || !/^\d+$/.test(argument)) {
    return { ok: false, problem: `${kind} takes an agent's number: ${usage}` }
  }
  return { ok: true, command: { kind, agent: Number(argument) } }
}

/** Returns the tab completions in readline's form: the candidates, and the text that they complete. */
export function completePrompt(line: string, agents: readonly number[]): [string[], string] {
  const words = line.trimStart().split(/\s+/)
  const [word = '', typed = ''] = words
  if (words.length === 1) {
    const matches = PROMPT_COMMANDS.filter(({ kind }) => kind.startsWith(word))
    return [matches.map(({ kind, takes }) => (takes === 'nothing' ? kind : `${kind} `)), word]
  }
  const entry = PROMPT_COMMANDS.find(({ kind }) => kind === word)
  if (words.length > 2 || entry?.takes !== 'agent') return [[], typed]
  return [agents.map(String).filter((agent) => agent.startsWith(typed)), typed]
}

export function promptHelp(): string[] {
  const usages = PROMPT_COMMANDS.map(({ kind, takes }) => kind + ARGUMENTS[takes].name)
  const width = Math.max(...usages.map((usage) => usage.length))
  return PROMPT_COMMANDS.map(
    ({ summary }, index) => `  ${usages[index]?.padEnd(width)}  ${summary}`,
  )
}

function unknownCommandText(word: string): string {
  const closestName = closest(
    word,
    PROMPT_COMMANDS.map(({ kind }) => kind),
  )
  return `unknown command ${word}; ${closestName === undefined ? 'type help for a list' : `did you mean ${closestName}?`}`
}
