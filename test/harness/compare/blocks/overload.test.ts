import assert from 'node:assert/strict'
import { cpus } from 'node:os'
import { test } from 'node:test'
import { watchOverload } from '../../../../harness/compare/blocks/overload.ts'

// Each list has the runnable threads per core: before the round, and then in each second of it.
for (const [name, [before, ...during], expected] of [
  ['many more threads wait for four seconds', [1, 20, 20, 20, 20], true],
  ['its start is over sooner', [1, 20, 20, 20, 2, 20, 20], false],
  ['the machine was as busy before', [30, 32, 32, 32, 32, 32], false],
]) {
  test(`a round is ${expected ? 'ended' : 'kept'} if ${name}`, (t) => {
    t.mock.timers.enable({ apis: ['setInterval'] })
    let threads = before
    using watch = watchOverload(() => threads * cpus().length)
    for (threads of during) t.mock.timers.tick(1000)
    assert.equal(watch.signal.aborted, expected)
  })
}
