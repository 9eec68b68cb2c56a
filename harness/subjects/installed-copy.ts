/** The messages for when a bare name selects an installed copy instead of the pinned version. */

import { examineLibrary } from '../building/libraries/build-member.ts'
import type { Library } from '../building/libraries/library.ts'
import { type DoctorCheck, doctorCheck, type Machine } from '../machine/doctor/doctor-check.ts'

export function installedCopyNote({ name, pinned }: Library, version: string): string {
  return `Using the installed ${name} ${version}. For the pinned version, use ${name}@${pinned}.`
}

/** `installed` is the installed copy's version, if there is one. */
export async function examineBothCopies(
  library: Library,
  installed: string | undefined,
  machine: Machine,
): Promise<DoctorCheck> {
  const { name } = library
  const pinned = await examineLibrary(library, machine)
  if (installed === undefined) return pinned
  return pinned.status === 'ok'
    ? doctorCheck(name, 'ok', `${installed} installed; ${name}@${pinned.detail}`)
    : doctorCheck(name, 'warn', `${installed} installed; ${pinned.detail}`, pinned.advice)
}
