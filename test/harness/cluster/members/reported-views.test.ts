import assert from 'node:assert/strict'
import { test } from 'node:test'
import { ReportedViews } from '../../../../harness/cluster/members/reported-views.ts'

test('a view keeps each identity at an address until it is replaced', () => {
  const views = new ReportedViews()
  const line = { event: 'member', agent: 'a', peer: 'b', timeNs: 0, state: 'alive' } as const
  const states = () => Object.fromEntries(views.of('a').map((peer) => [peer.identity, peer.status]))
  views.take({ ...line, id: 'old' })
  views.take({ ...line, id: 'new' })
  views.take({ ...line, id: 'old', state: 'dead' })
  assert.deepEqual(states(), { old: 'dead', new: 'alive' })
  views.take({ ...line, id: 'renewed', replaces: 'new' })
  assert.deepEqual(states(), { old: 'dead', renewed: 'alive' })
  views.forget('a')
  assert.deepEqual(states(), {})
})
