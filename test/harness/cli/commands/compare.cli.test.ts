/** `swimbench compare` on stored runs, and with real builds whose runs come from the mock executor. */
import assert from 'node:assert/strict'
import { readdir, readFile, rm, writeFile } from 'node:fs/promises'
import { basename, dirname, join } from 'node:path'
import { describe, test } from 'node:test'
import type { Comparison } from '../../../../analysis/records/comparison.ts'
import { cliInProcess } from '../../../support/cli-in-process.ts'
import { mockContext } from '../../../support/mock-executor.ts'
import { tinyNpm, useMocks } from '../../../support/mocks.ts'
import { recordedCommits } from '../../../support/recorded-commits.ts'
import { storeSide } from '../../../support/sample-comparison.ts'
import { temporaryFolder } from '../../../support/temporary-folder.ts'
import { TinyRepository, tinyRecord } from '../../../support/tiny-repository.ts'

useMocks(tinyNpm)

const TINY = ['--duration', '300ms', '--nodes', '2', '--warmup', '0', '--no-bare-rtt', '--no-spans']
const TINY_PROBES = ['--probe-interval', '10ms', '--probe-timeout', '5ms', '--no-explain']

describe('swimbench compare on stored runs', () => {
  test('compares two commits, prints the verdict first and writes a report', async () => {
    const { folder, compare } = await recordedCommits()
    await using _ = folder
    const { code, stdout, stderr } = await compare(['main~1', 'main', '--full'])
    assert.equal(code, 0, stderr)
    assert.match(
      stdout,
      /^main~1 \(\w{8}\) → main \(\w{8}\) · stored results\n✗ Regression: RTT p50 is [\d.]+ % slower \(/,
    )
    assert.match(stdout, /^base: 10 runs of commit \w{8} · candidate: 10 runs of commit \w{8} /m)
    const page = /^ {2}report +(.+report\.html)$/m.exec(stdout)?.[1] ?? ''
    assert.match(await readFile(page, 'utf8'), /<strong>Regression:<\/strong>/)
    const listed = await cliInProcess(['report', '--out', folder.path])
    const id = basename(dirname(page))
    assert.ok(listed.stdout.includes(id))
    const stored = JSON.parse(await readFile(join(dirname(page), 'comparison.json'), 'utf8'))
    const reported = await cliInProcess(['report', id, '--json', '--out', folder.path])
    assert.deepEqual(JSON.parse(reported.stdout), stored)
    assert.equal(listed.stderr, '')
  })

  test('exits as --fail-on requests, and uses the working tree as the default candidate', async () => {
    const { folder, compare } = await recordedCommits()
    await using _ = folder
    const codeOf = async (...args: string[]) => (await compare(args)).code
    assert.equal(await codeOf('main~1', '--fail-on', 'regression'), 99)
    assert.equal(await codeOf('main', 'main~1', '--fail-on', 'regression'), 0)
    const few = join(folder.path, 'results', 'before-[0-3]')
    assert.equal(await codeOf(few, 'main', '--fail-on', 'inconclusive'), 3)
    assert.equal(await codeOf('main~1', 'nobody'), 2)
    assert.equal(await codeOf('main~1', '--primary', 'rtt.p51'), 2)
    assert.equal(await codeOf(), 2)
  })

  test('writes only the requested output for programs and pull requests', async () => {
    const { folder, compare } = await recordedCommits()
    await using _ = folder
    const json = await compare(['main~1', 'main', '--json'])
    const comparison = JSON.parse(json.stdout) as Comparison
    assert.equal(comparison.verdict, 'regression')
    const markdown = await compare(['main~1', 'main', '--markdown', '-'])
    assert.match(markdown.stdout, /^## swimbench: main\\~1 /)
    const csv = join(folder.path, 'table.csv')
    await compare(['main~1', 'main', '--csv', csv])
    assert.match(await readFile(csv, 'utf8'), /^metric,unit,/)
  })

  test('names the differences when the runs of two commits were measured differently', async () => {
    const { folder, compare, young } = await recordedCommits()
    await using _ = folder
    await storeSide(folder.path, {
      name: 'after',
      commit: young,
      runs: 10,
      change: (record) => ({ ...record, config: { ...record.config, nodes: 8 } }),
    })
    const { code, stderr } = await compare(['main~1', 'main'])
    assert.equal(code, 1)
    assert.match(stderr, /agents\s+4\s+against\s+8/)
    assert.match(stderr, /--no-measure/)
  })

  test('reports two names of the same commit, whether or not it has runs', async () => {
    const { folder, compare, young } = await recordedCommits()
    await using _ = folder
    const same = `main and HEAD are both ${young.sha.slice(0, 8)}: there is nothing to compare`
    for (const how of [[], ['--measure']]) {
      const { code, stdout, stderr } = await compare(['main', 'HEAD', ...how])
      assert.deepEqual([code, stdout], [1, ''])
      assert.equal(stderr.split('\n')[0], `error: ${same}`)
    }
  })

  test('compares samples from other tools', async () => {
    const { folder, compare } = await recordedCommits()
    await using _ = folder
    const write = (name: string, values: readonly number[]) =>
      writeFile(join(folder.path, name), values.join('\n'))
    await write('before.txt', [100, 101, 99, 102, 100, 98, 101])
    await write('after.txt', [90, 91, 89, 92, 90, 88, 91])
    const { stdout, code } = await compare(['before:ms=../before.txt', 'after:ms=../after.txt'])
    assert.equal(code, 0)
    assert.match(stdout, /^✓ Improvement: value is [\d.]+ % faster \(/im)
  })
})

describe('swimbench compare --measure', () => {
  test('is reported and resumed by its id alone, even after the branch has moved', async () => {
    await using folder = await temporaryFolder()
    const repository = await TinyRepository.create(folder.path)
    repository.commit({ delayUs: 0 }, { delayUs: 3000 })
    const results = join(folder.path, 'out', 'results')
    const call = async (...args: string[]) => {
      const { code, stdout, stderr } = await cliInProcess(
        [...args, '--json', '--out', dirname(results)],
        {
          cwd: repository.path,
          executor: mockContext(tinyRecord).executor,
          environment: { XDG_CACHE_HOME: join(folder.path, 'cache') },
        },
      )
      assert.equal(code, 0, stderr)
      const { candidate, options, metrics } = JSON.parse(stdout) as Comparison
      return {
        candidate,
        margin: options.margin,
        primary: options.primary,
        runs: metrics.find(({ role }) => role === 'primary')?.base.runs,
      }
    }
    const first = await call(
      'compare',
      'main~1',
      'main',
      ...TINY,
      ...TINY_PROBES,
      '--blocks=1',
      '--margin=20%',
      '--primary=rtt.mean',
    )
    // The state after a kill in the second of two blocks.
    const [id = ''] = await readdir(results)
    const plan = join(results, id, 'blocks.json')
    await writeFile(
      plan,
      JSON.stringify({ ...JSON.parse(await readFile(plan, 'utf8')), planned: 2 }),
    )
    const manifest = join(results, id, 'experiment.json')
    await writeFile(
      manifest,
      (await readFile(manifest, 'utf8')).replace(/("blocks": "?)1/, (_, key) => `${key}2`),
    )
    await rm(join(results, id, 'comparison.json'))
    repository.commit({ delayUs: 1 })
    assert.deepEqual(await call('report', id), { ...first, runs: 1 })
    assert.deepEqual(await call('compare', '--resume', 'latest', '--no-explain'), {
      ...first,
      runs: 2,
    })
  })

  test('measures two commits interleaved, finds the difference, and reads the result later', async () => {
    await using folder = await temporaryFolder()
    const repository = await TinyRepository.create(folder.path)
    repository.commit({ delayUs: 0 }, { delayUs: 3000 })
    const out = join(folder.path, 'out')
    // Without --serial, the sides run at once if the trial run finds enough free CPU.
    const args = ['compare', 'main~1', 'main', '--serial', ...TINY, ...TINY_PROBES, '--out', out]
    const options = {
      cwd: repository.path,
      executor: mockContext(tinyRecord).executor,
      environment: { XDG_CACHE_HOME: join(folder.path, 'cache') },
    }
    const measured = await cliInProcess(
      [...args, '--blocks', '2', '--seed', '5', '--json'],
      options,
    )
    assert.equal(measured.code, 0, measured.stderr)
    assert.match(measured.stderr, /\(seed 5; /)
    const comparison = JSON.parse(measured.stdout) as Comparison
    assert.equal(comparison.options.design, 'interleaved')
    const p50 = comparison.metrics.find(({ metric }) => metric === 'rtt.p50')
    assert.equal(p50?.blocks.length, 2)
    assert.equal(Math.round((p50?.change ?? 0) / 10), 3, 'from 0.1 ms to 3.1 ms')
    assert.equal(comparison.verdict, 'inconclusive', 'two blocks prove nothing')

    const again = await cliInProcess([...args, '--no-measure', '--full'], options)
    assert.equal(again.code, 0, again.stderr)
    assert.match(again.stderr, /^Reading the measurement \S+\.$/m)
    assert.match(again.stdout, /2\s+runs\s+of\s+each\s+side,\s+interleaved/)
  })
})

test('Ctrl-C before, between or just after the builds exits with 130', async () => {
  await using folder = await temporaryFolder()
  const repository = await TinyRepository.create(folder.path)
  repository.commit({}, {})
  for (const moment of ['Building main~1 ', 'Built main~1 ', 'Built main ']) {
    let isSent = false
    const { code, stderr } = await cliInProcess(['compare', 'main~1', 'main'], {
      cwd: repository.path,
      environment: { XDG_CACHE_HOME: join(folder.path, 'cache') },
      onOutput(output, kill) {
        if (isSent || !output.stderr.includes(moment)) return
        isSent = true
        kill('SIGINT')
      },
    })
    assert.equal(code, 130, stderr)
  }
})
