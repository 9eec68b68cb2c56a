/** Changes the command of members for a tool that needs them started in a special way, such as a profiler. */
import { existsSync, readFileSync, realpathSync } from 'node:fs'
import { basename, resolve } from 'node:path'
import { findProgram } from '../../machine/command.ts'
import { HIDE_INSPECTOR_ID } from '../../machine/inspector-ids.ts'
import { isNodeExecutable } from '../../machine/node-executable.ts'
import { admittingTracers } from '../../machine/rights/admit-tracers.ts'
import type { MemberProgram } from '../../subjects/implementation.ts'
import { interpreterOf } from '../../subjects/shebang.ts'

type StartCommand = ReturnType<MemberProgram['start']>

export type ToolLaunch = {
  /** A command that starts the member's own, whatever that is. */
  readonly prefix?: readonly string[]
  /** For members whose command is `node`: options for it. */
  readonly nodeOptions?: readonly string[]
  /** For the same members: a Node.js program with its arguments. It gets the member's command, and starts it. */
  readonly nodeTool?: readonly string[]
  /** For members whose command is `java`: options for it. */
  readonly javaOptions?: readonly string[]
  /** Comes first on PYTHONPATH, also if the command sets that. */
  readonly pythonPath?: string
  /** Comes first on PATH. */
  readonly pathEntry?: string
  /** The members are timed, so no wrapper admits a tracer to them. */
  readonly isTimed?: boolean
  /** Further options, for the built-in agent only. */
  readonly agentOptions?: readonly string[]
  /** The working directory of a member whose command is `node`. */
  readonly cwd?: string
  /** Keeps V8 from inlining. A profiler would name the caller of an inlined function, which differs between processes. */
  readonly withoutInlining?: boolean
  /** Added to the environment of every member. */
  readonly environment?: Readonly<Record<string, string>>
  /** Files that a process writes for the tool. They are removed when it has stopped. */
  readonly leftovers?: (pid: number) => readonly string[]
}

/** Returns the same program with the tool's options. With `only`, just the member at that address gets them. */
export function launchedFor(
  program: MemberProgram,
  launch: ToolLaunch,
  only?: string,
): MemberProgram {
  const { prefix = [], nodeTool, cwd, withoutInlining } = launch
  const { nodeOptions = [], javaOptions = [], agentOptions = [] } = launch
  return {
    ...program,
    start(member) {
      const ownCommand = withPythonPath(program.start(member), launch.pythonPath)
      const command = nodeTool === undefined ? ownCommand : withNodeNamed(ownCommand)
      const isWatched = only === undefined || member.addresses.includes(only)
      const words = [command.file, ...command.args]
      const [tool, ...toolArgs] = prefix
      if (isWatched && tool) return { ...command, file: tool, args: [...toolArgs, ...words] }
      const javaAt = javaIndex(words)
      if (isWatched && javaAt >= 0)
        return { ...command, args: command.args.toSpliced(javaAt, 0, ...javaOptions) }
      const nodeAt = nodeIndex(words, command.cwd)
      if (!isWatched || nodeAt < 0) return command
      // In another working directory, relative paths would no longer find their files.
      const located = (word: string): string => {
        const path = resolve(command.cwd ?? '.', word)
        return cwd !== undefined && /[./]/.test(word) && existsSync(path) ? path : word
      }
      const node = words[nodeAt] ?? ''
      const args = [
        ...command.args.slice(0, nodeAt),
        ...(nodeTool === undefined ? [] : [...nodeTool, located(nodeForTool(node))]),
        ...nodeOptions,
        ...(withoutInlining ? inliningOptions(node) : []),
        ...command.args.slice(nodeAt).map(located),
        ...(program.isOurs ? agentOptions : []),
      ]
      return { ...command, args, ...(cwd !== undefined && { cwd }) }
    },
  }
}

/**
 * For members whose ports other users can reach. The variable reaches a Node behind a wrapper, and the option one whose command
 * replaces the variable.
 */
export function withHiddenInspector<Launch extends ToolLaunch>(launch: Launch): Launch {
  const { environment, nodeOptions = [] } = launch
  const own = environment?.['NODE_OPTIONS'] ?? process.env['NODE_OPTIONS'] ?? ''
  return {
    ...launch,
    environment: { ...environment, NODE_OPTIONS: `${own} ${HIDE_INSPECTOR_ID}`.trim() },
    nodeOptions: [...nodeOptions, HIDE_INSPECTOR_ID],
  }
}

/** The variables that the tool adds to every member's environment. */
export function variablesFor({
  environment,
  pythonPath,
  pathEntry,
}: ToolLaunch): Record<string, string> {
  return {
    ...environment,
    ...(pythonPath && { PYTHONPATH: before(process.env['PYTHONPATH'], pythonPath) }),
    ...(pathEntry && { PATH: before(process.env['PATH'], pathEntry) }),
  }
}

/** The slash tells `sitecustomize.py` that the variable was empty. */
function before(path: string | undefined, folder: string): string {
  return path ? `${folder}:${path}` : `${folder}/`
}

/** A variable in the command replaces that of the environment. */
function withPythonPath(command: StartCommand, folder: string | undefined): StartCommand {
  if (folder === undefined) return command
  const variables = programIndex([command.file, ...command.args]) - 1
  const args = command.args.map((word, at) =>
    at < variables ? word.replace(/(?<=^PYTHONPATH=).*/s, (path) => before(path, folder)) : word,
  )
  return { ...command, args }
}

/** Returns the same program, with members to which strace and py-spy may attach although they are not their children. */
export function traceable(program: MemberProgram): MemberProgram {
  return { ...program, start: (member) => admittingTracers(program.start(member)) }
}

/** For an executable Node.js script, the command that the kernel would run. Any other command is unchanged. */
export function withNodeNamed(command: StartCommand): StartCommand {
  const { file, args, cwd = '.' } = command
  const interpreter = file.includes('/') ? interpreterOf(resolve(cwd, file)) : undefined
  if (interpreter === undefined || nodeIndex(interpreter, cwd) !== 0) return command
  const [node = '', ...options] = interpreter
  return { ...command, file: node, args: [...options, file, ...args] }
}

/** Where `node` is in a command that starts it, directly or through `env`. −1 for any other command. */
export function nodeIndex(words: readonly string[], cwd?: string): number {
  const at = programIndex(words)
  return isNodeExecutable(words[at] ?? '', cwd) ? at : -1
}

/** The same for `java`. */
export function javaIndex(words: readonly string[]): number {
  const at = programIndex(words)
  return basename(words[at] ?? '') === 'java' ? at : -1
}

function programIndex(words: readonly string[]): number {
  const isEnv = basename(words[0] ?? '') === 'env'
  return isEnv ? words.findIndex((word, index) => index > 0 && !/^-|=/.test(word)) : 0
}

/** A member keeps its own Node, except under another name than `node`, which clinic refuses. */
function nodeForTool(node: string): string {
  return basename(node) === 'node' ? node : process.execPath
}

/** By the path of a Node executable. */
const knowsMaglevInlining = new Map<string, boolean>()

/** An older Node refuses options that it does not know. V8 has the name of each of its options in the executable. */
function inliningOptions(node: string): string[] {
  const found = node.includes('/') ? node : findProgram(node)
  const path = found !== undefined && existsSync(found) ? realpathSync(found) : undefined
  if (path !== undefined && !knowsMaglevInlining.has(path)) {
    const isCurrent = path === process.execPath
    knowsMaglevInlining.set(path, isCurrent || readFileSync(path).includes('maglev_inlining'))
  }
  const hasMaglev = knowsMaglevInlining.get(path ?? '')
  return ['--no-turbo-inlining', ...(hasMaglev ? ['--no-maglev-inlining'] : [])]
}
