/** What this machine lets swimbench do with networks. Each capability is tried, and never derived from the platform. */
import { thisMachine } from '../machine/doctor/examine.ts'
import { virtualNetwork } from '../machine/doctor/kernel.ts'

/** Why namespaces cannot be had, and the command that allows them. */
export type Obstacle = { readonly reason: string; readonly advice: string | undefined }

/** Undefined if network namespaces can be created. */
export async function namespaceObstacle(): Promise<Obstacle | undefined> {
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
