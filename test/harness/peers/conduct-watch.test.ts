import assert from 'node:assert/strict'
import fs from 'node:fs'
import { syncBuiltinESMExports } from 'node:module'
import { test } from 'node:test'
import { PRESETS } from '../../../agent/protocol/presets.ts'
import { AckLog } from '../../../harness/peers/ack-log.ts'
import { ConductWatch } from '../../../harness/peers/conduct-watch.ts'
import { replaceProperty } from '../../support/replace-property.ts'
import { VirtualClock } from '../../support/virtual-machine/clock.ts'

/** Above the kernel's limit. */
const PID = 5_000_000

/** The member is one thread, and `waitedMs` tells how long it has waited for a CPU. */
function withSchedstat(waitedMs: () => number): Disposable {
  const replaced = new DisposableStack()
  replaced.defer(syncBuiltinESMExports)
  const answers = {
    readdirSync: () => [String(PID)],
    readFileSync: () => `1 ${waitedMs() * 1e6} 1`,
  }
  for (const [name, answer] of Object.entries(answers)) {
    const real = fs[name]
    const isOfMember = (path) => String(path).startsWith(`/proc/${PID}/task`)
    replaced.use(
      replaceProperty(fs, name, (path, ...rest) =>
        isOfMember(path) ? answer() : real(path, ...rest),
      ),
    )
  }
  syncBuiltinESMExports()
  return replaced
}

/** For 10 s, a ping goes out 100 ms before the end of each step. `loss` is a span of network faults. */
async function watched({
  isAnswered,
  isStarved = false,
  loss = undefined,
  isPaced = false,
  listsGone = false,
}) {
  using clock = new VirtualClock()
  const startMs = clock.nowMs
  using _schedstat = withSchedstat(() => (isStarved ? clock.nowMs - startMs : 0))
  let sequence = 0
  const watch = new ConductWatch({
    count: 20,
    isPaced,
    protocol: () => PRESETS.lan,
    pollMs: 0,
    async exchanges() {
      const ping = { member: 'member', from: 'peer', sequence: ++sequence, atMs: clock.nowMs - 100 }
      const acks = isAnswered(ping.atMs - startMs) ? [ping] : []
      return {
        pings: [ping],
        acks,
        departures: sequence === 1 ? [{ member: 'member', peer: 'gone', status: 'left' }] : [],
        syncs: [],
        stalls: [],
        backlog: 0,
        atMs: clock.nowMs,
      }
    },
    isAcquainted: () => true,
    listsGone: () => listsGone,
    unlistedBy: () => [],
    hasDropped: () => false,
  })
  watch.ackLog = new AckLog(startMs, 500)
  if (loss)
    clock.after(loss.fromMs, () =>
      clock.after(loss.toMs - loss.fromMs, watch.allowFor({ loss: 1 })),
    )
  clock.after(10_000, () => watch.end())
  await clock.run(watch.watch(() => [{ address: 'member', pid: PID }]))
  return { codes: watch.warnings().map(({ code }) => code), late: watch.ackLog.summary().late }
}

test('a silent member is blamed, unless it was waiting for a CPU', async () => {
  const codesOf = async (isStarved) => (await watched({ isAnswered: () => false, isStarved })).codes
  assert.deepEqual([await codesOf(false), await codesOf(true)], [['probes-unanswered'], []])
})

test('a ping that a network fault has lost is not late, even if the fault ends in its step', async () => {
  const loss = { fromMs: 1100, toMs: 2950 }
  const isAnswered = (atMs) => atMs < loss.fromMs || atMs > loss.toMs
  assert.deepEqual(await watched({ isAnswered, loss }), { codes: [], late: 0 })
  assert.equal((await watched({ isAnswered })).late, 8)
})

test('a departed peer must be removed in time, except in a cost run, whose member holds its reports', async () => {
  const codesOf = async (isPaced) =>
    (await watched({ isAnswered: () => true, listsGone: true, isPaced })).codes
  assert.deepEqual([await codesOf(false), await codesOf(true)], [['wrong-member-list'], []])
})
