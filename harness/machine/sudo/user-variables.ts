/** Restores the variables that sudo has replaced or removed, and by which builds find the user's home and toolchain. */
import { existsSync } from 'node:fs'
import { delimiter, dirname, join } from 'node:path'
import { executableOf, readProcess, readVariable } from '../process-info.ts'

export type Account = {
  readonly name: string
  readonly gid: number
  /** Undefined if the folder does not exist. */
  readonly home: string | undefined
}

const TOOLCHAIN_VARIABLES = [
  ...['CARGO_HOME', 'RUSTUP_HOME', 'GOROOT', 'GOPATH', 'JAVA_HOME', 'PYENV_ROOT', 'VIRTUAL_ENV'],
  'XDG_CACHE_HOME',
]
const USUAL_HOME_FOLDERS = ['bin', '.local/bin', '.cargo/bin', 'go/bin']
/** The folders of sudo's `secure_path`. */
const SYSTEM_FOLDER = /^(?:\/usr(?:\/local)?|\/snap|\/var\/lib\/snapd\/snap)?\/s?bin$/
/** sudo may start the command through a monitor process and a shell, and npx adds two more. */
const ANCESTORS_MAX = 5

/** A value that the user has given to the command itself, as in `sudo env "HOME=…"`, is kept. */
export function userVariables(
  name: string,
  account: Account | undefined,
  rootHome: string,
): Record<string, string> {
  const given = process.env['HOME']
  const home = given && given !== rootHome ? given : (account?.home ?? rootHome)
  const sudo = sudoProcess()
  const typed = (variable: string): string | undefined =>
    sudo === undefined ? undefined : readVariable(sudo, variable)
  const toolchain = TOOLCHAIN_VARIABLES.flatMap((variable) => {
    const value = process.env[variable] ?? typed(variable)
    return value === undefined ? [] : [[variable, value]]
  })
  return {
    ...Object.fromEntries(toolchain),
    HOME: home,
    USER: name,
    LOGNAME: name,
    PATH: searchPath(typed('PATH'), home),
  }
}

/** `typed` is the PATH of the shell in which sudo was typed. Without it, the usual folders of toolchains come last. */
function searchPath(typed: string | undefined, home: string): string {
  const given = (process.env['PATH'] ?? '').split(delimiter)
  // Any other folder shows that the user has chosen this PATH.
  if (!given.every((folder) => SYSTEM_FOLDER.test(folder))) return given.join(delimiter)
  const usual = [
    dirname(process.execPath),
    ...USUAL_HOME_FOLDERS.map((folder) => join(home, folder)),
    '/usr/local/go/bin',
  ].filter((folder) => existsSync(folder))
  const folders = typed === undefined ? [...given, ...usual] : [...typed.split(delimiter), ...given]
  return [...new Set(folders)].join(delimiter)
}

/** sudo waits for its command, and still has the environment with which the user started it. */
function sudoProcess(): number | undefined {
  let pid = process.ppid
  for (let generation = 0; generation < ANCESTORS_MAX; generation++) {
    if (/^sudo(?:-rs|\.ws)?$/.test(executableOf(pid) ?? '')) return pid
    pid = readProcess(pid)?.parentPid ?? 0
  }
  return undefined
}
