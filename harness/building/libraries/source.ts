/** Resolves the text after `@` in `NAME@…` to a release or a checkout. */
import { existsSync } from 'node:fs'
import { resolve } from 'node:path'
import type { Machine } from '../../machine/doctor/doctor-check.ts'
import { UserError } from '../../machine/errors.ts'
import { temporaryDirectory, userHome } from '../../machine/files/user-cache.ts'
import { sourceAdvice, toolchainProblem } from './build-failure.ts'
import { stepRunner } from './build-step.ts'
import { checkoutVersion } from './checkout.ts'
import type { Library, Source } from './library.ts'

/** Neither pattern admits a leading dash, a space, a quote or markup, so a match is safe in commands and manifests. */
const EXACT_VERSION = /^v?(\d{1,9}\.\d{1,9}\.\d[\w.+-]{0,80})$/
const REVISION = /^\w[\w.+-]{0,100}$/
const PATH = /^\.|[/\\]/

/** Without `versionOrPath`, the pinned version. Only a branch, a commit or a partial version needs the registry. */
export async function resolveSource(
  library: Library,
  versionOrPath: string | undefined,
  machine: Machine,
): Promise<Source> {
  const { name, pinned } = library
  const release = (version: string): Source => ({
    from: 'release',
    version,
    isPinned: version === pinned,
  })
  const refusal = (message: string) =>
    new UserError(message, { suggestion: sourceAdvice(library), exitCode: 2 })
  if (versionOrPath === undefined) return release(pinned)

  // Shells do not expand a tilde after `@`.
  const folder = resolve(versionOrPath.replace(/^~(?=\/)/, userHome))
  if (library.isIn(folder)) {
    return { from: 'checkout', folder, version: await checkoutVersion(folder) }
  }
  if (PATH.test(versionOrPath)) {
    const problem = existsSync(folder) ? `is not a checkout of ${name}` : 'does not exist'
    throw refusal(`${JSON.stringify(folder)} ${problem}`)
  }

  const [, exactVersion] = EXACT_VERSION.exec(versionOrPath) ?? []
  if (exactVersion !== undefined)
    return release(pinned.startsWith('v') ? `v${exactVersion}` : exactVersion)
  if (library.resolve === undefined || !REVISION.test(versionOrPath)) {
    throw refusal(`${JSON.stringify(versionOrPath)} is not a valid version of ${name}`)
  }
  const target = { library, version: versionOrPath }
  const problem = await toolchainProblem(target, machine)
  if (problem !== undefined) throw problem
  return release(await library.resolve(versionOrPath, stepRunner(target, temporaryDirectory())))
}
