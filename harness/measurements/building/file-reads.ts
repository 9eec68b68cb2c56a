/** Finds the files of a checkout that are read, by their access times. A `noatime` mount shows no reads at all. */
import { runCommand } from '../../machine/command.ts'
import { throughView } from '../../machine/views/view.ts'

const TIMEOUT_MS = 60_000
const RECENT = ['-name', '.git', '-prune', '-o', '-type', 'f', '-atime', '-3650']
/** Linux always updates an access time that is old. A view keeps its own copy of the time, so that is set through the view. */
const RESET = `cd "$0" && find . "$@" -exec sh -c 'cd "$0" && exec touch -c -a -t 198001010000 "$@"' "$THROUGH" {} +`

/** Returns a function that lists the files read since this call. Of a view, it sees only those in the layer. */
export async function watchReads(
  tree: string,
  ...others: string[]
): Promise<() => Promise<string[]>> {
  const options = { timeoutMs: TIMEOUT_MS, environment: { THROUGH: throughView(tree) } }
  await runCommand('sh', ['-c', RESET, tree, ...RECENT], options)
  if (others.length > 0) await runCommand('touch', ['-c', '-a', '-t', '198001010000', ...others])
  const list = () => runCommand('find', [tree, ...others, ...RECENT, '-print0'], options)
  return async () => (await list()).stdout.split('\0').filter(Boolean)
}
