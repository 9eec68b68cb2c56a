import assert from 'node:assert/strict'
import { test } from 'node:test'
import { withRootIfNeeded } from '../../../../harness/machine/sudo/root-if-needed.ts'
import { launchAs } from '../../../../harness/machine/sudo/runs-as.ts'
import { SUDO_VARIABLE } from '../../../../harness/machine/sudo/sudo-user.ts'

const USER = {
  name: 'ada',
  uid: process.getuid?.(),
  capabilities: [21],
  setpriv: 'setpriv',
  rootVariables: {},
}

/** Whether each attempt of a build that always fails was made as root. */
async function attemptsFor(output) {
  const attempts = []
  const { failure } = await withRootIfNeeded('build', async () => {
    await Promise.resolve()
    attempts.push(launchAs('build', USER, ['make']).isRoot)
    assert.equal(launchAs('member', USER, ['member']).isRoot, false)
    return { failure: attempts.length === 1 ? output : 'the failure as root' }
  })
  assert.equal(failure, output)
  return attempts
}

test('root is tried only under sudo, not for an error in the source, and is not kept if it does not help', async (t) => {
  assert.deepEqual(await attemptsFor(''), [false])
  process.env[SUDO_VARIABLE] = JSON.stringify(USER)
  t.after(() => delete process.env[SUDO_VARIABLE])
  for (const output of ['', 'main.c:1:10: fatal error: key.h: Permission denied'])
    assert.deepEqual(await attemptsFor(output), [false, true], output)
  for (const output of [
    "main.c:3:5: error: 'x' undeclared",
    './main.go:7:2: undefined: x',
    'error[E0425]: cannot find value `x`\n --> src/main.rs:2:5',
    '[ERROR] src/Main.java:[4,9] cannot find symbol',
  ])
    assert.deepEqual(await attemptsFor(output), [false], output)
})
