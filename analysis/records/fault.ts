/**
 * Injected faults and unexpected member exits: the ground truth for detection times and false positives.
 */
import { z } from 'zod'

const FAULT_KINDS = [
  /** Killed (`crash`) or exited unexpectedly (`died`); ends at the restart. */
  'crash',
  'died',
  /** A graceful leave; ends when the member rejoins. */
  'leave',
  /** Stopped as by SIGSTOP. */
  'pause',
  /** Slow receiver: the member reads packets late while its timers run on time. The amount is the delay in seconds. */
  'starve',
  /** No packet arrives. */
  'cut',
  /** The amount is the share of packets that do not arrive. */
  'loss',
  /** The amount is how much longer packets take, in seconds. */
  'delay',
  /** The amount is the variation of the packet delay in either direction, in seconds. */
  'jitter',
  /** The amount is the share of packets that arrive twice. */
  'duplicates',
  /** The amount is the share of packets delivered out of order. */
  'reordering',
  /** Bandwidth limit. The amount is bytes per second in each direction between two members. */
  'rate',
  /** The member receives nothing, and its sends fail. */
  'interface-down',
  /** The member runs with a different gossip key, which is never recorded. */
  'wrong-key',
  /** The member runs under the name in `value`. */
  'wrong-name',
  /** The member advertises the address in `value`. */
  'wrong-address',
  /** Packets are held, and delivered when the fault ends. */
  'hold',
  /** Packets are delivered normally, and delivered a second time when the fault ends. */
  'replay',
  /** A member starts at a new address; ends when it is ready. `value` is its previous address, if it moved. */
  'join',
  /** The amount is the share of packets that are cut or have bytes changed, with valid checksums. */
  'damage',
] as const

const members = z.array(z.string()).nullable()

export const fault = z.object({
  kind: z.enum(FAULT_KINDS),
  /** Senders of the affected packets; null means all members. */
  from: members,
  /** The affected members, or the packets' recipients; null means all members. */
  to: members,
  /** Null for kinds without a magnitude. */
  amount: z.number().nullable(),
  /** Present if only this protocol was affected. */
  protocol: z.enum(['udp', 'tcp']).exactOptional(),
  /** Present if only IP packets above this size were affected. */
  largerThanBytes: z.number().exactOptional(),
  /** The name or address of a misconfigured member. */
  value: z.string().exactOptional(),
  /**
   * For `cut`, `interface-down`, `loss`, `hold`, `replay` and `damage`: the packets that the fault dropped, held, copied
   * or changed. Sends that failed on a downed interface are not included. Absent if packets were not counted.
   */
  packets: z.number().int().nonnegative().exactOptional(),
  /** From the start of the measured part. */
  startedAtS: z.number(),
  /** Null: it lasted until the end. */
  endedAtS: z.number().nullable(),
  /** Time of reconvergence; null if it never happened or was not measured. */
  agreedAtS: z.number().nullable().default(null),
})

export type Fault = z.infer<typeof fault>
export type FaultKind = Fault['kind']

/** The faults that cut running members off from their peers. */
export const CUTTING_FAULTS: readonly FaultKind[] = ['cut', 'hold', 'interface-down']
export type UntimedFault = Omit<Fault, 'startedAtS' | 'endedAtS' | 'agreedAtS'>
