/** Finds npm packages that users may have installed. */
import { readFileSync } from 'node:fs'
import { createRequire } from 'node:module'
import { homedir } from 'node:os'
import { dirname, join, resolve } from 'node:path'

export type NpmPackage = {
  readonly folder: string
  readonly version: string
  /** Its programs, relative to the folder. */
  readonly bin: Readonly<Record<string, string>>
}

/** Installs a package where `findPackage` looks, without root and outside the user's project. */
export const INSTALL_FOR_USER = 'npm install --global --prefix ~/.local'

/** Looks beside swimbench, then in the project that the command is run in, and then under `~/.local`. */
export function findPackage(name: string, project: string = process.cwd()): NpmPackage | undefined {
  const folders = [project, resolve(homedir(), '.local', 'lib')]
  for (const from of [import.meta.url, ...folders.map((one) => join(one, 'package.json'))]) {
    try {
      const path = createRequire(from).resolve(`${name}/package.json`)
      const { version, bin } = JSON.parse(readFileSync(path, 'utf8')) as Partial<NpmPackage>
      return { folder: dirname(path), version: version ?? 'of unknown version', bin: bin ?? {} }
    } catch {
      // It is not installed there.
    }
  }
  return undefined
}
