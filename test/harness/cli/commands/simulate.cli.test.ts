/** `swimbench simulate` with sweeps, advice and resume, on virtual time. */
import assert from 'node:assert/strict'
import { existsSync } from 'node:fs'
import { readdir } from 'node:fs/promises'
import { join } from 'node:path'
import { describe, test } from 'node:test'
import type { SurveySummary } from '../../../../harness/sweep/write-sweep.ts'
import { cliInProcess } from '../../../support/cli-in-process.ts'
import {
  emptyCharts,
  simulationsInThisThread,
  untunedHeap,
  useMocks,
} from '../../../support/mocks.ts'
import { temporaryFolder } from '../../../support/temporary-folder.ts'

useMocks(emptyCharts, simulationsInThisThread, untunedHeap)

describe('a sweep', () => {
  test('of simulated clusters compares the swept values, and can be reopened', async () => {
    await using base = await temporaryFolder()
    const crashes = [
      'simulate',
      '--scenario',
      'crash',
      '--nodes',
      '6',
      '--runs',
      '3',
      '--seed',
      '5',
    ]
    const limits = ['--threshold', 'falsePositives.deaths==0', '--sweep', 'suspicion=1s,4s']
    const { code, stdout, stderr } = await cliInProcess([...crashes, ...limits, '--out', base.path])
    assert.equal(code, 0, stderr)
    assert.match(stdout, /suspicion 1s has the shortest full detection time/)
    assert.match(stdout, /falsePositives\.deaths==0 +6 of 6 runs/)
    const [id = ''] = await readdir(join(base.path, 'results'))
    const again = await cliInProcess(['report', id, '--out', base.path])
    assert.equal(again.stdout, stdout)
    const listed = await cliInProcess(['report', '--out', base.path])
    assert.match(listed.stdout, new RegExp(`${id}.*6 of 6`))
  })

  test('with --advise recommends settings, even after an interruption', async () => {
    await using base = await temporaryFolder()
    const wanted = ['simulate', '--nodes', '6', '--advise', '6s', '--false-deaths', '240']
    const limits = ['--duration', '3m', '--runs', '8', '--seed', '5', '--out', base.path]
    let isSent = false
    const first = await cliInProcess([...wanted, ...limits], {
      onOutput({ stderr }, kill) {
        if (isSent || !stderr.includes('too slow')) return
        isSent = true
        kill('SIGINT')
      },
    })
    assert.equal(first.code, 130, first.stderr)
    const [id = ''] = await readdir(join(base.path, 'results'))
    const again = await cliInProcess(['simulate', '--resume', id, '--out', base.path, '--json'])
    assert.equal(again.code, 0, again.stderr)
    const { advice, points } = JSON.parse(again.stdout) as SurveySummary
    assert.equal(advice?.standing, 'good')
    assert.deepEqual(advice.settings, points.at(-1)?.settings)
    assert.deepEqual([points[0]?.runs.length, points.at(-1)?.runs.length], [4, 8])
    const { stdout } = await cliInProcess(['report', id, '--out', base.path])
    assert.deepEqual(Object.keys(advice.inOtherWords), ['swimbench', 'memberlist', 'Serf'])
    assert.ok(stdout.includes(advice.inOtherWords.swimbench[0]))
    assert.match(stdout, /swimbench simulate memberlist .*--advise 6s/)
  })

  test('of a single simulated run has the whole report of a run', async () => {
    await using base = await temporaryFolder()
    const one = ['simulate', '--scenario', 'crash', '--runs', '1', '--seed', '5']
    const { code, stderr } = await cliInProcess([...one, '--out', base.path])
    assert.equal(code, 0, stderr)
    const [id = ''] = await readdir(join(base.path, 'results'))
    const run = join(base.path, 'results', id)
    for (const file of ['report.html', 'views.csv', 'probes.csv.gz', 'charts/cluster-size.svg']) {
      assert.ok(existsSync(join(run, file)), file)
    }
    const explained = await cliInProcess(['explain', '--out', base.path])
    assert.match(explained.stdout, /was\s+down/)
  })

  for (const [args, problem] of [
    [['simulate', '--sweep', 'loss=1%', '--loss', '2%'], /--loss .*swept/],
    [['simulate', '--sweep', 'loss=200%'], /"200%" .* 5%/],
    [['simulate', '--resume', 'gone'], /no measurement gone/],
    [['simulate', '--advise', '5s', '--scenario', 'loss'], /scenario loss has no crashes/],
    [['simulate', '--advise', '1ms'], /no settings .* 4 members/],
    [['simulate', '--advise', '5s', '--relays', '5'], /--relays cannot be used with --advise/],
    [['compare', 'serf', 'memberlist', 'swimbench', '--aa'], /--aa .*two sides/],
    [['compare', '--sweep', 'loss=1%'], /nothing to measure/],
  ] as const) {
    test(`refuses ${args.join(' ')}`, async () => {
      await using base = await temporaryFolder()
      const { code, stderr } = await cliInProcess([...args, '--out', base.path])
      assert.equal(code, 2, stderr)
      assert.match(stderr, problem)
      assert.deepEqual(await readdir(base.path), [])
    })
  }
})

test('a quiet simulated run has zero false positives, not an unknown number', async () => {
  await using folder = await temporaryFolder()
  const { stdout } = await cliInProcess(['simulate', '--runs', '1', '--json'], { cwd: folder.path })
  assert.deepEqual(JSON.parse(stdout).falsePositives, { suspicions: 0, deaths: 0 })
})
