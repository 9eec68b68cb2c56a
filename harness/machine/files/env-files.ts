/** Finds and reads the `.env` files from which a project's programs may take their secrets. */
import { readdirSync, readFileSync, statSync } from 'node:fs'
import { basename, dirname, join } from 'node:path'
import { parseEnv } from 'node:util'
import { unlessGone } from '../process-info.ts'

/** `.env`, `.env.local`, `.env-prod`, `prod.env`, `.envrc` and `.flaskenv`. */
const ENV_FILE = /^\.\w*env(?:rc)?(?:[._-]|$)|\.env$/i
/** The search goes breadth-first, so in a large project it omits only deep folders. */
const FOLDERS_MAX = 200
const NOT_THE_PROJECTS = /^(?:\.git|\.?venv|node_modules|target|vendor|results|traces)$/
const BYTES_MAX = 1024 ** 2
/** A character that no text has. */
const HASH_IN_VALUE = '\uffff'

export function isEnvFile(path: string): boolean {
  return ENV_FILE.test(basename(path))
}

/** Undefined if it has been removed. The error about that is masked too. */
export function workingFolder(): string | undefined {
  return unlessGone(undefined, () => process.cwd())
}

/** Those in and below `folder`, and those above it, where dotenv libraries look too. */
export function envFilesAround(folder: string): string[] {
  const folders = [folder]
  const files: string[] = []
  for (const parent of folders) {
    for (const entry of unlessGone([], () => readdirSync(parent, { withFileTypes: true }))) {
      const path = join(parent, entry.name)
      if (isEnvFile(path)) files.push(path)
      const isSearched = entry.isDirectory() && !NOT_THE_PROJECTS.test(entry.name)
      if (isSearched && folders.length < FOLDERS_MAX) folders.push(path)
    }
  }
  for (let below = folder; dirname(below) !== below; below = dirname(below)) {
    const names = unlessGone([], () => readdirSync(dirname(below))).filter(isEnvFile)
    files.push(...names.map((name) => join(dirname(below), name)))
  }
  return files
}

/** For Node.js, any `#` begins a comment. For shells and other libraries, one within a word is part of it. Both readings are returned. */
export function variablesIn(path: string): [name: string, value: string][] {
  return unlessGone([], () => {
    // `.env` may be a virtual environment, or a password manager's pipe.
    const file = statSync(path)
    if (!file.isFile() || file.size > BYTES_MAX) return []
    const text = readFileSync(path, 'utf8')
    return [text, text.replace(/(?<=[^\s'"])#/g, HASH_IN_VALUE)]
      .flatMap((reading) => Object.entries(parseEnv(reading)))
      .map(([name, value = '']) => [name, value.replaceAll(HASH_IN_VALUE, '#')])
  })
}
