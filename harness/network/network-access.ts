/** What this machine lets swimbench do with networks. Each capability is tried, and never derived from the platform. */
import { thisMachine } from '../machine/doctor/examine.ts'
import { virtualNetwork } from '../machine/doctor/kernel.ts'
import type { Neighbourhood } from './network-process.ts'

/** Why namespaces cannot be had, and the command that allows them. */
export type Obstacle = { readonly reason: string; readonly advice: string | undefined }

const answers = new WeakMap<Neighbourhood, Promise<Obstacle | undefined>>()

/** Undefined if network namespaces can be created. Trying takes three processes, so a `neighbourhood` does it once. */
export function namespaceObstacle(
  neighbourhood: Neighbourhood = {},
): Promise<Obstacle | undefined> {
  const answer = answers.get(neighbourhood) ?? tryNamespaces()
  answers.set(neighbourhood, answer)
  return answer
}

async function tryNamespaces(): Promise<Obstacle | undefined> {
  const { status, detail, advice } = await virtualNetwork(thisMachine())
  return status === 'ok' ? undefined : { reason: detail, advice: advice ?? undefined }
}

/** Whether a packet socket can be opened in the current namespace, which takes CAP_NET_RAW there. */
export async function canCapture(): Promise<boolean> {
  try {
    const { hasPacketSockets } = await import('./switch/packet-ring.ts')
    return hasPacketSockets()
  } catch {
    // Without koffi, or without Linux's system calls, the module does not load.
    return false
  }
}
