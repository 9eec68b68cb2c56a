/** Removes the checkouts that a killed command or an earlier release has left, and old logs. Every command loads this file, so it imports little. */
import { existsSync, readdirSync, statSync } from 'node:fs'
import { join } from 'node:path'
import { userCache } from './user-cache.ts'

/** See `side-folders.ts`. A cached build has only its commit for a name. */
const NAME = /^[0-9a-f]{40,64}-/
const LOG_KEPT_MS = 24 * 60 * 60 * 1000

export async function removeAbandonedSides(
  cache: string = join(userCache(), 'builds'),
): Promise<void> {
  try {
    for (const folder of readdirSync(cache).flatMap((one) =>
      NAME.test(one) ? join(cache, one) : [],
    )) {
      const hasFiles = ['side', 'tree'].some((one) => existsSync(join(folder, one)))
      const writtenAtMs = statSync(folder, { throwIfNoEntry: false })?.mtimeMs ?? Date.now()
      if (!hasFiles && Date.now() - writtenAtMs < LOG_KEPT_MS) continue
      const { removeUnlessUsed } = await import('./cache-use.ts')
      await removeUnlessUsed(folder).catch(() => false)
    }
  } catch {
    // There is no cache yet.
  }
}
