import assert from 'node:assert/strict'
import fs from 'node:fs'
import { syncBuiltinESMExports } from 'node:module'
import { test } from 'node:test'
import { PRESETS } from '../../../agent/protocol/presets.ts'
import { suspicionTimeoutMs } from '../../../agent/protocol/suspicion-timeout.ts'
import { ConductWatch } from '../../../harness/peers/conduct-watch.ts'
import { MemberConduct } from '../../../harness/peers/member-conduct.ts'
import { replaceProperty } from '../../support/replace-property.ts'
import { VirtualClock } from '../../support/virtual-machine/clock.ts'

/** Above the kernel's limit. */
const PID = 5_000_000
const OWN = { member: 'member', from: 'peer' }

/** Each step takes the member so much CPU time, and so long a wait for a CPU. */
function withProcFiles({ usedMs = 0, waitedMs = 0, tracerPid = 0 }, stepsSoFar) {
  const replaced = new DisposableStack()
  replaced.defer(syncBuiltinESMExports)
  const textOf = (path) => {
    if (path.endsWith('/status')) return `TracerPid:\t${tracerPid}`
    return path.endsWith('/schedstat')
      ? `${1 + stepsSoFar() * usedMs * 1e6} ${stepsSoFar() * waitedMs * 1e6} 1`
      : ''
  }
  for (const [name, answer] of Object.entries({
    readdirSync: () => [String(PID)],
    readFileSync: textOf,
  })) {
    const real = fs[name]
    const read = (path, ...rest) =>
      String(path).startsWith(`/proc/${PID}/`) ? answer(path) : real(path, ...rest)
    replaced.use(replaceProperty(fs, name, read))
  }
  syncBuiltinESMExports()
  return replaced
}

/** What the member's conduct and the log of acks are given in the second step. A stall delays that step. */
async function secondStep({ peers = {}, exchanges = {}, faults = [], process = {}, stallMs = 0 }) {
  using clock = new VirtualClock()
  const [steps, timed] = [[], []]
  using _files = withProcFiles(process, () => steps.length)
  using _conduct = replaceProperty(MemberConduct.prototype, 'take', (step, limits) => {
    if (steps.push({ ...step, ...limits }) === 2) watch.end()
  })
  const watch = new ConductWatch({
    count: 20,
    isPaced: false,
    protocol: () => PRESETS.lan,
    pollMs: 0,
    async exchanges() {
      clock.nowMs += stallMs
      return {
        pings: [OWN],
        acks: [],
        departures: [],
        stalls: [],
        backlog: 0,
        atMs: clock.nowMs,
        ...exchanges,
      }
    },
    isAcquainted: (_, peer) => peer !== 'stranger',
    unlistedBy: () => ['peer'],
    ...peers,
  })
  watch.ackLog = { take: (one) => timed.push(one) }
  for (const fault of faults) watch.allowFor(fault)
  await clock.run(watch.watch(() => [{ address: 'member', pid: PID }]))
  const { pings, departures, unlisted, ...step } = steps[1]
  const lists = { pings, departures, unlisted, timed: timed[1].pings, stalls: timed[1].stalls }
  return {
    ...step,
    ...Object.fromEntries(Object.entries(lists).map(([name, { length }]) => [name, length])),
  }
}

const PACED = { isPaced: true }
const SLOW = { protocol: () => ({ ...PRESETS.lan, probeTimeoutMs: 9000, probeIntervalMs: 10_000 }) }
const MIXED = {
  pings: [OWN, { ...OWN, from: 'stranger' }, { ...OWN, member: 'other' }],
  departures: [OWN, { member: 'other' }],
}

for (const [name, scene, expected] of [
  [
    'a healthy network',
    {},
    {
      answerMs: 2000,
      updateMs: 5000,
      suspicionMs: suspicionTimeoutMs(PRESETS.lan, 20, 0),
      isPaced: false,
      ownMs: 250,
      lossChance: 0,
      timed: 1,
    },
  ],
  ['long timeouts', { peers: SLOW }, { answerMs: 9000, updateMs: 20_000 }],
  [
    'long timeouts among paced peers',
    { peers: { ...SLOW, ...PACED } },
    { answerMs: 5000, isPaced: true },
  ],
  ['a polled list', { peers: { pollMs: 700 } }, { answerMs: 2000, updateMs: 5700 }],
  [
    'a delay',
    { faults: [{ delayMs: 100, jitterMs: 50 }] },
    { answerMs: 2900, updateMs: 5900, lossChance: 0, timed: 0 },
  ],
  ['loss in both directions', { faults: [{ loss: 0.5 }] }, { lossChance: 0.75 }],
  ['loss and damage', { faults: [{ loss: 0.5 }, { damage: 0.5 }] }, { lossChance: 0.9375 }],
  ...[
    { cut: true },
    { bytesPerSecond: 1000 },
    { interfaceDown: true },
    { hold: true },
    { starvedMs: 100 },
  ].map((fault) => [Object.keys(fault)[0], { faults: [fault] }, { lossChance: 1 }]),
  ['strangers and another member', { exchanges: MIXED }, { pings: 1, departures: 1, timed: 1 }],
  ['strangers among paced peers', { exchanges: MIXED, peers: PACED }, { pings: 2 }],
  ['a short queue of broadcasts', { exchanges: { backlog: 100 } }, { unlisted: 1 }],
  ['a long queue of broadcasts', { exchanges: { backlog: 101 } }, { unlisted: 0 }],
  ['any queue among paced peers', { exchanges: { backlog: 1 }, peers: PACED }, { unlisted: 0 }],
  ['a busy member', { process: { usedMs: 125, waitedMs: 62.5 } }, { ownMs: 187.5 }],
  [
    'a busy member among paced peers',
    { process: { usedMs: 125, waitedMs: 62.5 }, peers: PACED },
    { ownMs: 62.5 },
  ],
  ['a traced member that runs', { process: { usedMs: 1, tracerPid: 7 } }, { ownMs: 0 }],
  ['a traced member that does not', { process: { tracerPid: 7 } }, { ownMs: 250 }],
  ['a short stall of our own', { stallMs: 750 }, { ownMs: 375, stalls: 0 }],
  ['a long stall of our own', { stallMs: 751 }, { ownMs: 375, stalls: 1 }],
]) {
  test(`a step with ${name}`, async () => {
    assert.partialDeepStrictEqual(await secondStep(scene), expected)
  })
}
