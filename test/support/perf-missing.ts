/** Decides whether tests that need perf can run. CI requires perf to be installed, but skips if it is not permitted. */
import { thisMachine } from '../../harness/machine/doctor/examine.ts'
import { perfAvailability } from '../../harness/machine/tools/perf.ts'

/** The reason to skip the test, with the remedy, or false. */
export async function perfMissing(): Promise<string | false> {
  const available = await perfAvailability(thisMachine())
  if (available.ok) return false
  const isInstalled = (await thisMachine().run('perf', ['--version'])) !== undefined
  if (!isInstalled && process.env['CI'] !== undefined) return false
  return `${available.reason}: ${available.advice}`
}
