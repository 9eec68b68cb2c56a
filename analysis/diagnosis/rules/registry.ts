/** All rules. Root causes come first, because the first rule that matches takes the symptoms. */
import { down } from './down.ts'
import { flapping } from './flapping.ts'
import { foreignCluster } from './foreign-cluster.ts'
import { keyMismatch } from './key-mismatch.ts'
import { mtu } from './mtu.ts'
import { nameConflict } from './name-conflict.ts'
import { overload } from './overload.ts'
import { packetLoss } from './packet-loss.ts'
import { partition } from './partition.ts'
import type { Rule } from './rule.ts'
import { sendFailure } from './send-failure.ts'
import { stalled } from './stalled.ts'
import { tcpBlocked } from './tcp-blocked.ts'
import { udpBlocked } from './udp-blocked.ts'
import { unknown } from './unknown.ts'
import { unreachable } from './unreachable.ts'
import { wrongAddress } from './wrong-address.ts'

export const RULES: readonly Rule[] = [
  nameConflict,
  keyMismatch,
  foreignCluster,
  sendFailure,
  wrongAddress,
  overload,
  udpBlocked,
  mtu,
  tcpBlocked,
  stalled,
  partition,
  packetLoss,
  flapping,
  down,
  unreachable,
  unknown,
]
