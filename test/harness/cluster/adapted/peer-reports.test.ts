import assert from 'node:assert/strict'
import { test } from 'node:test'
import { PeerReports } from '../../../../harness/cluster/adapted/peer-reports.ts'
import { MemberDirectory } from '../../../../harness/cluster/members/member-directory.ts'
import { PeerLives } from '../../../../harness/cluster/members/peer-lives.ts'

const [name, id, address] = ['bob', 'b7', 'b:1']

test('a death ends the life that arrived, whichever fields the two lines have', async () => {
  await using directory = new MemberDirectory()
  await directory.enter({ addresses: [address], name })
  const forms = [{ name }, { address }, { name, id }, { address, id }, { name, address, id }]
  for (const up of forms) {
    for (const down of forms) {
      const [reports, lives] = [new PeerReports(directory), new PeerLives()]
      const states = [
        reports.resolve({ ...up, state: 'alive' }),
        reports.resolve({ ...down, state: 'dead' }),
      ].map((report) => lives.take({ event: 'member', agent: 'a:1', timeNs: 0, ...report })?.state)
      assert.deepEqual(states, ['alive', 'dead'], JSON.stringify({ up, down }))
    }
  }
})

test('the late death of an earlier life is not attributed to its successor', async () => {
  await using directory = new MemberDirectory()
  await directory.enter({ addresses: [address], name })
  const reports = new PeerReports(directory)
  reports.resolve({ name, id, address, state: 'alive' })
  reports.resolve({ name: 'eve', id: 'e1', address, state: 'alive' })
  assert.equal(reports.resolve({ name, state: 'dead' })?.id, id)
  assert.equal(reports.resolve({ id, state: 'dead' })?.id, id)
})
