import assert from 'node:assert/strict'
import { spawnSync } from 'node:child_process'
import { test } from 'node:test'
import { findProgram } from '../../../../harness/machine/command.ts'
import { admittingTracers } from '../../../../harness/machine/rights/admit-tracers.ts'
import { fakeMachine } from '../../../support/fake-machine.ts'
import { toolMissing } from '../../../support/tool-missing.ts'

const skip = (await toolMissing('strace')) || (!findProgram('perl') && 'perl is not installed')
const command = { file: 'printf', args: ['%s|', '-e', 'a b; $c', ''] }
const at = (scope, capabilities = '0') =>
  fakeMachine({
    files: {
      '/proc/sys/kernel/yama/ptrace_scope': scope,
      '/proc/self/status': `CapEff:\t${capabilities}`,
    },
  })

test('at level 1 a member names this process and no other, and gets its own words', {
  skip,
}, () => {
  const { file, args } = admittingTracers(command, at('1'))
  const { stdout, stderr } = spawnSync(
    findProgram('strace'),
    ['-e', 'trace=prctl', file, ...args],
    {
      encoding: 'utf8',
    },
  )
  assert.equal(stdout, '-e|a b; $c||')
  assert.deepEqual(stderr.match(/(?<=PR_SET_PTRACER, )\w+/g), [String(process.pid)])
})

test('the command is unchanged where naming a tracer changes nothing, and if its program is missing', () => {
  for (const machine of [at('0'), at('2'), at('1', '80000')])
    assert.equal(admittingTracers(command, machine), command)
  const missing = { file: './no-such-member', args: [] }
  assert.equal(admittingTracers(missing, at('1')), missing)
})
