/** The scenarios that are built in, by name. */
import { churn } from './churn.ts'
import { crash } from './crash.ts'
import { crashAndStarve } from './crash-and-starve.ts'
import { flipFlop } from './flip-flop.ts'
import {
  duplicateName,
  interfaceDown,
  mtu,
  tcpBlocked,
  udpBlocked,
  wrongAddress,
  wrongKey,
} from './host-faults.ts'
import { loss } from './loss.ts'
import { oneWay } from './one-way.ts'
import { partition } from './partition.ts'
import { pause } from './pause.ts'
import { restartAll } from './restart-all.ts'
import { rollingRestart } from './rolling-restart.ts'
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
