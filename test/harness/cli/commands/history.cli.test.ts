/** `swimbench history` in a repository with stored runs of its commits. */
import assert from 'node:assert/strict'
import { writeFile } from 'node:fs/promises'
import { join } from 'node:path'
import { after, before, describe, test } from 'node:test'
import type { History } from '../../../../analysis/history/history.ts'
import { cliInProcess } from '../../../support/cli-in-process.ts'
import { SLOWER_FROM, storeFortyCommits } from '../../../support/forty-commits.ts'
import { temporaryFolder } from '../../../support/temporary-folder.ts'

describe('swimbench history', () => {
  let folder: Awaited<ReturnType<typeof temporaryFolder>>
  let shas: readonly string[]

  before(async () => {
    folder = await temporaryFolder()
    shas = await storeFortyCommits(folder.path)
  })
  after(() => folder[Symbol.asyncDispose]())

  const history = (...args: string[]) => cliInProcess(['history', ...args], { cwd: folder.path })
  const json = async (...args: string[]) => {
    const { code, stdout, stderr } = await history(...args, '--json')
    assert.equal(code, 0, stderr)
    return JSON.parse(stdout) as History
  }

  test('names the commit that made it slower', async () => {
    const { code, stdout, stderr } = await history('--full')
    assert.equal(code, 0, stderr)
    const named = `· rtt\\.p50 at ${shas[SLOWER_FROM]?.slice(0, 8)}`
    assert.match(stdout, new RegExp(`${named} \\+1[1-3]\\.\\d % .*, worse:`))
    assert.match(stdout, /^ {4}change 27$/m)
    assert.match(stdout, /^ {4}Or the commit before it, after [0-9a-f]{8}\.$/m)
    assert.match(
      stdout,
      /To investigate: swimbench bisect [0-9a-f]{8} [0-9a-f]{8} --metric rtt\.p50$/m,
    )
    assert.match(stdout, /1 run of 1 commit: agents 7 instead of 3/)
    assert.match(stderr, /1 run excluded/)
    assert.match(stderr, /cut-off: no record/)
  })

  test('gives the same result as JSON', async () => {
    const { order, points, series } = await json('--metric', 'rtt.p50')
    assert.equal(order, 'commits')
    const [step, ...more] = series[0]?.steps ?? []
    assert.deepEqual(more, [])
    assert.equal(points[step?.to ?? -1]?.sha, shas[SLOWER_FROM])
    const [low, high] = step?.interval ?? [0, 0]
    assert.ok(low < 0.12 && 0.12 < high, `${low} … ${high}`)
  })

  test('begins at a number, a date or a commit', async () => {
    const first = async (since: string) => (await json('--since', since)).points[0]?.subject
    assert.equal(await first('3'), 'change 37')
    assert.equal(await first('HEAD~3'), 'change 37')
    const from = new Date((1_790_000_000 + 36 * 86_400) * 1000).toISOString()
    assert.equal(await first(from), 'change 37')
  })

  test('shows another kind of run when asked for one', async () => {
    const { circumstances, points } = await json('--like', 'run-003-2')
    assert.equal(circumstances['nodes'], 7)
    assert.equal(points.length, 1)
  })

  test('reads plain samples', async () => {
    const lines = Array.from(
      { length: 40 },
      (_, index) => (index < 25 ? 1.2 : 1.5) + (index % 3) / 50,
    )
    await writeFile(join(folder.path, 'other.txt'), `# nightly\n${lines.join('\r\n')}\nbroken\n`)
    const { code, stdout, stderr } = await history('nightly:ms=other.txt', '--full')
    assert.equal(code, 0, stderr)
    assert.match(stdout, /^nightly: 40 numbers, each treated as the result of one run$/m)
    assert.match(stdout, /· nightly at #26 \+2\d\.\d % .*, worse: 1\.22 ms → 1\.52 ms/)
    assert.match(stderr, /other\.txt: line 42 is not a number: broken/)
  })

  for (const [args, code, message] of [
    [['--metric', 'rtt.p5'], 2, /unknown metric rtt\.p5\n.*Did you mean rtt\.p50\?/],
    [['--since', 'nothing'], 2, /neither a number, nor a date, nor a commit/],
    [['--since', '2100-01-01'], 1, /no runs match --since/],
    [['--scenario', 'crash'], 1, /there are no complete runs of scenario crash/],
    [['--out', 'elsewhere'], 1, /there are no complete runs in elsewhere/],
    [['other'], 2, /there is no file other/],
    [['x=gone.txt'], 2, /there is no file gone\.txt/],
  ] as const) {
    test(`refuses ${args.join(' ')}`, async () => {
      const result = await history(...args)
      assert.equal(result.code, code)
      assert.match(result.stderr, message)
      assert.equal(result.stdout, '')
    })
  }
})
