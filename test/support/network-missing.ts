/** Whether a test that needs a virtual network can run here. */
import { thisMachine } from '../../harness/machine/doctor/examine.ts'
import { virtualNetwork } from '../../harness/machine/doctor/kernel.ts'

/** The reason to skip the test, with the remedy, or false. */
export async function networkMissing(): Promise<string | false> {
  const { status, detail, advice } = await virtualNetwork(thisMachine())
  return status === 'ok' ? false : `${detail}: ${advice}`
}
