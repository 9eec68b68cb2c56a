/** Commands that install a toolchain of a minimum version, which a distribution's own packages often lack. */
import { findProgram } from '../../machine/command.ts'
import type { Machine } from '../../machine/doctor/doctor-check.ts'
import { installCommand } from '../../machine/doctor/tools.ts'

/** Undefined if no conda client is installed. */
export function condaInstall(name: string, specs: string): string | undefined {
  const client = ['micromamba', 'mamba', 'conda'].find((program) => findProgram(program))
  const prefix = `~/sdk/${name}`
  return (
    client &&
    `${client} create -y -p ${prefix} -c conda-forge ${specs} && export PATH=${prefix}/bin:$PATH`
  )
}

/** For a version that current distributions have. A shell comment says where else to get it. */
export function systemInstall(
  machine: Machine,
  packages: string,
  minimum: string,
  site: string,
): string {
  return `${installCommand(machine, packages)} # if that is older than ${minimum}: ${site}`
}
