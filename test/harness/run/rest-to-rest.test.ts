import assert from 'node:assert/strict'
import { test } from 'node:test'
import { NEVER } from '../../../harness/machine/wait.ts'
import { awaitRest, settle } from '../../../harness/run/rest-to-rest.ts'

/** Runs a wait on virtual time. The member uses a quarter of a core until `busyS`, and gossip rests from `restsS` on. */
async function waited(
  wait,
  {
    busyS = 0,
    restsS = 0,
    queuedS = () => 0,
    failsS = Number.POSITIVE_INFINITY,
    exitsS = Number.POSITIVE_INFINITY,
  },
) {
  let nowS = 0
  const [details, syncsAtS] = [new Set(), []]
  const log = {
    get samples() {
      return Array.from({ length: Math.floor(nowS) + 1 }, (_, atS) => ({
        atS,
        cpuS: Math.min(atS, busyS) / 4 + atS / 1000,
        rssBytes: 1000,
      }))
    },
    get backlog() {
      return { backlogS: nowS >= restsS ? 1 : null }
    },
    get hasLostMember() {
      return nowS >= exitsS
    },
    get queuedS() {
      return queuedS(nowS)
    },
    restart() {},
  }
  const cluster = {
    nowNs: () => nowS * 1e9,
    async wait(durationMs) {
      nowS += durationMs / 1000
    },
  }
  const peers = { sync: () => syncsAtS.push(nowS), misconduct: () => (nowS >= failsS ? [{}] : []) }
  const phases = { enter() {}, describe: (text) => details.add(text) }
  await wait({ cluster, peers, log, phases, signal: NEVER })
  return { nowS, syncsAtS, details: [...details] }
}

test('the state sync comes once the member has settled, or after half a minute', async () => {
  const runs = await Promise.all([0, 10, 99].map((busyS) => waited(settle, { busyS })))
  assert.deepEqual(
    runs.flatMap(({ syncsAtS }) => syncsAtS),
    [4, 14, 30],
  )
})

test('the wait for rest shows an estimate, and ends with rest, a failure, an exit or five minutes', async () => {
  const cases = [
    { restsS: 130, queuedS: (nowS) => 130 - nowS },
    { restsS: 999, failsS: 20 },
    { restsS: 999, exitsS: 30 },
    { restsS: 999 },
  ]
  const runs = await Promise.all(cases.map((one) => waited(awaitRest, one)))
  assert.deepEqual(
    runs.map(({ nowS }) => nowS),
    [130, 20, 30, 300],
  )
  assert.match(runs[0].details.join(), /about 1m 10s/)
})

test('the wait ends as soon as the queued gossip cannot be sent within the five minutes', async () => {
  const queues = [(nowS) => 600 - nowS, () => 280]
  const runs = await Promise.all(
    queues.map((queuedS) => waited(awaitRest, { restsS: 999, queuedS })),
  )
  assert.deepEqual(
    runs.map(({ nowS }) => nowS),
    [0, 20],
  )
})
