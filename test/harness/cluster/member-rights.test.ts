/** Which exits under sudo have the members start again as root, and which get the command that asks for root. */
import assert from 'node:assert/strict'
import { test } from 'node:test'
import { RightsWatch } from '../../../harness/cluster/member-rights.ts'
import { needsRoot } from '../../../harness/machine/sudo/runs-as.ts'
import { repeatIfMisjudged } from '../../../harness/subjects/observed-command.ts'

test('an exit from a formed cluster leads to root only for a refusal, and only outside an experiment', async (t) => {
  const written = t.mock.method(process.stderr, 'write', () => true)
  const outcomeOf = async (lastLine, mayUseRoot) => {
    let attempts = 0
    const attempt = async (misjudged) => {
      attempts++
      const watch = new RightsWatch(misjudged)
      watch.formed({ isBroken: false })
      watch.ended({ unexpectedExit: { lastLines: [lastLine] } })
      misjudged.throwIfAborted()
    }
    const listenersBefore = process.listeners('exit')
    await repeatIfMisjudged({}, attempt, undefined, { mayUseRoot })
    written.mock.resetCalls()
    for (const listener of process.listeners('exit')) {
      if (listenersBefore.includes(listener)) continue
      process.off('exit', listener)
      listener(0)
    }
    const lastWords = written.mock.calls.map((call) => call.arguments[0]).join('')
    const isAdvised = /^sudo env .* SWIMBENCH_AS_ROOT=1$/m.test(lastWords)
    return { attempts, isRoot: needsRoot('member'), isAdvised }
  }
  const advised = { attempts: 1, isRoot: false, isAdvised: true }
  assert.deepEqual(await outcomeOf('ERROR:root:the member list is empty', true), advised)
  assert.deepEqual(await outcomeOf('open: Permission denied', false), advised)
  assert.deepEqual(await outcomeOf('open: Permission denied', true), {
    attempts: 2,
    isRoot: true,
    isAdvised: false,
  })
})
