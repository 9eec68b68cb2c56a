import assert from 'node:assert/strict'
import { describe, test } from 'node:test'
import { doctorCheck } from '../../../../harness/machine/doctor/doctor-check.ts'
import { canRun, examine } from '../../../../harness/machine/doctor/examine.ts'
import { fakeMachine } from '../../../support/fake-machine.ts'

describe('an examination', () => {
  test('of this machine finds the Node that runs it', async () => {
    const results = await examine()
    assert.equal(results.find(({ name }) => name === 'Node')?.detail, process.version)
    assert.equal(canRun(results), true)
    for (const { status, advice, name } of results) {
      assert.ok(status === 'ok' || advice !== null, `${name} says what to do`)
    }
  })

  test('has one check of each name', async () => {
    const names = (await examine(fakeMachine())).map(({ name }) => name)
    assert.equal(new Set(names).size, names.length)
    assert.ok(names.length >= 15)
  })
})

test('only a missing required item prevents a run', () => {
  const missing = doctorCheck('strace', 'missing', 'not installed')
  assert.equal(canRun([missing]), true)
  assert.equal(canRun([missing, { ...missing, required: true }]), false)
})

test('outside Linux, no Linux tool or setting is recommended', async () => {
  for (const platform of ['darwin', 'win32'] as const) {
    const results = await examine(fakeMachine({ platform }))
    assert.equal(canRun(results), true)
    assert.equal(results.find(({ name }) => name === 'platform')?.status, 'warn')
    for (const { advice } of results) assert.doesNotMatch(advice ?? '', /apt-get|sysctl|sudo/)
  }
})

test("install commands use the distribution's package manager and names", async () => {
  for (const [release, command] of [
    ['ID="rocky"\nID_LIKE="rhel centos fedora"', 'sudo dnf install perf'],
    ['ID=alpine', 'sudo apk add perf'],
    ['ID=ubuntu\nID_LIKE=debian', 'sudo apt-get install linux-tools-6.8.0-51-generic'],
  ] as const) {
    const results = await examine(
      fakeMachine({
        files: { '/etc/os-release': release, '/proc/sys/kernel/osrelease': '6.8.0-51-generic' },
      }),
    )
    assert.equal(results.find(({ name }) => name === 'perf')?.advice, command)
  }
})
