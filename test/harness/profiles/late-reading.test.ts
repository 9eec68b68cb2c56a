import assert from 'node:assert/strict'
import { test } from 'node:test'
import { endingLoad, readLater } from '../../../harness/profiles/late-reading.ts'

function loggedWatch(canHalt: boolean) {
  const log: string[] = []
  const step = (name: string) => async () => void log.push(name)
  const watch = {
    ...(canHalt && { halt: step('halt') }),
    stop: step('read'),
    [Symbol.asyncDispose]: step('dispose'),
  }
  return { log, watch, endLoad: () => void log.push('end load') }
}

for (const [canHalt, ofProfile, ofTrips] of [
  [true, 'halt, end load, read, dispose', 'halt, end load, read'],
  [false, 'read, dispose, end load', 'read, end load'],
] as const) {
  test(`a profiler that ${canHalt ? 'can' : 'cannot'} halt has the order ${ofProfile}`, async () => {
    const profile = loggedWatch(canHalt)
    const resources = new AsyncDisposableStack()
    const watch = readLater(profile.watch, resources, () => {})
    const recorded = await watch.stop()
    await watch[Symbol.asyncDispose]()
    profile.endLoad()
    await recorded.read()
    await resources.disposeAsync()
    const trips = loggedWatch(canHalt)
    await endingLoad(trips.watch, trips.endLoad).stop()
    assert.deepEqual([profile.log.join(', '), trips.log.join(', ')], [ofProfile, ofTrips])
  })
}
