/**
 * Malicious members for a virtual cluster. They can send any valid message to any member, from any source address. The
 * attacks include those that real agents were once vulnerable to. Messages pass through the real codec, so they arrive
 * only if the sender has the cluster key (`isInside`).
 */
import type { Address, MemberUpdate, Message, Status } from '../../agent/protocol/message.ts'
import { INCARNATION_MAX } from '../../agent/protocol/precedence.ts'
import { clusterKeys } from '../../agent/wire/cluster-keys.ts'
import { decodeMessage, encodeMessage } from '../../agent/wire/codec.ts'
import { decodeState, encodeState } from '../../agent/wire/state-codec.ts'
import type { VirtualCluster } from './virtual-cluster.ts'

export type Scene = {
  readonly cluster: Pick<VirtualCluster, 'tell' | 'sent' | 'incarnation'>
  /** The honest members. */
  readonly members: readonly Address[]
  readonly liar: Address
  readonly isInside: boolean
  /** The states that the liar may falsely claim for others. By default suspect, dead and left. */
  readonly accusations?: readonly Status[]
  /** Uniform in [0, 1). */
  readonly random: () => number
}

type Lie = (scene: Scene) => void

const INSIDE = clusterKeys('test', 'secret').datagrams
const OUTSIDE = clusterKeys('test', 'guess').datagrams
const datagram = new Uint8Array(65_507)

const ACCUSATIONS: readonly Status[] = ['suspect', 'dead', 'left']

export const LIES = {
  /** A member cannot refute this by incrementing its incarnation. */
  'one member failed, at the maximum incarnation': (scene) => {
    const accused = oneOf(scene, scene.members)
    const status = oneOf(scene, scene.accusations ?? ACCUSATIONS)
    tellAll(scene, [{ member: accused, status, incarnation: INCARNATION_MAX, by: scene.liar }])
  },
  'all members failed, at plausible incarnations': (scene) => {
    const status = oneOf(scene, scene.accusations ?? ACCUSATIONS)
    const step = Math.floor(100 * scene.random())
    const updates = scene.members.map((member): MemberUpdate => {
      const incarnation = (scene.cluster.incarnation(member, member) ?? 0) + step
      return { member, status, incarnation, by: scene.liar }
    })
    tellAll(scene, updates)
  },
  'all members alive, with high incarnations and false metadata': (scene) => {
    const incarnation = Math.floor(INCARNATION_MAX * scene.random())
    tellAll(
      scene,
      scene.members.map((member) => ({ member, status: 'alive', incarnation, metadata: 'lie' })),
    )
  },
  'thousands of invented members, by gossip': (scene) => {
    say(scene, oneOf(scene, scene.members), { kind: 'gossip', updates: strangers(scene, 5900) })
  },
  'thousands of invented members, by state sync': (scene) => {
    const { cluster, liar, isInside } = scene
    const heard = decodeState(encodeState(strangers(scene, 6000), liar))
    // Without the key, a stream is closed before anything is read (`stream-exchange.ts`).
    if (!isInside || !heard.ok) return
    const to = oneOf(scene, scene.members)
    cluster.tell(to, { kind: 'exchange-request', stream: -1, ...heard.value })
  },
  'pings from invented addresses': (scene) => {
    for (const { member } of strangers(scene, 100)) {
      const ping = { kind: 'ping', sequence: 1, updates: [] } as const
      say(scene, oneOf(scene, scene.members), ping, member)
    }
  },
  'ping requests for an invented member': (scene) => {
    const [update] = strangers(scene, 1)
    if (update === undefined) return
    const request = { kind: 'ping-req', sequence: 1, target: update.member } as const
    const to = oneOf(scene, scene.members)
    for (let time = 0; time < 100; time++) say(scene, to, { ...request, updates: [update] })
  },
  'replays of earlier messages': (scene) => {
    const { sent } = scene.cluster
    if (sent.length === 0) return
    for (let time = 0; time < 50; time++) {
      const { from, message } = oneOf(scene, sent)
      say(scene, oneOf(scene, scene.members), message, from)
    }
  },
} as const satisfies Record<string, Lie>

/** Whether an address is one that `strangers` has made up. */
export function isMadeUp(address: Address): boolean {
  return address.startsWith('11.')
}

export function oneOf<T>({ random }: Pick<Scene, 'random'>, items: readonly T[]): T {
  return items[Math.floor(random() * items.length)] as T
}

/** Returns updates about members that do not exist. */
function strangers({ random }: Pick<Scene, 'random'>, count: number): MemberUpdate[] {
  const first = Math.floor(random() * 2 ** 24)
  return Array.from({ length: count }, (_, index) => {
    const host = (first + index) % 2 ** 24
    const member = `11.${host >> 16}.${(host >> 8) & 255}.${host & 255}:9000`
    return { member, status: 'alive', incarnation: 0 }
  })
}

function tellAll(scene: Scene, updates: readonly MemberUpdate[]): void {
  for (const member of scene.members) say(scene, member, { kind: 'gossip', updates })
}

function say(scene: Scene, to: Address, message: Message, from = scene.liar): void {
  const sizeBytes = encodeMessage(message, scene.isInside ? INSIDE : OUTSIDE, datagram, from)
  const heard = decodeMessage(datagram.subarray(0, sizeBytes), from, INSIDE)
  if (heard.ok) scene.cluster.tell(to, { kind: 'datagram', from, message: heard.value })
}
