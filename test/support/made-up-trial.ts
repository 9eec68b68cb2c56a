/** Made-up logs of `doctor`'s experiment: four members, of which the second is paused, and the last killed and restarted. */
import { chooseExamples } from '../../harness/doctor/patterns/choose-examples.ts'

export const HOSTNAME = 'buildbox'
const NAMES = ['ash', 'birch', 'cedar', 'dogwood', 'elm']
const IDS = ['7f3a9c', 'b02e11', '4d4d07', 'abcdef', 'e5e5a0']
const STEPS = { pausedAtMs: 5000, crashedAtMs: 10_000, restartedAtMs: 40_000, nowMs: 45_000 }

export function member(index, isLoopback = false) {
  const [host, port] = isLoopback ? ['127.0.0.1', 9000 + index] : [`10.77.0.${index + 1}`, 9000]
  return { index, host, port, address: `${host}:${port}`, id: IDS[index], name: NAMES[index] }
}

/**
 * `start(self)` returns a member's lines, and so do `join`, `pause`, `crash` and `rejoin`, which take `(peer, self)`.
 * `steady` has those that it repeats for each peer, also after the crash. `outage` has further functions like `crash`, each
 * with its delay in seconds. The survivors send to the victim for `contactS`.
 */
export function trialLog(program, isLoopback = false) {
  const { start, join, pause, crash, rejoin, steady, outage = [], contactS = 0 } = program
  const { pausedAtMs, crashedAtMs, restartedAtMs } = STEPS
  const members = [0, 1, 2, 3].map((index) => member(index, isLoopback))
  const [victim, survivors] = [members[3], members.slice(0, 3)]
  const lines = []
  const log = (self, atMs, texts = []) =>
    lines.push(...[texts].flat().map((text) => ({ member: self.address, text, atMs })))
  const eachPair = (observers, action) => {
    for (const self of observers) for (const peer of members) if (peer !== self) action(peer, self)
  }
  for (const self of members) log(self, 0, start?.(self))
  eachPair(members, (peer, self) => log(self, 1000, join?.(peer, self)))
  eachPair(members, (peer, self) => log(self, 2000, steady?.(peer, self)))
  log(members[0], pausedAtMs + 800, pause?.(members[1], members[0]))
  for (const [delayS, linesOf] of [[5, crash], ...outage])
    for (const self of survivors) log(self, crashedAtMs + delayS * 1000, linesOf?.(victim, self))
  eachPair(survivors, (peer, self) => log(self, crashedAtMs + 6000, steady?.(peer, self)))
  for (const self of survivors) log(self, restartedAtMs + 500, rejoin?.(victim, self))
  return {
    ...STEPS,
    stalls: program.stalls ?? [],
    hostname: HOSTNAME,
    members: members.map(({ address }) => address),
    lines: lines.sort((a, b) => a.atMs - b.atMs),
    contactsAtMs: Array.from({ length: 2 * contactS }, (_, at) => crashedAtMs + 500 * (at + 1)),
  }
}

export function trial(program, isLoopback = false) {
  return chooseExamples(trialLog(program, isLoopback))
}
