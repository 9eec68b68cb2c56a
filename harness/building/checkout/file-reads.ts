/** Finds the files of a checkout that are read, by their access times. */
import { runCommand } from '../../machine/command.ts'
import { readText } from '../../machine/files/read.ts'

const TIMEOUT_MS = 60_000
const RECENT = ['-name', '.git', '-prune', '-o', '-type', 'f', '-atime', '-3650']
/** Linux always updates an access time that is old. */
const RESET = ['-c', '-a', '-t', '198001010000']

/** Returns a function that lists the files read since this call, or gives undefined on a `noatime` mount. */
export async function watchReads(tree: string): Promise<() => Promise<string[] | undefined>> {
  const probe = `${tree}.git/HEAD`
  const find = (...action: string[]) =>
    runCommand('find', [tree, probe, ...RECENT, ...action], { timeoutMs: TIMEOUT_MS })
  await find('-exec', 'touch', ...RESET, '{}', '+')
  await readText(probe)
  return async () => {
    const paths = (await find('-print0')).stdout.split('\0')
    return paths.includes(probe) ? paths.filter((path) => path !== '' && path !== probe) : undefined
  }
}
