/** Tests use installed copies of other implementations and never download one. In CI these must be installed. */

import { thisMachine } from '../../harness/machine/doctor/examine.ts'
import type { KnownImplementation } from '../../harness/subjects/implementation.ts'
import { networkMissing } from './network-missing.ts'

/** The reason to skip a test, or false. */
export async function implementationMissing({
  name,
  packages,
  findVersion,
}: KnownImplementation): Promise<string | false> {
  // Without an installed copy, this is the pinned Go module's version, which starts with `v`.
  const isInstalled = /^\d/.test((await findVersion(thisMachine())) ?? '')
  if (isInstalled || process.env['CI'] !== undefined) return networkMissing()
  return `${name} is not installed: apt-get install ${packages}`
}
