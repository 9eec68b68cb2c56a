/** Finds the files of a checkout that are read, by their access times. A `noatime` mount shows no reads at all. */
import { runCommand } from '../../machine/command.ts'

const TIMEOUT_MS = 60_000
const RECENT = ['-name', '.git', '-prune', '-o', '-type', 'f', '-atime', '-3650']
/** Linux always updates an access time that is old. */
const RESET = ['-c', '-a', '-t', '198001010000']

/** Returns a function that lists the files read since this call. */
export async function watchReads(
  tree: string,
  ...others: string[]
): Promise<() => Promise<string[]>> {
  const find = (...action: string[]) =>
    runCommand('find', [tree, ...others, ...RECENT, ...action], { timeoutMs: TIMEOUT_MS })
  await find('-exec', 'touch', ...RESET, '{}', '+')
  return async () => (await find('-print0')).stdout.split('\0').filter(Boolean)
}
