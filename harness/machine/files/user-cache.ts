/** Locates swimbench's folder in the user's cache directory. */
import { homedir } from 'node:os'
import { isAbsolute, join } from 'node:path'

export function userCache(environment: NodeJS.ProcessEnv = process.env): string {
  const configured = environment['XDG_CACHE_HOME']
  const base =
    configured !== undefined && isAbsolute(configured) ? configured : join(homedir(), '.cache')
  return join(base, 'swimbench')
}

/** The folder for Node's compile cache. */
export function compileCache(): string {
  return join(userCache(), 'compiled')
}
