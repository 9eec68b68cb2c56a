/**
 * `swimbench clinic`: a Node.js member under clinic.js, and clinic's report. clinic sees one thread and its event loop,
 * so the built-in agent runs its protocol in the main thread, over node:dgram. The member starts in the capture's own
 * folder, because clinic fails if its working directory has earlier traces.
 */

import { existsSync } from 'node:fs'
import { join } from 'node:path'
import { parseClinicConclusion } from '../../analysis/clinic/clinic-doctor.ts'
import type { CaptureOf } from '../../analysis/records/capture-record.ts'
import type { Finding } from '../../analysis/records/findings/finding.ts'
import type { CaptureObserver } from '../capture/capture-progress.ts'
import { type Captured, type CaptureOptions, recordCapture } from '../capture/record-capture.ts'
import type { Target } from '../capture/target/target.ts'
import type { MemberLauncher, TargetOrClusterOptions } from '../capture/target/target-or-cluster.ts'
import type { Watch } from '../cluster/attach-instrument.ts'
import { stderrSummary } from '../machine/command.ts'
import { interrupted, UserError } from '../machine/errors.ts'
import { readText } from '../machine/files/read.ts'
import { refuse } from '../machine/option.ts'
import { refuseOnWindows } from '../machine/platform.ts'
import { descendantsOf, killProcess } from '../machine/process-info.ts'
import { speaksContract } from '../subjects/from-adapter.ts'
import { CLINIC_TOOLS, type ClinicTool } from './clinic-tools.ts'
import { type Clinic, findClinic } from './find-clinic.ts'

export type ClinicOptions = CaptureOptions & TargetOrClusterOptions & { readonly tool: ClinicTool }
type ClinicRecord = CaptureOf<'clinic'>

/** The prefix of clinic's output files, which are called `agent.clinic-doctor…`. */
const FILE_PREFIX = 'agent'
/** clinic bundles its page for every capture, which is slow on a busy machine. */
const PAGE_MS_MAX = 180_000

export async function recordClinic(
  options: ClinicOptions,
  observer: CaptureObserver,
): Promise<Captured<ClinicRecord>> {
  refuseOnWindows('profiling a process')
  const clinic = findClinic()
  const { tool, signal } = options
  const page = `${FILE_PREFIX}.clinic-${tool}.html`
  return recordCapture('clinic', options, observer, async (capture) => {
    const folder = capture.folders.traces
    await using target = await capture.open(options, launcherOf(tool, clinic))
    const attach = async () => watchOf(target, tool)
    const phase = `profiling with clinic ${tool}`
    const { seen: output, ...facts } = await capture.watch(phase, target, attach, undefined)
    if (!existsSync(join(folder, page))) {
      if (signal.aborted) throw interrupted('interrupted before clinic had collected enough data')
      throw new UserError(`clinic ${tool} wrote no report: ${output}`, {
        suggestion: 'Try swimbench flamegraph, which does not need clinic.',
      })
    }
    const conclusion =
      tool === 'doctor' ? parseClinicConclusion(await readText(join(folder, page))) : undefined
    return {
      ...capture.head,
      ...facts,
      kind: 'clinic',
      tool: { name: 'clinic', version: clinic.version, options: [tool] },
      files: capture.files(),
      warnings: [
        ...(isBuiltIn(target) ? [ONE_THREAD_WARNING] : []),
        ...capture.warningsOf(target),
        ...(target.cluster?.nodes === 1 && !target.peers ? [NO_PEERS_WARNING] : []),
      ],
      clinic: { view: tool, page, ...(conclusion && { conclusion }) },
    }
  })
}

function launcherOf(tool: ClinicTool, { bin }: Clinic): MemberLauncher {
  return {
    name: 'clinic',
    attaches: false,
    launch(folder, program) {
      const readsStdin = program?.adapted !== undefined && speaksContract(program.adapted.adapter)
      if (CLINIC_TOOLS[tool].closesStdin && readsStdin) {
        refuse(
          `clinic ${tool} closes standard input, which stops a member of ${program?.name}`,
          'Use another clinic tool, or swimbench flamegraph.',
        )
      }
      const output = ['--open=false', '--dest', '.', '--name', FILE_PREFIX]
      return {
        nodeTool: [bin, tool, ...output, '--'],
        agentOptions: [
          ...['--one-thread', '--transport', 'dgram'],
          ...(CLINIC_TOOLS[tool].closesStdin ? ['--ignore-stdin'] : []),
        ],
        cwd: folder,
        environment: {
          // clinic would ask whether it may send usage data, and wait for the answer.
          NO_INSIGHT: '1',
          NO_UPDATE_NOTIFIER: '1',
        },
      }
    },
  }
}

/** clinic records the agent from its start, and generates its report after the agent has shut down. */
function watchOf(target: Target, tool: ClinicTool): Watch<string> {
  const { agent } = target
  if (agent === undefined) throw new Error('clinic cannot attach to a running process')
  return {
    childPid: descendantsOf(target.pid).at(-1)?.pid ?? target.pid,
    async stop() {
      if (!isBuiltIn(target)) await agent.interruptUnderTool(PAGE_MS_MAX)
      else {
        if (CLINIC_TOOLS[tool].closesStdin) {
          for (const child of descendantsOf(target.pid)) killProcess(child, 'SIGINT')
        }
        await agent.stop(PAGE_MS_MAX)
      }
      return stderrSummary(agent.process) || 'no error output'
    },
    [Symbol.asyncDispose]: () => agent[Symbol.asyncDispose](),
  }
}

function isBuiltIn({ program }: Target): boolean {
  return program?.isOurs !== false
}

const ONE_THREAD_WARNING: Finding = {
  code: 'one-thread',
  message:
    'the agent ran single-threaded over node:dgram, as clinic requires, so its latencies differ from a normal run',
  advice: 'Use swimbench flamegraph to profile an agent in its normal configuration.',
}
const NO_PEERS_WARNING: Finding = {
  code: 'alone',
  message: 'the agent had no peers, so it was idle',
  advice: 'Increase --nodes, or use --join.',
}
