/** The scenarios that are built in, by name. */
import { crash } from './crash.ts'
import { crashAndStarve } from './crash-and-starve.ts'
import {
  duplicateName,
  interfaceDown,
  mtu,
  tcpBlocked,
  udpBlocked,
  wrongAddress,
  wrongKey,
} from './host-faults.ts'
import { flipFlop, loss, oneWay, partition } from './network-faults.ts'
import { pause } from './pause.ts'
import { churn, restartAll, rollingRestart } from './restarts.ts'
import type { Scenario } from './scenario.ts'
import { starve } from './starve.ts'
import { steady } from './steady.ts'

export const SCENARIOS: Readonly<Record<string, Scenario>> = {
  steady,
  crash,
  pause,
  starve,
  'crash-and-starve': crashAndStarve,
  loss,
  'one-way': oneWay,
  partition,
  'flip-flop': flipFlop,
  churn,
  'rolling-restart': rollingRestart,
  'restart-all': restartAll,
  'udp-blocked': udpBlocked,
  'tcp-blocked': tcpBlocked,
  mtu,
  'interface-down': interfaceDown,
  'wrong-key': wrongKey,
  'duplicate-name': duplicateName,
  'wrong-address': wrongAddress,
}
