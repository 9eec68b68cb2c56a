/** Finds clinic.js. Users install it themselves, because it is large and few of them need it. */
import { join } from 'node:path'
import { ToolUnavailableError } from '../machine/errors.ts'
import { findPackage, INSTALL_FOR_USER } from '../machine/npm-package.ts'

export type Clinic = { readonly bin: string; readonly version: string }

export function findClinic(project?: string): Clinic {
  const installedPackage = findPackage('clinic', project)
  const program = installedPackage?.bin['clinic']
  if (installedPackage === undefined || program === undefined) {
    throw new ToolUnavailableError('clinic is not installed', {
      suggestion: `Install it with: ${INSTALL_FOR_USER} clinic@13`,
    })
  }
  return { bin: join(installedPackage.folder, program), version: installedPackage.version }
}
