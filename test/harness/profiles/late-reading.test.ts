import assert from 'node:assert/strict'
import { test } from 'node:test'
import { readLater } from '../../../harness/profiles/late-reading.ts'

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

for (const [canHalt, ofProfile] of [
  [true, 'halt, end load, read, dispose'],
  [false, 'read, dispose, end load'],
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
    assert.equal(profile.log.join(', '), ofProfile)
  })
}
