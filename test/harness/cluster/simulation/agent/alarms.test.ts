import assert from 'node:assert/strict'
import { test } from 'node:test'
import * as fc from 'fast-check'
import { Alarms } from '../../../../../harness/cluster/simulation/agent/alarms.ts'

const anyTime = fc.oneof(fc.nat(20), fc.constant(Number.POSITIVE_INFINITY))
const anyStep = fc.oneof(fc.tuple(fc.nat(150), anyTime), fc.constant('take' as const))

test("alarms fire in order of time, and setting a member's alarm replaces its earlier one", async () => {
  await fc.assert(
    fc.property(fc.array(anyStep, { maxLength: 300 }), (steps) => {
      const alarms = new Alarms()
      const times = new Map<number, number>()
      const nextMs = () => Math.min(Number.POSITIVE_INFINITY, ...times.values())
      for (const step of steps) {
        assert.equal(alarms.nextMs(), nextMs())
        if (step !== 'take') {
          const [member, atMs] = step
          alarms.set(member, atMs)
          if (atMs === Number.POSITIVE_INFINITY) times.delete(member)
          else times.set(member, atMs)
          continue
        }
        const member = alarms.take()
        assert.equal(member === undefined, times.size === 0)
        if (member === undefined) continue
        assert.equal(times.get(member), nextMs())
        times.delete(member)
      }
    }),
  )
})
