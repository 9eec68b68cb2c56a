/** A user's member program, adapters and scenario for the previous release keep their exit codes and JSON keys. */
import assert from 'node:assert/strict'
import { describe, test } from 'node:test'
import { type ProjectRow, runInProject } from '../compatibility/projects.ts'
import { missingKeys, RELEASES, type Release, readSnapshot } from '../compatibility/releases.ts'
import { networkMissing } from '../support/network-missing.ts'

const previous = RELEASES.at(-1) as Release

describe(`a project for ${previous}`, { concurrency: 3, skip: await networkMissing() }, () => {
  test('may drain at its shutdown for as long as its user allows, and no longer', async () => {
    const args = ['run', '.', '-n', '2', '-d', '1s', '--warmup', '0']
    const hangsWithin = async (timeout: string, drainMs: number): Promise<boolean> => {
      const environment = { SWIMBENCH_STOP_TIMEOUT: timeout, DRAIN_MS: `${drainMs}` }
      const { stdout } = await runInProject('5a17844', args, { environment })
      return JSON.parse(stdout).warnings.some(({ code }) => code === 'hung-on-stop')
    }
    const hangs = await Promise.all([hangsWithin('1m', 13_000), hangsWithin('1s', 600_000)])
    assert.deepEqual(hangs, [false, true])
  })

  for (const { args, exit, keys } of readSnapshot<ProjectRow[]>(previous, 'project')) {
    test(args.join(' '), async () => {
      const current = await runInProject(previous, args)
      assert.equal(current.code, exit, current.stderr)
      assert.deepEqual(missingKeys(JSON.parse(current.stdout), keys), [])
    })
  }
})
