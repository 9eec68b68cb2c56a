import assert from 'node:assert/strict'
import { test } from 'node:test'
import { ViewTracker } from '../../../analysis/packets/view-tracker.ts'
import { MemberlistDecoder } from '../../../analysis/readers/decoders/memberlist.ts'

test('a new name at an address starts its own incarnations, and outlives the old name', () => {
  const changes: string[] = []
  const tracker = new ViewTracker(
    { onChange: ({ update }) => changes.push(`${update.name} ${update.status}`) },
    8,
  )
  const messages = ['old dead', 'new alive', 'old dead', 'new suspect'].map((text) => {
    const [name, status] = text.split(' ')
    return { kind: 'update', member: '10.0.0.3:9094', name, status, incarnation: 1 }
  })
  tracker.add({
    from: '10.0.0.1:9094',
    to: '10.0.0.2:9094',
    decoded: { messages },
    decoder: new MemberlistDecoder(),
    seen: { sentNs: 1, arrivesNs: null },
  })
  assert.deepEqual(changes, ['old dead', 'new alive', 'new suspect'])
})
