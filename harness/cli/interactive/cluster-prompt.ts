/**
 * The prompt of a running cluster. On a terminal, events appear above the line that is being typed. With piped input,
 * each command finishes before the next line is read.
 */

import { createInterface, type Interface } from 'node:readline'
import { setTimeout as sleep } from 'node:timers/promises'
import type { AgentEvent, MemberLine } from '../../../agent/contract.ts'
import type { Text } from '../../../analysis/documents/document.ts'
import { formatCount, plural } from '../../../analysis/formatting/format.ts'
import { printable } from '../../../analysis/formatting/printable.ts'
import { formationError } from '../../cluster/formation.ts'
import { statusOf } from '../../cluster/processes/agent-status.ts'
import type { LaunchedProcess, ProcessObserver } from '../../cluster/processes/launched-process.ts'
import type { ProcessCluster } from '../../cluster/processes/process-cluster.ts'
import { completeRecipe } from '../../cluster/recipe/choose-network.ts'
import { settleRecipe } from '../../cluster/recipe/prove-recipe.ts'
import { type ClusterSpec, startCluster } from '../../cluster/start-cluster.ts'
import { UserError } from '../../machine/errors.ts'
import { refuse } from '../../machine/option.ts'
import { peersPlan } from '../../peers/peers-plan.ts'
import { clusterStatus } from '../terminal/cluster-status.ts'
import { clockTime, memberChange } from '../terminal/member-change.ts'
import { columnsOf, type Paint, paintFor } from '../terminal/paint.ts'
import { paintText } from '../terminal/paint-text.ts'
import { wrap } from '../terminal/text.ts'
import {
  completePrompt,
  type PromptCommand,
  parsePromptLine,
  promptHelp,
} from './prompt-command.ts'

const ERASE_LINE = '\r\u001b[2K'

class ClusterPrompt {
  /** The number of commands that failed. */
  failures = 0
  #cluster: ProcessCluster
  #input: NodeJS.ReadStream
  #output: NodeJS.WriteStream
  /** The input has ended: a closed prompt must not be drawn again. */
  #isClosed = false
  #signal: AbortSignal
  #paint: Paint
  #readline: Interface

  constructor(
    cluster: ProcessCluster,
    streams: { readonly input: NodeJS.ReadStream; readonly output: NodeJS.WriteStream },
    signal: AbortSignal,
  ) {
    this.#cluster = cluster
    this.#input = streams.input
    this.#output = streams.output
    this.#signal = signal
    this.#paint = paintFor(streams.output)
    this.#readline = createInterface({
      ...streams,
      terminal: this.#isInteractive,
      prompt: this.#paint('bold', 'swimbench> '),
      completer: (line: string) =>
        completePrompt(
          line,
          cluster.addresses.map((_, index) => index),
        ),
    })
  }

  get #isInteractive(): boolean {
    return this.#input.isTTY === true && this.#output.isTTY === true
  }

  /** Reads and executes lines until `quit`, the end of the input or the abort signal. */
  async run(): Promise<void> {
    const readline = this.#readline
    // readline intercepts Ctrl-C, so the signal is raised again for its other listeners.
    readline.on('SIGINT', () => process.kill(process.pid, 'SIGINT'))
    const end = () => readline.close()
    this.#signal.addEventListener('abort', end)
    readline.once('close', () => {
      this.#isClosed = true
    })
    const unobserve = this.#cluster.observe(this.#observer())
    try {
      this.#prompt()
      for await (const line of readline) {
        const parsed = parsePromptLine(line)
        if (!parsed.ok) this.#fail(parsed.problem)
        if ((parsed.ok && parsed.command.kind === 'quit') || this.#signal.aborted) break
        if (parsed.ok) await this.#tryExecute(parsed.command)
        this.#prompt()
      }
    } finally {
      unobserve()
      this.#signal.removeEventListener('abort', end)
      readline.close()
      if (this.#isInteractive) this.#output.write(ERASE_LINE)
    }
  }

  /** Shows a line without disturbing what is being typed. */
  print(text: Text): void {
    if (this.#isInteractive) this.#output.write(ERASE_LINE)
    this.#writeLines(wrap(paintText(text, this.#paint), columnsOf(this.#output), '', '  '))
    if (this.#isInteractive && !this.#isClosed) this.#readline.prompt(true)
  }

  #prompt(): void {
    if (this.#isInteractive && !this.#isClosed && !this.#signal.aborted) this.#readline.prompt()
  }

  async #tryExecute(command: PromptCommand): Promise<void> {
    try {
      await this.#execute(command)
    } catch (error) {
      if (this.#signal.aborted) return
      if (!(error instanceof UserError)) throw error
      this.#fail([error.message, error.suggestion ?? ''].filter((part) => part !== '').join('. '))
    }
  }

  async #execute(command: PromptCommand): Promise<void> {
    const cluster = this.#cluster
    switch (command.kind) {
      case 'status': {
        const layout = { columns: columnsOf(this.#output), paint: this.#paint }
        return this.#writeLines([
          ...clusterStatus(await statusOf(cluster), layout),
          ...peersStatus(cluster),
        ])
      }
      case 'help':
        return this.#writeLines(promptHelp())
      case 'join': {
        const address = await cluster.join()
        return this.#writeLines([`agent ${cluster.addresses.indexOf(address)} is ${address}`])
      }
      case 'wait':
        return await sleep(command.durationMs, undefined, { signal: this.#signal })
      case 'quit':
      case 'nothing':
        return
      default:
        await cluster[command.kind](this.#addressOf(command.agent))
    }
  }

  /** The address of the agent with this number. */
  #addressOf(index: number): string {
    const { addresses } = this.#cluster
    const member = addresses[index]
    if (member !== undefined) return member
    refuse(`there is no agent ${index}`, `Agents are numbered 0 to ${addresses.length - 1}.`)
  }

  #observer(): ProcessObserver {
    return {
      event: (_process: LaunchedProcess, event: AgentEvent) => {
        if (event.event === 'member') {
          const line = this.#withAgentNumbers(event)
          const prefix = `${clockTime()} ${line.agent}:`
          this.print([{ text: prefix, look: 'quiet' }, ' ', ...memberChange(line)])
        }
        if (event.event === 'error') {
          this.print({ text: `${event.agent}: ${event.message}`, tone: 'bad' })
        }
      },
      ended: (agentProcess) => {
        if (agentProcess.condition === 'died') {
          const deathText = `${agentProcess.addresses.join(', ')} died: ${agentProcess.describeEnd()}`
          this.print({ text: deathText, tone: 'bad' })
        }
      },
    }
  }

  /** Replaces addresses with agent numbers, which are shorter and are what the commands take. */
  #withAgentNumbers(line: MemberLine): MemberLine {
    const labelOf = (address: string) => {
      const index = this.#cluster.addresses.indexOf(address)
      return index === -1 ? address : `agent ${index}`
    }
    const { agent, peer, by } = line
    const numbered = { ...line, agent: labelOf(agent), peer: labelOf(peer) }
    return by === undefined ? numbered : { ...numbered, by: labelOf(by) }
  }

  #writeLines(lines: readonly string[]): void {
    for (const line of lines) this.#output.write(`${line}\n`)
  }

  #fail(problem: string): void {
    this.failures += 1
    this.#writeLines([paintText({ text: problem, tone: 'attention' }, this.#paint)])
  }
}

/** The commands and the table are about the real members, so scripted peers get a line for each of those. */
function peersStatus({ peers, running, addresses }: ProcessCluster): string[] {
  if (peers === undefined) return []
  return running.map((member) => {
    const listed = formatCount(peers.viewOf(member).length)
    return `Agent ${addresses.indexOf(member)} lists ${listed} of ${plural(peers.count, 'scripted peer')}.`
  })
}

/** Returns the number of commands that failed. */
export async function runClusterPrompt(
  options: Omit<ClusterSpec, 'peers' | 'recipe'> & {
    readonly peers?: number | undefined
    readonly basePort: number | undefined
  },
): Promise<number> {
  const { stdin: input, stdout: output } = process
  output.write(`Starting ${plural(options.nodes, 'agent')}.\n`)
  const { nodes, basePort, peers } = options
  const needs = { nodes, basePort, prefersHosts: true, hasOnePort: peers !== undefined }
  await settleRecipe({ ...options, needs })
  await using started = await startCluster({
    ...options,
    recipe: await completeRecipe({ ...needs, program: options.program }),
    peers: peersPlan(options.peers),
    startsWithSeed: options.program.isOurs,
  })
  const { cluster, formation, warnings, keyFile } = started
  if (formation.kind === 'broken') throw formationError(formation.problem, '')
  // A cluster that has not converged is still worth looking at.
  for (const { message } of warnings) output.write(`Warning: ${printable(message)}.\n`)
  const first = cluster.addresses[0]
  const running =
    options.nodes === 1
      ? 'Agent 0 is running'
      : `Agents 0 to ${options.nodes - 1} are running, the first`
  output.write(`${running} on ${first}.\nType help for a list of commands.\n`)
  for (const line of peersStatus(cluster)) output.write(`${line}\n`)
  if (keyFile !== undefined && cluster.peers === undefined) {
    output.write(
      `To join from another terminal:\n  swimbench agent --bind 127.0.0.1:0 --join ${first} --key-file ${keyFile}\n`,
    )
  }
  const prompt = new ClusterPrompt(cluster, { input, output }, options.signal)
  await prompt.run()
  return prompt.failures
}
