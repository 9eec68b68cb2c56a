/** Completes the environment of a user who has no home folder or no passwd entry. */
import { userInfo } from 'node:os'
import { userHome } from './files/user-cache.ts'

/**
 * In a container, the user may have no passwd entry. Some dependencies then need HOME and SHELL to be set. With a HOME
 * that is empty or relative, they and the tools of a build would put their caches into the working directory.
 */
export function ensureHomeAndShell(): void {
  if (process.env['HOME'] !== undefined) process.env['HOME'] = userHome()
  try {
    userInfo()
  } catch {
    process.env['HOME'] ??= '/'
    process.env['SHELL'] ??= '/bin/sh'
  }
}
