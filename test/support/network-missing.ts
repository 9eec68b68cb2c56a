/** Whether a test that needs a virtual network can run here. */
import { namespaceObstacle } from '../../harness/network/network-access.ts'

/** The reason to skip the test, with the remedy, or false. */
export async function networkMissing(): Promise<string | false> {
  const obstacle = await namespaceObstacle()
  return obstacle === undefined ? false : `${obstacle.reason}: ${obstacle.advice}`
}
