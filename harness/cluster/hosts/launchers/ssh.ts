/** Hosts by ssh, as the user has set it up: names, keys and jump hosts are those of ~/.ssh/config. */
import type { Launcher } from './launcher.ts'

/** Nobody is there to type a password, and a host that does not answer is known soon. */
const OPTIONS = ['-T', '-o', 'BatchMode=yes', '-o', 'ConnectTimeout=10']

export function ssh(hosts: readonly string[]): Launcher {
  return {
    hosts,
    // ssh has a shell read the command over there.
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
