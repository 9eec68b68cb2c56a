/** Tells Node.js from a member program that is also named `node`, as many are, and would take Node's options for its own. */
import { readFileSync, realpathSync } from 'node:fs'
import { basename, isAbsolute, resolve } from 'node:path'
import { findProgram } from './command.ts'
import { isRegular } from './files/read.ts'
import { unlessGone } from './process-info.ts'

/** Version managers and package managers put launchers here, which pass their arguments on to Node. */
const LAUNCHER = /(?:\/shims|\/\.volta\/bin|^\/snap\/bin|\/node_modules\/\.bin)\/[^/]+$/
/** Node exports the first, or is linked to the second. */
const SIGNS = ['napi_module_register', 'libnode.']

/** By real path, because Node has a hundred megabytes. */
const hasSigns = new Map<string, boolean>()

export function isNamedNode(file: string): boolean {
  return /^node(?:js)?$/.test(basename(file))
}

/** `file` is a word of a command that starts in `cwd`. It is never run to find out. */
export function isNodeExecutable(file: string, cwd = '.'): boolean {
  if (file === process.execPath) return true
  if (!isNamedNode(file)) return false
  const path = resolve(cwd, file)
  if (!file.includes('/') || LAUNCHER.test(path) || path === findProgram(basename(file)))
    return true
  // A missing file of the project is still to be built. Any other may be on the members' hosts.
  if (!isRegular(path)) return isAbsolute(file)
  return unlessGone(true, () => {
    const realPath = realpathSync(path)
    if (realPath === process.execPath) return true
    if (!hasSigns.has(realPath)) {
      const bytes = readFileSync(realPath)
      hasSigns.set(
        realPath,
        SIGNS.some((sign) => bytes.includes(sign)),
      )
    }
    return hasSigns.get(realPath) === true
  })
}
