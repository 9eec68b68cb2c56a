/**
 * All rules, in priority order. Root causes come first, because each symptom is attributed to the first rule that
 * matches.
 */

import { alone } from './alone.ts'
import { badSeed } from './bad-seed.ts'
import { down, flapping } from './exits.ts'
import { bindFailure, overload, sendFailure } from './local-errors.ts'
import { mergedClusters } from './merged-clusters.ts'
import { addressChange, nameConflict } from './names.ts'
import { packetLoss } from './packet-loss.ts'
import { partition } from './partition.ts'
import { proxy } from './proxy.ts'
import { foreignCluster, keyMismatch } from './rejections.ts'
import type { Rule } from './rule.ts'
import { staleMember } from './stale-member.ts'
import { stalled } from './stalled.ts'
import { strayTraffic } from './stray-traffic.ts'
import { mtu, tcpBlocked } from './streams.ts'
import { udpBlocked } from './udp-blocked.ts'
import { unknown, unreachable } from './unreachable.ts'
import { wrongAddress } from './wrong-address.ts'

export const RULES: readonly Rule[] = [
  bindFailure,
  badSeed,
  proxy,
  strayTraffic,
  mergedClusters,
  addressChange,
  nameConflict,
  keyMismatch,
  foreignCluster,
  wrongAddress,
  sendFailure,
  staleMember,
  alone,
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
