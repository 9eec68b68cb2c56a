/** An agent under 0x, with its protocol in the main thread, which 0x profiles. */
import assert from 'node:assert/strict'
import { existsSync, readdirSync } from 'node:fs'
import { readdir } from 'node:fs/promises'
import { join } from 'node:path'
import { describe, test } from 'node:test'
import { zeroX } from '../../../../harness/profiles/zero-x/zero-x.ts'
import { assertAgentIsSeen, backendMissing, watchAgent } from '../../../support/profiled-agent.ts'

describe('the 0x backend', { skip: await backendMissing(zeroX) }, () => {
  test('sees protocol and transport of an agent that it started, and keeps its own page', async () => {
    const here = await readdir('.')
    await watchAgent(zeroX, {}, ({ watched, functions, folder, target, stoppingS }) => {
      assertAgentIsSeen(functions)
      const [profile] = watched.profiles
      assert.equal(profile?.kind, 'wall')
      // The profile covers the capture's window, not the agent's start-up.
      assert.ok(functions.every((one) => !one.endsWith(':shutdown')))
      assert.ok((profile?.durationS ?? 0) < stoppingS + 2, `${profile?.durationS} s`)
      assert.ok(existsSync(join(folder, '0x', 'flamegraph.html')))
      const left = readdirSync(join(folder, '0x'))
      assert.ok(left.every((name) => !name.endsWith('.json')))
      assert.deepEqual(
        watched.warnings.map(({ code }) => code),
        ['one-thread'],
      )
      assert.equal(target.isAlive(), false)
    })
    assert.deepEqual(await readdir('.'), here, 'it leaves nothing where it was called')
  })
})
