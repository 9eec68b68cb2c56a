/**
 * Makes a worker of `process` tests cheaper, for all of its files alike. Nothing here changes a result. A replacement that
 * a test could observe belongs in test/support/mocks.ts, and the test file declares it.
 */
import { open } from 'node:fs/promises'
import { gitRunner } from '../../harness/machine/git.ts'
import { replaceProperty } from '../support/replace-property.ts'
import { Launcher } from './launcher.ts'

const GIT_MS_MAX = 120_000

export async function tuneWorker(): Promise<AsyncDisposable> {
  const tuning = new AsyncDisposableStack()
  tuning.use(await unsyncedWrites())
  tuning.use(launchedGit(tuning.use(new Launcher())))
  return tuning
}

/** No test outlasts a power failure. */
async function unsyncedWrites(): Promise<Disposable> {
  await using anyFile = await open(import.meta.filename)
  return replaceProperty(Object.getPrototypeOf(anyFile), 'sync', async () => {})
}

/** Git is real, but starts from the launcher. */
function launchedGit(launcher: Launcher): Disposable {
  const realRun = gitRunner.run
  const run: typeof realRun = async (file, args, options) => {
    // On a busy machine, git can miss the short timeout of `readCommit`.
    const patient = { ...options, timeoutMs: GIT_MS_MAX }
    return (await launcher.run(file, args, patient)) ?? (await realRun(file, args, patient))
  }
  return replaceProperty(gitRunner, 'run', run)
}
