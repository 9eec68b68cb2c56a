/**
 * The 0x profiler. It starts a Node.js member under V8's `--prof`, which takes a sample every millisecond, and writes its
 * own flame graph page. V8 writes one log per thread and 0x reads only one of them, so the built-in agent runs its protocol in the
 * main thread (`--one-thread`). The profile therefore shows protocol and telemetry code together.
 * To check: leave `--one-thread` out below; `swimbench flamegraph --backend 0x` then shows no protocol.
 */

import { readFileSync } from 'node:fs'
import { join, resolve } from 'node:path'
import {
  lastTickS,
  NOT_A_PROF_LOG,
  parseProfLog,
} from '../../../analysis/profiles/readers/prof-log.ts'
import type { Finding } from '../../../analysis/records/findings/finding.ts'
import type { StartedMember } from '../../capture/target/started-member.ts'
import type { Target } from '../../capture/target/target.ts'
import { stderrSummary } from '../../machine/command.ts'
import { UserError } from '../../machine/errors.ts'
import { removeLeftovers } from '../../machine/files/write.ts'
import { findPackage } from '../../machine/npm-package.ts'
import { descendantsOf, namesIn, readText } from '../../machine/process-info.ts'
import { unavailable } from '../../machine/tools/tool.ts'
import { onlyOnce } from '../../machine/wait.ts'
import type { Backend, Profiled } from '../backend.ts'
import { sourceLocator } from '../source-maps.ts'

/** The subfolder of the raw data that 0x writes to. */
const OUTPUT = '0x'
/**
 * Runs 0x, which starts the member at once, in the member's own working directory. 0x then moves to the capture's folder,
 * because it finally deletes every file in its working directory that looks like a --prof log.
 */
const START = `
const [entry, folder, ...args] = process.argv.slice(1)
const finished = require(entry)(args)
process.chdir(folder)
finished.catch((error) => { console.error(error.message); process.exit(1) })`
/** 0x bundles its page for every capture, which is slow on a busy machine. */
const RENDER_MS_MAX = 120_000
const ONE_THREAD: Finding = {
  code: 'one-thread',
  message: 'the agent ran single-threaded because 0x cannot profile worker threads',
  advice: 'Use --backend inspector to profile the agent in its normal configuration.',
}

const WORKERS_UNSEEN: Finding = {
  code: 'one-thread',
  message: 'the member has worker threads, and 0x profiles only one thread',
  advice: 'Use --backend inspector, which profiles every thread.',
}

export const zeroX: Backend = {
  name: '0x',
  attaches: false,
  supportsOffCpu: false,
  fixedFrequencyHz: 1000,

  async availability() {
    const version = findPackage('0x')?.version
    return version === undefined
      ? unavailable('0x is not installed', 'npm install 0x')
      : { ok: true, version }
  },

  launch(folder, program) {
    const workingFolder = resolve(folder)
    const folders = ['--working-dir', workingFolder, '--output-dir', join(workingFolder, OUTPUT)]
    const entry = join(findPackage('0x')?.folder ?? '', 'cmd.js')
    const title = program?.isOurs === false ? program.name : 'swimbench agent'
    return {
      // Status lines would be mixed into the member's log. Without the separator, 0x would take the member's Node
      // options for its own.
      nodeTool: [
        '-e',
        START,
        entry,
        workingFolder,
        ...folders,
        '--quiet',
        `--title=${title}`,
        '--',
      ],
      // A --prof log charges an inlined function to its caller, where the inspector names the function itself.
      withoutInlining: true,
      agentOptions: ['--one-thread'],
    }
  },

  async watch(target, { folder }) {
    const { agent } = target
    if (agent === undefined) throw new Error('0x cannot attach to a running process')
    const pid = childOf(target.pid)
    const fromS = loggedUntilS(folder, pid) ?? 0
    const toS = (): number => loggedUntilS(folder, pid) ?? Number.POSITIVE_INFINITY
    return {
      childPid: pid,
      stop: onlyOnce(() => finish(target, agent, folder, { fromS, toS: toS() })),
      [Symbol.asyncDispose]: () => agent[Symbol.asyncDispose](),
    }
  },
}

/** Stops the member, waits for 0x to write its page, and reads the samples of the capture's time window. */
async function finish(
  { program }: Target,
  agent: StartedMember,
  folder: string,
  window: { readonly fromS: number; readonly toS: number },
): Promise<Profiled> {
  const isBuiltIn = program?.isOurs !== false
  const hasWorkers = namesIn(folder).filter((name) => name.endsWith('-v8.log')).length > 1
  if (isBuiltIn) await agent.process.stop(RENDER_MS_MAX)
  else await agent.interruptUnderTool(RENDER_MS_MAX)
  const outputFolder = join(folder, OUTPUT)
  const log = namesIn(outputFolder).find((name) => name.endsWith('-v8.log.json'))
  const text = log === undefined ? '' : readFileSync(join(outputFolder, log), 'utf8')
  const thread = isBuiltIn ? 'main (protocol)' : 'main'
  const profile = parseProfLog(text, { title: '', thread, ...window, locate: sourceLocator() })
  // An unfinished log has no samples either, and must not be taken for an idle member.
  if (profile.problems.some(({ what }) => what === NOT_A_PROF_LOG)) {
    throw new UserError(`0x did not convert V8's log: ${stderrSummary(agent.process)}`, {
      suggestion: 'Try --backend inspector or --backend perf.',
    })
  }
  // The log itself is kept. The intermediate files of 0x are larger, and no longer needed.
  const intermediate = namesIn(outputFolder).filter((name) =>
    /\.(?:json|preprocess-ready)$/.test(name),
  )
  await removeLeftovers(intermediate.map((name) => join(outputFolder, name)))
  const warnings = isBuiltIn ? [ONE_THREAD] : hasWorkers ? [WORKERS_UNSEEN] : []
  return { profiles: [profile], raw: [], warnings }
}

/** The agent, which is the first process that 0x starts. */
function childOf(pid: number): number {
  const [child] = descendantsOf(pid)
  if (child) return child.pid
  throw new UserError('0x did not start the agent: it has no child process')
}

/**
 * The time of the newest sample in the log of a running agent. The window is measured on V8's own clock, because that
 * starts an unknown time after the process. Undefined once the agent has exited, and 0x has moved its log.
 */
function loggedUntilS(folder: string, pid: number): number | undefined {
  const log = namesIn(folder).find((name) => name.endsWith(`-${pid}-v8.log`))
  return log === undefined ? undefined : lastTickS(readText(join(folder, log)))
}
