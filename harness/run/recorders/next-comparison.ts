/** Finds out what a bare `compare` would lack, so that the summary advises only a command that can work. */
import type { CompareNeeds } from '../../../analysis/records/run-record.ts'
import type { Run } from '../run-state.ts'
import type { Recorder } from './recorder.ts'

export function nextComparisonRecorder({ plan: { options, monitor } }: Run): Recorder {
  let needs: CompareNeeds | undefined
  return {
    async explain() {
      if (monitor || options.program.isBuiltIn || options.program.isOurs) return
      const { compareNeeds } = await import('../../building/project/build-of-run.ts')
      const { typedCommand, checkout = '.' } = options.program
      needs = await compareNeeds(typedCommand === undefined ? checkout : '.', typedCommand)
    },
    revise: (record) => (needs === undefined ? record : { ...record, compareNeeds: needs }),
  }
}
