/** From an unmodified project to a measurement in two commands: `doctor COMMAND --save`, and `run`. */
import assert from 'node:assert/strict'
import { readFileSync } from 'node:fs'
import { join } from 'node:path'
import { describe, test } from 'node:test'
import { fileURLToPath } from 'node:url'
import { findProgram } from '../../harness/machine/command.ts'
import { ADAPTER, adaptedProject } from '../support/adapted-project.ts'
import { cli } from '../support/cli.ts'
import { networkMissing } from '../support/network-missing.ts'

const missingTool = ['python3', 'make'].find((name) => findProgram(name) === undefined)
const skip = (await networkMissing()) || (missingTool !== undefined && `needs ${missingTool}`)
const MEMBER = fileURLToPath(new URL('../fixtures/adapters/quiet-member.py', import.meta.url))
const PLAIN = fileURLToPath(new URL('../fixtures/adapters/plain-member.py', import.meta.url))
const FRAGILE = fileURLToPath(new URL('../fixtures/adapters/fragile-member.py', import.meta.url))
const NO_LEVEL = { PYTHONUNBUFFERED: '', LOG_LEVEL: '' }

async function saved(project, command, environment = {}) {
  const options = { cwd: project.path, environment: { ...NO_LEVEL, ...environment } }
  const { code, stdout, stderr } = await cli(['doctor', command, '--save', '--json'], options)
  assert.equal(code, 0, stdout + stderr)
  const statuses = JSON.parse(stdout).findings.map(({ name, status }) => `${name} ${status}`)
  return { statuses, adapter: readFileSync(join(project.path, ADAPTER), 'utf8') }
}

describe('doctor --save', { concurrency: true, skip }, () => {
  test('builds a silent program without gossip, which then forms a full cluster and shows its RTT', async () => {
    await using project = await adaptedProject()
    project.write('Makefile', `help:\n\t@echo make member\nmember:\n\tcp '${MEMBER}' member\n`)
    const { statuses, adapter } = await saved(project, './member LOG_LEVEL=info {address} {seeds}')
    // It goes on sending to a peer that is "down", so that may as well be its word for a suspect.
    assert.deepEqual(statuses, ['log level ok', 'peers ok', 'RTT ok', 'dead warn', 'adapter ok'])
    assert.match(adapter, /build: 'make member'/)
    const run = ['run', '--duration', '3s', '--no-bare-rtt', '--json']
    const { stdout, stderr } = await cli(run, { cwd: project.path, environment: NO_LEVEL })
    const { convergenceS, rtt, measuredUnder } = JSON.parse(stdout)
    assert.notEqual(convergenceS, null, stderr)
    assert.equal(measuredUnder.rttSource, 'log')
    assert.ok(rtt.count > 0)
  })

  test('finds the forms of the command for a program that takes at most one seed', async () => {
    await using project = await adaptedProject()
    const command = `${MEMBER} LOG_LEVEL=info {address} {seeds}`
    const { statuses, adapter } = await saved(project, command, {
      ONE_SEED: '1',
      LOG_LEVEL: 'info',
    })
    assert.deepEqual(statuses.slice(0, 2), ['log level ok', 'peers warn'])
    assert.match(
      adapter,
      /member\.seeds\.slice\(0, 1\),\n {2}\],\n {2}environment: \(\) => \(\{ LOG_LEVEL: 'info' \}\)/,
    )
  })

  test("saves an adapter without deaths, and fails, if a survivor exits at its peer's crash", async () => {
    await using project = await adaptedProject()
    const command = `python3 -u ${FRAGILE} {host} {port} {seedHost} {seedPort}`
    const { code, stdout } = await cli(['doctor', command, '--save', '--json'], {
      cwd: project.path,
    })
    const statuses = JSON.parse(stdout).findings.map(({ name, status }) => `${name} ${status}`)
    assert.deepEqual([code, statuses], [1, ['dead missing', 'adapter ok']])
    assert.doesNotMatch(readFileSync(join(project.path, ADAPTER), 'utf8'), /^ *dead:/m)
  })

  test('makes the first member its own seed if it exits without one', async () => {
    await using project = await adaptedProject()
    project.write('start.sh', `test $# = 2 && exec '${PLAIN}' "$@"`)
    const { statuses, adapter } = await saved(project, 'sh start.sh {address} {seeds}')
    assert.equal(statuses[0], 'seed ok')
    const { command } = (await import(`data:text/javascript,${encodeURIComponent(adapter)}`))
      .default
    const argumentsFor = (seeds) => command({ address: 'a:1', seeds }).slice(2)
    assert.deepEqual(
      [argumentsFor([]), argumentsFor(['b:1'])],
      [
        ['a:1', 'a:1'],
        ['a:1', 'b:1'],
      ],
    )
  })
})
