/** Commits whose real members panic, exit later, hang or do not converge. run-blocks.failures.test.ts has the rules that blame a side. */
import assert from 'node:assert/strict'
import { execFileSync } from 'node:child_process'
import { copyFileSync, existsSync, globSync, readFileSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { after, describe, test } from 'node:test'
import { useOfRun } from '../../analysis/judgement/findings/use-of-run.ts'
import { compare } from '../../harness/index.ts'
import { cli } from '../support/cli.ts'
import { emptyCharts, untunedHeap, useMocks } from '../support/mocks.ts'
import { networkMissing } from '../support/network-missing.ts'
import { temporaryFolder } from '../support/temporary-folder.ts'

useMocks(emptyCharts, untunedHeap)

const PANIC = 'panic: integer divide by zero'
/** A version manager's shim would cost more CPU time than the member. */
const PYTHON = existsSync('/usr/bin/python3') ? '/usr/bin/python3' : 'python3'
/** The member ignores its timeouts. They only set the stall of the machine for which a run is discarded. */
const START = `env TIMEOUTS={probeTimeoutMs},{suspicionMs} ${PYTHON} -S member.py {address} {seeds}`
const TIMEOUTS = ['--probe-timeout', '950ms', '--suspicion', '1m']
/** A failed run is repeated, so these blocks have enough failures for a verdict. */
const BLOCKS = 2
const CLUSTER = ['--nodes', '3', '--warmup', '0', '--join-timeout', '1s', '--no-bare-rtt']
const RUNS = [...CLUSTER, '--blocks', `${BLOCKS}`, '--no-explain']

const repository = await temporaryFolder()
const cache = await temporaryFolder()
process.env['XDG_CACHE_HOME'] = cache.path
after(() => Promise.all([repository, cache].map((folder) => folder[Symbol.asyncDispose]())))
const git = (...args: string[]) =>
  execFileSync('git', ['-c', 'user.name=t', '-c', 'user.email=t@example.org', ...args], {
    cwd: repository.path,
    stdio: 'pipe',
  })
git('init')
copyFileSync(
  new URL('../fixtures/planted/failing-member.py', import.meta.url),
  join(repository.path, 'member.py'),
)
for (const failure of ['none', 'panic', 'exit', 'hang', 'no-gossip']) {
  writeFileSync(join(repository.path, 'failure'), failure)
  git('add', '--all')
  git('commit', '-m', failure)
  git('tag', failure)
}

async function gate(base: string, candidate: string, duration = '1s') {
  await using out = await temporaryFolder()
  const flags = [
    '--start',
    START,
    ...RUNS,
    ...TIMEOUTS,
    '-d',
    duration,
    '--out',
    out.path,
    '--fail-on',
    'regression',
  ]
  const result = await cli(['compare', base, candidate, ...flags], {
    cwd: repository.path,
    // Each run of a hung member waits for this long.
    environment: { SWIMBENCH_STOP_TIMEOUT: '5s' },
  })
  const read = (glob: string) =>
    globSync(join(out.path, glob)).map((path) => readFileSync(path, 'utf8'))
  const [comparison] = read('results/*/comparison.json').map((text) => JSON.parse(text))
  return {
    ...result,
    comparison,
    memberOutput: read('traces/*/block-01-candidate/events.jsonl').join(''),
  }
}

describe('a gate', { concurrency: true, skip: await networkMissing() }, () => {
  test('fails on a panic at start, prints it, and keeps the output of its first run', async () => {
    const { code, stdout, stderr, memberOutput } = await gate('none', 'panic')
    assert.equal(code, 99, stderr)
    assert.match(
      stdout.replace(/\s+/g, ' '),
      /✗ Regression: the candidate does not start: 1 of 3 members .* \(code 2\)/,
    )
    assert.ok(stdout.includes(`\n  ${PANIC}\n`))
    assert.ok(memberOutput.includes(PANIC))
  })

  test('fails on a hang', async () => {
    const { code, stderr, comparison } = await gate('none', 'hang', '4s')
    assert.equal(code, 99, stderr)
    assert.partialDeepStrictEqual(comparison.changes, [{ kind: 'failure', name: 'convergence' }])
    // A member whose peers hang first gets no more acks, and so never hangs itself.
    assert.match(comparison.failures.candidate.example.detail, /[23] of 3 members hung/)
  })

  // Each such run waits for a quarter of a minute, so one has to do.
  test('would count a run without gossip as not converged, and name the star', async () => {
    await using out = await temporaryFolder()
    const flags = [...CLUSTER, '-d', '1s']
    // The working tree is that of the last commit.
    const { stdout } = await cli(['run', START, ...flags, '--out', out.path, '--json'], {
      cwd: repository.path,
    })
    const { failure } = useOfRun(JSON.parse(stdout), 'compare')
    assert.equal(failure?.name, 'convergence')
    assert.match(failure.detail, /star around their seed/)
  })

  test('in a program sees one member exit later, and keeps the RTT metrics as primary', async () => {
    await using out = await temporaryFolder()
    const cwd = process.cwd()
    process.chdir(repository.path)
    const { verdict, changes, failures, options } = await compare({
      base: 'none',
      candidate: 'exit',
      start: START,
      probeTimeout: '950ms',
      suspicion: '1m',
      nodes: 3,
      blocks: BLOCKS,
      explain: false,
      bareRtt: false,
      warmup: 0,
      duration: '2s',
      out: out.path,
    }).finally(() => process.chdir(cwd))
    assert.deepEqual([verdict, options.primary], ['regression', ['rtt.p50', 'rtt.p99']])
    assert.partialDeepStrictEqual(changes, [{ kind: 'failure', name: 'exit', base: 0 }])
    assert.partialDeepStrictEqual(failures.candidate.example.exits, [
      { code: 2, lastLines: [PANIC] },
    ])
  })
})
