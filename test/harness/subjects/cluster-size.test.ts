import assert from 'node:assert/strict'
import { test } from 'node:test'
import { defaultSize, roomFor } from '../../../harness/subjects/cluster-size.ts'
import { joinCommands } from '../../../harness/subjects/typed-commands.ts'

const typed = (...commands) => ({ typedCommand: joinCommands(commands) })
const withPorts = (...ports) => ({ adapted: { adapter: { ports } } })

test('a cluster is no larger than its commands or its list of ports allow', () => {
  assert.equal(roomFor(typed('./a 1', './a 2')), 2)
  assert.equal(roomFor(typed('./a 1', './a {port}')), Number.POSITIVE_INFINITY)
  assert.equal(defaultSize(withPorts(1, 2, 3), 4), 3)
  assert.equal(defaultSize(withPorts(1, 2, 3, 4, 5), 4), 4)
  assert.equal(defaultSize(withPorts(1, 2, 3), 4, { basePort: 7000 }), 4)
})
