import assert from 'node:assert/strict'
import { describe, test } from 'node:test'
import { serfAgent } from '../../../../harness/subjects/serf/agent.ts'
import { fakeMachine } from '../../../support/fake-machine.ts'

const PEER = '10.77.0.2:9000'

describe("Serf's version", () => {
  const programs = {
    'serf version': { text: '0.8.2-dev\nAgent Protocol: 5 (Understands back to: 2)' },
  }

  test('comes from the Debian package, whose binary reports a wrong one', async () => {
    const ofPackage = { 'dpkg-query --show serf': { text: 'serf\t0.9.4~ds1-1+b13' } }
    const machine = fakeMachine({ programs: { ...programs, ...ofPackage } })
    assert.equal(await serfAgent.findVersion(machine, undefined), '0.9.4')
  })

  test('comes from the binary if it was not installed as a package', async () => {
    assert.equal(await serfAgent.findVersion(fakeMachine({ programs }), undefined), '0.8.2')
  })

  test('is that of a release that comes before the Debian package on the PATH', async () => {
    const machine = fakeMachine({
      programs: {
        'serf version': { text: 'Serf v0.10.2' },
        'dpkg-query --show serf': { text: 'serf\t0.9.4' },
      },
    })
    assert.equal(await serfAgent.findVersion(machine, undefined), '0.10.2')
  })

  test('is undefined without Serf', async () => {
    assert.equal(await serfAgent.findVersion(fakeMachine(), undefined), undefined)
  })
})

test("each member event in Serf's log matches one state", () => {
  const matches = (line: string) =>
    Object.entries(serfAgent.patterns ?? {}).flatMap(([state, pattern]) => {
      const groups = pattern.exec(`    2026/12/17 11:50:50 [INFO] ${line}`)?.groups
      return groups === undefined ? [] : [state, groups['name']]
    })
  const states = { Join: 'alive', Failed: 'dead', Leave: 'left', 'Leave (forced)': 'left' }
  for (const [event, state] of Object.entries(states)) {
    assert.deepEqual(matches(`serf: EventMember${event}: ${PEER} 10.77.0.2`), [state, PEER])
  }
  assert.deepEqual(matches(`serf: EventMemberReap: ${PEER}`), ['reaped', PEER])
  assert.deepEqual(matches('agent: Received event: member-join'), [])
})
