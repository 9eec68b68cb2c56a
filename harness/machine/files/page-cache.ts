/** Gives a file a known state in Linux's page cache. Its content and its modification time stay as they are. */

import { runCommand } from '../command.ts'
import { UserError } from '../errors.ts'

/** Drops the file's cached pages, and reads it again. It needs GNU's `dd`, and does nothing without it. `path` is absolute. */
export async function reloadIntoCache(path: string): Promise<void> {
  if (process.platform !== 'linux') return
  try {
    // Pages that are not yet on the disk cannot be dropped.
    await runCommand('sync', [path])
    await runCommand('dd', [`if=${path}`, 'iflag=nocache', 'count=0'])
    await runCommand('dd', [`if=${path}`, 'of=/dev/null', 'bs=1M'])
  } catch (error) {
    if (!(error instanceof UserError)) throw error
  }
}
