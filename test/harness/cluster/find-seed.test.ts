import assert from 'node:assert/strict'
import { test } from 'node:test'
import { chooseSeedPort } from '../../../harness/cluster/find-seed.ts'

/** The members meet after `afterMs` if the first one is at one of `meetsAt`, where null stands for the default ports. */
for (const [name, { meetsAt, afterMs = 0, hasEvents = false }, expected] of [
  ['members that meet anywhere keep the default ports', { meetsAt: [null, 8125, 7000] }, null],
  ['slow members keep the default ports too', { meetsAt: [null], afterMs: 5000 }, null],
  ['the seed is where the members meet, however it is worded', { meetsAt: [7000] }, 7000],
  ['a program with events is not moved without proof', { meetsAt: [], hasEvents: true }, null],
  ['the wording decides if nothing can be seen', { meetsAt: [] }, 8125],
]) {
  test(name, async () => {
    const tryAt = async (port, patienceMs) => ({
      haveMet: meetsAt.includes(port) && afterMs <= patienceMs,
      hasEvents,
    })
    assert.equal(await chooseSeedPort({ all: [8125, 7000], likely: 8125 }, tryAt), expected)
  })
}
