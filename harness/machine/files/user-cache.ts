/**
 * Locates the user's home, swimbench's cache and the temporary directory. A variable that is empty or relative is
 * ignored, because it would put our files into the working directory, which is usually the user's repository.
 */
import { homedir, tmpdir, userInfo } from 'node:os'
import { isAbsolute, join } from 'node:path'

export function userHome(): string {
  try {
    const home = isAbsolute(homedir()) ? homedir() : userInfo().homedir
    return isAbsolute(home) ? home : '/'
  } catch {
    // In a container, the user may have no passwd entry.
    return '/'
  }
}

export function userCache(environment: NodeJS.ProcessEnv = process.env): string {
  const configured = environment['XDG_CACHE_HOME'] ?? ''
  return join(isAbsolute(configured) ? configured : join(userHome(), '.cache'), 'swimbench')
}

/** The folder for compiled code. Node's own variable for it wins. */
export function compileCache(): string {
  const configured = process.env['NODE_COMPILE_CACHE'] ?? ''
  return isAbsolute(configured) ? configured : join(userCache(), 'compiled')
}

export function temporaryDirectory(): string {
  return isAbsolute(tmpdir()) ? tmpdir() : '/tmp'
}
