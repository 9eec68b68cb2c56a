import assert from 'node:assert/strict'
import { describe, test } from 'node:test'
import { UserError } from '../../../../harness/machine/errors.ts'
import type { RunOptions } from '../../../../harness/run/run-options.ts'
import { plannedScenario } from '../../../../harness/run/scenarios/planned-scenario.ts'
import { shortRun } from '../../../support/short-run.ts'

const planned = (some: Partial<RunOptions>) => plannedScenario(shortRun('.', some))

describe('a planned scenario', () => {
  test('has the given options, and defaults for the rest', async () => {
    const { options, endsRun } = await planned({
      scenario: 'churn',
      scenarioOptions: { every: 500 },
    })
    assert.deepEqual(options, { every: 500, awayFor: 5000 })
    assert.equal(endsRun, false)
  })

  test('ends the run if it was given a count', async () => {
    assert.equal((await planned({ scenario: 'crash' })).endsRun, false)
    const told = await planned({ scenario: 'crash', scenarioOptions: { crashes: 2 } })
    assert.equal(told.endsRun, true)
  })

  test('is refused for agents that share a process, with the reason', async () => {
    await assert.rejects(planned({ scenario: 'crash', agentsPerProcess: 2 }), (error) => {
      assert.ok(error instanceof UserError)
      assert.match(error.message, /needs a process for each agent/)
      assert.equal(error.exitCode, 2)
      return true
    })
  })

  test('requires the switch only for network conditions, and refuses the kernel for them', async () => {
    const pathOf = async (some: Partial<RunOptions>) =>
      (await planned({ nodes: 5, ...some })).forwarding
    for (const scenario of ['steady', 'crash', 'pause', 'churn'])
      assert.equal(await pathOf({ scenario, packets: true }), undefined)
    for (const some of [{ scenario: 'partition' }, { weather: { loss: 0 } }]) {
      assert.equal(await pathOf(some), 'switch')
      await assert.rejects(pathOf({ ...some, forwarding: 'kernel' }), { exitCode: 2 })
    }
    await assert.rejects(pathOf({ forwarding: 'switch', network: 'loopback' }), { exitCode: 2 })
  })

  test('is refused for fewer members than it needs', async () => {
    await assert.rejects(planned({ scenario: 'crash', nodes: 2 }), /needs 3 agents, not 2/)
  })
})
