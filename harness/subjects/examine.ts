/** The findings of `swimbench doctor` about implementations: which can be run, or what one of them lacks. */
import { type Finding, finding, type Machine } from '../machine/doctor/finding.ts'
import { installCommand } from '../machine/doctor/tools.ts'
import { KNOWN } from './registry.ts'

export function examineImplementations(machine: Machine): Promise<Finding[]> {
  return Promise.all(
    KNOWN.map(async (one) => {
      if (one.examine !== undefined) return one.examine(machine)
      const version = await one.findVersion(machine)
      return version === undefined
        ? finding(
            one.name,
            'missing',
            'not installed',
            installCommand(machine, one.packages ?? one.name),
          )
        : finding(one.name, 'ok', version)
    }),
  )
}
