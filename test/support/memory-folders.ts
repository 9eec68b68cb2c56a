/** Puts temporary folders in memory, for tests that create and remove thousands of small files and execute none. */
import { mkdtempDisposableSync, statfsSync } from 'node:fs'
import { isWritable } from '../../harness/machine/files/read.ts'

const SHARED_MEMORY = '/dev/shm'
/** A container often has only 64 MB there. */
const FREE_BYTES_MIN = 2 ** 31

export function temporaryFoldersInMemory(): Disposable {
  const restore = new DisposableStack()
  if (!isWritable(SHARED_MEMORY)) return restore
  const { bavail, bsize } = statfsSync(SHARED_MEMORY)
  if (bavail * bsize < FREE_BYTES_MIN) return restore
  restore.adopt(process.env['TMPDIR'], (before) => {
    if (before === undefined) delete process.env['TMPDIR']
    else process.env['TMPDIR'] = before
  })
  // A folder of another name would make other comparisons close /dev/shm to their builds; see `confine.ts`.
  process.env['TMPDIR'] = restore.use(mkdtempDisposableSync(`${SHARED_MEMORY}/sem.`)).path
  return restore
}
