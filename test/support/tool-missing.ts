/** Decides whether tests that need a system tool can run. CI requires it installed, but skips if it is not permitted. */
import { thisMachine } from '../../harness/machine/doctor/examine.ts'
import type { ToolName } from '../../harness/machine/tools/tool.ts'
import { TOOLS } from '../../harness/syscalls/tracers/registry.ts'

/** The reason to skip the test, with the remedy, or false. */
export async function toolMissing(name: ToolName): Promise<string | false> {
  const available = await TOOLS[name].availability(thisMachine())
  if (available.ok) return false
  const isInstalled = (await thisMachine().run(name, ['--version'])) !== undefined
  if (!isInstalled && process.env['CI'] !== undefined) return false
  return `${available.reason}: ${available.advice}`
}
