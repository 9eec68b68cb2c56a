/** The checks of `swimbench doctor` about implementations: which can be run, or what one of them lacks. */
import { type DoctorCheck, doctorCheck, type Machine } from '../machine/doctor/doctor-check.ts'
import { installCommand } from '../machine/doctor/tools.ts'
import { KNOWN } from './registry.ts'

export function examineImplementations(machine: Machine): Promise<DoctorCheck[]> {
  return Promise.all(
    KNOWN.map(async (implementation) => {
      if (implementation.examine !== undefined) return implementation.examine(machine)
      const version = await implementation.findVersion(machine)
      return version === undefined
        ? doctorCheck(
            implementation.name,
            'missing',
            'not installed',
            installCommand(machine, implementation.packages ?? implementation.name),
          )
        : doctorCheck(implementation.name, 'ok', version)
    }),
  )
}
