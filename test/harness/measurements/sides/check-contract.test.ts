import assert from 'node:assert/strict'
import { describe, test } from 'node:test'
import { fileURLToPath } from 'node:url'
import { agentEntry } from '../../../../agent/entry.ts'
import { configFrom } from '../../../../agent/protocol/presets.ts'
import { UnmeasurableError } from '../../../../harness/building/checkout/build-checkout.ts'
import { checkContract } from '../../../../harness/measurements/sides/check-contract.ts'
import type { Build } from '../../../../harness/measurements/sides/side.ts'
import { ownAgent } from '../../../../harness/subjects/own-agent.ts'

const ODD_AGENT = fileURLToPath(new URL('../../../support/odd-agent.ts', import.meta.url))
const OPTIONS = { protocol: configFrom('default', { leaveMs: 0 }), transport: 'auto' } as const
const NEVER = new AbortController().signal

function buildOf(...args: readonly string[]): Build {
  const commit = { sha: 'a'.repeat(40), dirty: false, ref: null }
  const revision = { name: 'main', commit, checkout: commit.sha, subject: '' }
  return { revision, program: { ...ownAgent({ file: process.execPath, args }), commit } }
}

/** An agent that prints only this line and keeps running. */
function saying(line: unknown): Build {
  return buildOf(
    '-e',
    `console.log(${JSON.stringify(JSON.stringify(line))}); process.stdin.resume()`,
    '--',
  )
}

describe('the agent of a build', () => {
  test('that uses our version of the contract is accepted', async () => {
    await checkContract(buildOf(agentEntry()), OPTIONS, NEVER)
  })

  for (const [contract, which] of [
    [0, 'an older'],
    [2, 'a newer'],
  ] as const) {
    test(`that uses version ${contract} is refused with both versions, even if its lines are invalid`, async () => {
      const checking = checkContract(saying({ event: 'ready', contract, new: [] }), OPTIONS, NEVER)
      await assert.rejects(checking, (error) => {
        assert.ok(error instanceof UnmeasurableError)
        assert.match(
          error.message,
          new RegExp(`^main \\(a{8}\\) uses version ${contract} .* uses version 1$`),
        )
        assert.match(error.suggestion ?? '', new RegExp(`with ${which} swimbench`))
        return true
      })
    })
  }

  test('that crashes while it starts is left for the runs to judge', async () => {
    assert.equal(await checkContract(buildOf(ODD_AGENT, 'dies'), OPTIONS, NEVER), undefined)
  })

  test('that refuses its settings is refused with its last words', async () => {
    await assert.rejects(checkContract(buildOf(ODD_AGENT, 'refuses'), OPTIONS, NEVER), (error) => {
      assert.ok(error instanceof UnmeasurableError)
      assert.match(
        error.message,
        /agent of main .* cannot be measured: .*exit code 2: unknown setting/,
      )
      return true
    })
  })

  test('that prints nothing is not awaited after Ctrl-C', async () => {
    const interruption = new AbortController()
    const checking = checkContract(buildOf(ODD_AGENT, 'silent'), OPTIONS, interruption.signal)
    setImmediate(() => interruption.abort())
    await assert.rejects(checking, /interrupted/)
  })
})
