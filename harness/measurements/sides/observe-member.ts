/** Finds the files that a member runs, by starting one. This sees through wrapper scripts, interpreters and linkers. */

import { lstatSync, readlinkSync } from 'node:fs'
import { join, resolve } from 'node:path'
import { setTimeout as sleep } from 'node:timers/promises'
import { CODE_FILE } from '../../../analysis/records/executed.ts'
import { interruptedBuild, UnmeasurableError } from '../../building/checkout/build-checkout.ts'
import { isMemberSource } from '../../building/checkout/commit-files.ts'
import { startFailure } from '../../building/checkout/failure-lines.ts'
import { watchReads } from '../../building/checkout/file-reads.ts'
import { readManifest } from '../../building/libraries/checkout.ts'
import { mentionsEvents } from '../../cluster/adapted/event-code.ts'
import { READY_DEADLINE_MS } from '../../cluster/processes/launched-process.ts'
import { readKept } from '../../cluster/recipe/kept-recipes.ts'
import type { Needs } from '../../cluster/recipe/recipe.ts'
import { denialIn } from '../../machine/confinement/denied-write.ts'
import { maskOutput } from '../../machine/credentials.ts'
import { messageOf, type UserError } from '../../machine/errors.ts'
import { temporaryFolder } from '../../machine/files/temporary-folder.ts'
import { askGit, listFiles } from '../../machine/git.ts'
import { namesIn, readCommandLine, readText, unlessGone } from '../../machine/process-info.ts'
import { pidsOfTree } from '../../machine/process-tree.ts'
import { onDisk, viewAround } from '../../machine/views/view.ts'
import { pathsAmong } from '../../subjects/fingerprint.ts'
import { speaksContract } from '../../subjects/from-adapter.ts'
import type { MemberProgram } from '../../subjects/implementation.ts'
import { EVENT_WAIT_MS } from '../../subjects/observed-command.ts'
import { sampleCommand } from '../../subjects/sample-command.ts'
import type { Subject } from '../../subjects/subject.ts'
import { startFirstMember } from './base-recipe.ts'

export type Observation = {
  /** The executables of the member's processes, and the files on their command lines. Absent if it did not become ready. */
  readonly started?: readonly string[]
  /** Libraries, modules and other files that it has read. */
  readonly loaded?: readonly string[]
  /** Why it did not become ready. */
  readonly startFailure?: string | undefined
  /** The same as an error, if it kept running until its deadline. */
  readonly neverReady?: UserError | undefined
}

export type Observing = {
  readonly signal: AbortSignal
  /** Replaces the default deadline of an adapter. */
  readonly readyDeadlineMs?: number | undefined
  /** Those of the clusters that will be measured. */
  readonly needs?: Needs | undefined
}

/** Lets the process tree be scanned again. */
const SETTLE_MS = 110
/** Code for events in the running member extends this wait. Without it, a late event starts the members again. */
const FIRST_EVENT_WAIT_MS = 250
/** Signs of events in source code, besides those that are sought in a running member: serde's tag, and our own package. */
const EVENT_SOURCE = /\btag\s*=\s*"event"|["']swimbench["'/]/
const DEPENDENCY = /(?:^|\/)(?:node_modules|site-packages|vendor|target)\//
/** Interpreters close a module once they have read it. With these, they name it on stderr. */
const NAME_MODULES = { PYTHONVERBOSE: '1', NODE_DEBUG: 'module,esm' }
/** An unquoted path may have spaces. For a cached module, Python prints `# BYTECODE matches SOURCE`. */
const PATH_IN_LINE = /(?<=['"])\/[^'"\n]+|(?<= )\/.+?(?= matches \/|$)|(?<=file:\/\/)\/[^\s'"]+/gm

/** A member that does not get ready is no error here, because only the runs can tell which side is at fault. */
export async function observeMember(
  { program, protocol }: Pick<Subject, 'program' | 'protocol'>,
  tree: string | undefined,
  { signal, readyDeadlineMs, needs }: Observing,
): Promise<Observation> {
  const { observed } = program
  const wasSilent = readKept(program).isSilent === true
  // The last run has already waited for an event of this command.
  if (observed && wasSilent) observed.coveredMs = EVENT_WAIT_MS.full
  const lacksEvents =
    observed !== undefined && tree !== undefined && !(await mayPrintEvents(tree, wasSilent))
  await using scratch = await temporaryFolder()
  const stderrPath = join(scratch.path, 'stderr')
  const lines: string[] = []
  const output = (): string => [...lines, readText(stderrPath)].join('\n')
  const findDenial = () =>
    tree &&
    denialIn(
      maskOutput(output()).replace(/^# .*/gm, ''),
      sampleCommand(program, protocol).cwd ?? tree,
    )
  const listReads = tree === undefined ? undefined : await watchReads(tree)
  const deadlineMs = program.adapted?.adapter.timeoutMs ?? readyDeadlineMs ?? READY_DEADLINE_MS
  const beganAtMs = performance.now()
  try {
    await using started = await startFirstMember(
      {
        program: withStderrIn(stderrPath, withDeadline(program, readyDeadlineMs)),
        protocol,
        nodes: 1,
        seed: 0,
        eventWaitMs: FIRST_EVENT_WAIT_MS,
        signal,
        environment: async () => NAME_MODULES,
      },
      { line: (_, text) => void lines.push(text) },
      needs,
    )
    await sleep(SETTLE_MS, undefined, { signal })
    const [member] = started.cluster.processes
    const { startError } = started.cluster
    // The last line of a member that kept running does not say why we never saw it become ready.
    if (startError && member?.condition !== 'died' && !findDenial()) {
      const isLate = performance.now() - beganAtMs >= deadlineMs
      return { startFailure: notReadyText(startError), ...(isLate && { neverReady: startError }) }
    }
    if (startError || member?.condition !== 'running')
      throw new Error(started.cluster.brokenBy ?? member?.describeEnd())
    if (lacksEvents) observed.noteSilence(EVENT_WAIT_MS.full)
    const pids = pidsOfTree(member.pid)
    const [commands, open] = [
      pids.flatMap((pid) => commandOf(pid, tree)),
      pids.flatMap(filesHeldBy),
    ]
    await member.kill()
    const modules = output().match(PATH_IN_LINE) ?? []
    const read = (await listReads?.()) ?? []
    const loaded = [...open, ...modules.filter((path) => CODE_FILE.test(path)), ...read]
    return { started: commands, loaded }
  } catch (error) {
    if (signal.aborted) throw interruptedBuild(error)
    const denial = findDenial()
    if (denial)
      throw new UnmeasurableError(`a member does not start, because ${denial.reason}`, {
        suggestion: denial.remedy,
      })
    return { startFailure: startFailure(maskOutput(messageOf(error)), maskOutput(output())) }
  }
}

function notReadyText({ message, suggestion = '' }: UserError): string {
  return maskOutput(`${message.replace(/:?\n.*/s, '')}. ${suggestion}`.trim())
}

/** Events are particular to swimbench, so the code that prints them is the project's own. A silent run speaks for the code that cannot be read here. */
async function mayPrintEvents(tree: string, wasSilent: boolean): Promise<boolean> {
  const paths = await listFiles(tree, ['--cached', '--others', '--exclude-standard'])
  const sources = paths.filter((path) => isMemberSource(path) && !DEPENDENCY.test(path))
  if (!wasSilent && (sources.length === 0 || paths.includes('.gitmodules'))) return true
  // Every part of a sign has one of these words, and git finds them much faster.
  const search = ['grep', '--untracked', '--no-color', '-lziE', 'event|swimbench|ready|member|peer']
  const found = new Set((await askGit(tree, search)).text.split('\0'))
  const code = sources
    .flatMap((path) => (found.has(path) ? readManifest(tree, path) : []))
    .join('\n')
  return mentionsEvents(code) || EVENT_SOURCE.test(code)
}

function withDeadline(program: MemberProgram, timeoutMs: number | undefined): MemberProgram {
  const { adapted } = program
  if (!adapted || timeoutMs === undefined || adapted.adapter.timeoutMs !== undefined) return program
  return { ...program, adapted: { ...adapted, adapter: { ...adapted.adapter, timeoutMs } } }
}

/** The stderr of a member that prints logs already arrives with its lines, and its adapter needs it there. */
function withStderrIn(path: string, program: MemberProgram): MemberProgram {
  if (program.adapted && !speaksContract(program.adapted.adapter)) return program
  return {
    ...program,
    start(member) {
      const { file, args, ...place } = program.start(member)
      return { ...place, file: '/bin/sh', args: ['-c', 'exec "$@" 2>"$0"', path, file, ...args] }
    },
  }
}

function commandOf(pid: number, tree: string | undefined): string[] {
  const [cwd = '/'] = linkOf(`/proc/${pid}/cwd`)
  return [...linkOf(`/proc/${pid}/exe`), ...filesAmong(readCommandLine(pid).slice(1), cwd, tree)]
}

/** The files that the words of a command line name, for a member of the side in `tree`. */
export function filesAmong(
  words: readonly string[],
  cwd: string,
  tree: string | undefined,
): string[] {
  const paths = words.flatMap((word) => [word, ...word.split(/[=:\s]/)])
  return pathsAmong(
    paths.map((path) => onDisk(resolve(cwd, path), viewAround(tree))),
    cwd,
  )
}

/** Mapped code, and files that are open only for reading, such as jars. */
function filesHeldBy(pid: number): string[] {
  const mapped = readText(`/proc/${pid}/maps`).match(/(?<=^\S+ ..x. [^/\n]+)\/.+/gm) ?? []
  const descriptors = namesIn(`/proc/${pid}/fd`).map((fd) => `/proc/${pid}/fd/${fd}`)
  const isReadOnly = (link: string) =>
    ((lstatSync(link, { throwIfNoEntry: false })?.mode ?? 0) & 0o600) === 0o400
  const held = [...mapped, ...descriptors.filter(isReadOnly).flatMap(linkOf)]
  return held.filter((path) => /^\/(?!(?:proc|sys|dev)\/)/.test(path))
}

/** The path as the process knows it, which in a view may not exist for us. Empty if the process has ended. */
function linkOf(link: string): string[] {
  return unlessGone([], () => [readlinkSync(link)])
}
