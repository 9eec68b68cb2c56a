/** A sweep of real clusters of two implementations. */
import assert from 'node:assert/strict'
import { readdir } from 'node:fs/promises'
import { join } from 'node:path'
import { describe, test } from 'node:test'
import { serf } from '../../harness/subjects/serf/serf.ts'
import type { SurveySummary } from '../../harness/sweep/write-sweep.ts'
import { cli } from '../support/cli.ts'
import { implementationMissing } from '../support/implementation-missing.ts'
import { temporaryFolder } from '../support/temporary-folder.ts'

const withoutSerf = await implementationMissing(serf)
const SHORT = ['--nodes', '2', '--duration', '1s', '--warmup', '100ms', '--no-bare-rtt']

describe('a sweep', () => {
  test('of Serf and the built-in agent resumes where it was interrupted', {
    skip: withoutSerf,
  }, async () => {
    await using base = await temporaryFolder()
    const sides = ['compare', 'serf', 'swimbench', '--sweep', 'preset=local,lan', '--blocks', '1']
    let isSent = false
    const first = await cli([...sides, ...SHORT, '--out', base.path], {
      onOutput({ stderr }, kill) {
        if (isSent || !stderr.includes('2 of 4')) return
        isSent = true
        kill('SIGINT')
      },
    })
    assert.equal(first.code, 130, first.stderr)
    const [id = ''] = await readdir(join(base.path, 'results'))
    assert.match(first.stderr, new RegExp(`--resume ${id}`))

    const again = await cli(['compare', '--resume', id, '--out', base.path, '--json'])
    assert.equal(again.code, 0, again.stderr)
    assert.match(again.stderr, /4 of 4/)
    assert.doesNotMatch(again.stderr, /1 of 4/)
    const { points } = JSON.parse(again.stdout) as SurveySummary
    assert.deepEqual(
      points.map(({ side, settings, runs }) => [side, settings['preset'], runs.length]),
      [
        ['serf', 'local', 1],
        ['swimbench', 'local', 1],
        ['serf', 'lan', 1],
        ['swimbench', 'lan', 1],
      ],
    )
  })
})
