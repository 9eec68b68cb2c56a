import assert from 'node:assert/strict'
import { describe, test } from 'node:test'
import type { DoctorCheck } from '../../../../harness/machine/doctor/doctor-check.ts'
import { installCommand, TOOL_CHECKS } from '../../../../harness/machine/doctor/tools.ts'
import { type FakeMachine, fakeMachine } from '../../../support/fake-machine.ts'

async function results(machine: FakeMachine): Promise<Record<string, DoctorCheck>> {
  const all = await Promise.all(TOOL_CHECKS.map((check) => check(fakeMachine(machine))))
  return Object.fromEntries(all.map((one) => [one.name, one]))
}

const COUNTING = 'perf stat -e cycles -- true'

describe('the tool checks', () => {
  test('name the command that installs a missing tool', async () => {
    const found = await results({})
    assert.deepEqual(
      Object.values(found).map(({ name, status, advice }) => [name, status, advice]),
      [
        ['strace', 'missing', 'sudo apt-get install strace'],
        ['perf', 'missing', 'sudo apt-get install linux-perf'],
        ['bpftrace', 'missing', 'sudo apt-get install bpftrace'],
        ['valgrind', 'missing', 'sudo apt-get install valgrind'],
        ['Chromium', 'missing', 'sudo apt-get install chromium'],
        ['tcpdump', 'missing', 'sudo apt-get install tcpdump'],
        ['clinic', 'missing', 'npm install --global --prefix ~/.local clinic@13'],
      ],
    )
    assert.ok(Object.values(found).every(({ required }) => !required))
  })

  test('omit sudo for root', () => {
    assert.equal(installCommand(fakeMachine({ isRoot: true }), 'strace'), 'apt-get install strace')
  })

  test('report versions', async () => {
    const { strace, Chromium } = await results({
      programs: {
        'strace --version': { text: 'strace -- version 6.1\nCopyright' },
        'google-chrome --version': { text: 'Google Chrome 131.0.6778.85' },
      },
    })
    assert.deepEqual([strace?.detail, Chromium?.detail], ['6.1', '131.0.6778.85'])
  })

  test('detect whether perf has hardware counters', async () => {
    const version = { 'perf --version': { text: 'perf version 6.1.187' } }
    const counting = await results({
      programs: { ...version, [COUNTING]: { text: '1,234 cycles' } },
    })
    assert.deepEqual(
      [counting['perf']?.status, counting['perf']?.detail],
      ['ok', '6.1.187, hardware counters'],
    )
    const without = await results({
      programs: { ...version, [COUNTING]: { text: '<not supported>      cycles' } },
    })
    assert.deepEqual(
      [without['perf']?.status, without['perf']?.detail],
      ['warn', '6.1.187, software events only'],
    )
    const forbidden = await results({
      programs: { ...version, [COUNTING]: { code: 255, text: 'No permission' } },
    })
    assert.equal(forbidden['perf']?.detail, '6.1.187, not permitted to count events')
  })

  test('find clinic, which is an npm package', async () => {
    const { clinic } = await results({ packages: { clinic: '13.0.0' } })
    assert.deepEqual([clinic?.status, clinic?.detail], ['ok', '13.0.0'])
  })

  test('report that bpftrace needs root', async () => {
    const programs = { 'bpftrace --version': { text: 'bpftrace v0.17.0' } }
    assert.equal((await results({ programs }))['bpftrace']?.status, 'warn')
    assert.equal((await results({ programs, isRoot: true }))['bpftrace']?.status, 'ok')
  })
})
