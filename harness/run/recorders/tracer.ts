/** Traces the members' system calls during the measurement. */
import { join } from 'node:path'
import { type Attached, attachInstrument } from '../../cluster/attach-instrument.ts'
import { pidsOfTree } from '../../machine/process-tree.ts'
import { NETWORK_CALLS } from '../../machine/tools/call-filter.ts'
import type { ToolName } from '../../machine/tools/tool.ts'
import type { Run } from '../run-state.ts'
import type { Recorder } from './recorder.ts'

export function tracerRecorder(run: Run, name: ToolName): Recorder {
  let tracer: Attached<readonly string[]> | undefined
  return {
    async begin({ cluster }) {
      const { TOOLS } = await import('../../syscalls/tracers/registry.ts')
      const capturePath = join(run.plan.folders.traces, TOOLS[name].captureName)
      const members = {
        pids: () => cluster.pids.flatMap(pidsOfTree),
        isAlive: () => cluster.running.length > 0,
      }
      try {
        tracer = await attachInstrument(members, (pids) =>
          TOOLS[name].attach({ pids, calls: NETWORK_CALLS, capturePath, signal: run.stop }),
        )
        run.resources.use(tracer)
      } catch (error) {
        // An interruption is reported as the outcome of the run.
        if (!run.stop.aborted) throw error
      }
    },
    async collect() {
      for (const message of (await tracer?.detach())?.seen ?? []) {
        run.warnings.push({ code: 'capture-incomplete', message, advice: null })
      }
    },
  }
}
