/** Where this user keeps what programs can make again; ours is a folder in there. */
import { homedir } from 'node:os'
import { isAbsolute, join } from 'node:path'

export function userCache(environment: NodeJS.ProcessEnv = process.env): string {
  const asked = environment['XDG_CACHE_HOME']
  const base = asked !== undefined && isAbsolute(asked) ? asked : join(homedir(), '.cache')
  return join(base, 'swimbench')
}

/** The folder for Node's compile cache. */
export function compileCache(): string {
  return join(userCache(), 'compiled')
}
