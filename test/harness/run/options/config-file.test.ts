import assert from 'node:assert/strict'
import { truncate, writeFile } from 'node:fs/promises'
import { join } from 'node:path'
import { describe, test } from 'node:test'
import { runCommand } from '../../../../harness/machine/command.ts'
import { UserError } from '../../../../harness/machine/errors.ts'
import { readOptions, withDefaults } from '../../../../harness/machine/option.ts'
import { withConfigFile } from '../../../../harness/run/options/config-file.ts'
import { runOptions } from '../../../../harness/run/perform-run.ts'
import { temporaryFolder } from '../../../support/temporary-folder.ts'

async function flagsOf(content: unknown, input = {}) {
  await using folder = await temporaryFolder()
  const path = join(folder.path, 'swimbench.json')
  await writeFile(path, typeof content === 'string' ? content : JSON.stringify(content))
  const merged = await withConfigFile(runOptions, { ...input, config: path })
  return withDefaults(runOptions, readOptions(runOptions, merged))
}

async function refusal(content: unknown): Promise<UserError> {
  const error = await flagsOf(content).then(
    () => assert.fail('it was read'),
    (thrown: unknown) => thrown,
  )
  assert.ok(error instanceof UserError)
  assert.equal(error.exitCode, 2)
  return error
}

describe('a config file', () => {
  test('sets options by their flag names, and leaves the others unset', async () => {
    const options = {
      duration: '90s',
      nodes: 7,
      'probe-interval': '50ms',
      'bare-rtt': false,
      quiet: true,
    }
    const flags = await flagsOf({ options })
    assert.equal(flags.duration, 90_000)
    assert.equal(flags.nodes, 7)
    assert.equal(flags.probeInterval, 50)
    assert.equal(flags.bareRtt, false)
    assert.equal(flags.scenario, 'steady')
  })

  test('is overridden by the command line, even by a flag that has its default value', async () => {
    const content = { options: { nodes: 7, scenario: 'crash', spans: false } }
    const flags = await flagsOf(content, { nodes: 4, spans: true, scenario: undefined })
    assert.equal(flags.nodes, 4)
    assert.equal(flags.spans, true)
    assert.equal(flags.scenario, 'crash')
  })

  test('has thresholds, to which those of the command line are added', async () => {
    const content = { thresholds: ['rtt.p50<1ms', 'rtt.p99<5ms'] }
    const flags = await flagsOf(content, { threshold: 'falsePositives.deaths==0' })
    assert.deepEqual(flags.threshold, ['rtt.p50<1ms', 'rtt.p99<5ms', 'falsePositives.deaths==0'])
  })

  test('with an unknown key is refused, with the closest option', async () => {
    const unknown = await refusal({ options: { durations: '1s' } })
    assert.match(unknown.message, /swimbench\.json: there is no option "durations"$/)
    assert.equal(unknown.suggestion, 'Did you mean duration?')
    assert.match((await refusal({ options: { duration: 1 } })).message, /--duration: 1 has no unit/)
    assert.match((await refusal({ options: { spans: 'no' } })).message, /spans takes true or false/)
    assert.match((await refusal({ options: { nodes: true } })).message, /nodes takes a value/)
    assert.match((await refusal({ options: { nodes: null } })).message, /nodes takes a value/)
    assert.match((await refusal({ options: { name: 'x' } })).message, /no option "name"/)
    assert.match((await refusal({ duration: '1s' })).message, /Unrecognized key: "duration"/)
    assert.match((await refusal('{')).message, /not JSON/)
    assert.match((await refusal('null')).message, /swimbench\.json: /)
  })

  test('that does not exist is reported as missing', async () => {
    await assert.rejects(
      withConfigFile(runOptions, { config: 'gone.json' }),
      /gone\.json: there is no such file/,
    )
  })

  test('past the size limit is refused, whether it is a file or never ends', async () => {
    await using folder = await temporaryFolder()
    const sparse = join(folder.path, 'large.json')
    await writeFile(sparse, '{}')
    await truncate(sparse, 256 * 1024 ** 2 + 1)
    for (const config of [sparse, '/dev/zero']) {
      await assert.rejects(withConfigFile(runOptions, { config }), {
        exitCode: 2,
        message: /limit .*256 MiB/,
      })
    }
  })

  test('may be a pipe', async () => {
    await using folder = await temporaryFolder()
    const config = join(folder.path, 'pipe')
    await runCommand('mkfifo', [config])
    const [input] = await Promise.all([
      withConfigFile(runOptions, { config }),
      writeFile(config, '\uFEFF{"options": {"nodes": 7}}'),
    ])
    assert.equal(readOptions(runOptions, input).nodes, 7)
  })
})
