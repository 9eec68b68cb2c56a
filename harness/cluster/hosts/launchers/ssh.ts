/** The ssh launcher. Host names, keys and jump hosts come from the user's ~/.ssh/config. */
import type { Launcher } from './launcher.ts'

/** Never prompt for a password, and fail quickly if a host does not answer. */
const OPTIONS = ['-T', '-o', 'BatchMode=yes', '-o', 'ConnectTimeout=10']

export function ssh(hosts: readonly string[]): Launcher {
  return {
    hosts,
    // ssh passes the command to a remote shell, so each word is quoted.
    start: (host, program) => ({
      file: 'ssh',
      args: [...OPTIONS, '--', host, program.map(quoted).join(' ')],
    }),
    [Symbol.asyncDispose]: async () => {},
  }
}

/** Quotes a word for POSIX shells and, unless it has a line break, for csh, which expands `!` even inside quotes. */
export function quoted(word: string): string {
  return `'${word.replace(/['!\\]/g, "'\\$&'")}'`
}
