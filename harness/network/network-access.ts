/** Why this machine gives no network namespaces, for the refusals of the features that need them. */
import { allowance } from '../machine/rights/this-process.ts'

/** Why namespaces cannot be had, and the remedy for all that is missing. */
export type Obstacle = { readonly reason: string; readonly advice: string | undefined }

/** Undefined if network namespaces can be created. */
export async function namespaceObstacle(): Promise<Obstacle | undefined> {
  const { namespaceObstacle: reason, missing } = await allowance()
  return reason === undefined ? undefined : { reason, advice: missing?.remedy }
}
