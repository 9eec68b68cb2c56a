/**
 * Follows docs/start/tutorial.md. Each swimbench command gets a copy of the project as it is at that step, so that several
 * can run at the same time.
 */
import assert from 'node:assert/strict'
import { execFileSync } from 'node:child_process'
import { cpSync, readFileSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { test } from 'node:test'
import { inParallel } from '../../harness/cluster/processes/in-parallel.ts'
import { findProgram } from '../../harness/machine/command.ts'
import { cli } from '../support/cli.ts'
import { wordsOf } from '../support/example-commands.ts'
import { networkMissing } from '../support/network-missing.ts'
import { temporaryFolder } from '../support/temporary-folder.ts'
import { toolMissing } from '../support/tool-missing.ts'

const skip =
  (await networkMissing()) ||
  (await toolMissing('strace')) ||
  (findProgram('python3') === undefined && 'needs python3')
const ADAPTER = 'swimbench.adapter.ts'
const AUTHOR = 'git -c user.name=T -c user.email=t@example.org '
/** All at once, their members would starve those of other tests. */
const COMMANDS_AT_ONCE = 2
/** These flags keep the test short. */
const SHORTER: Readonly<Record<string, readonly string[]>> = {
  run: ['--warmup', '0', '--no-bare-rtt'],
  check: ['--case', 'interface-down', '--json'],
  compare: [
    '--duration',
    '4s',
    '--warmup',
    '0',
    '--nodes',
    '3',
    '--no-bare-rtt',
    '--no-explain',
    '--json',
  ],
  'trace-syscalls': ['--duration', '2s', '--no-control'],
}

/** The gate gets one case, and the wider margins that such short runs need beside other tests. */
function withShortGate(line: string): string {
  return line.replace(' --case all --case random', '').replace('any-regression', 'regression')
}

function applyDiff(folder: string, [head = '', ...lines]: string[]): void {
  const path = join(folder, head.replace('--- ', ''))
  const without = (mark: string): string =>
    lines.flatMap((line) => (line.startsWith(mark) ? [] : line.slice(1))).join('\n')
  const text = readFileSync(path, 'utf8')
  assert.ok(text.includes(without('+')), `${path} lacks ${without('+')}`)
  writeFileSync(path, text.replace(without('+'), without('-')))
}

test('the tutorial shortens the round trip, finds its bug, and ends with a job that passes', {
  skip,
}, async () => {
  await using base = await temporaryFolder()
  const project = join(base.path, 'project')
  // Dozens of Python members under Valgrind would bring the test near its time limit. cost.test.ts covers counting.
  writeFileSync(join(base.path, 'valgrind'), '#!/bin/sh\nexit 1', { mode: 0o755 })
  const environment = {
    PATH: `${base.path}:${process.env['PATH']}`,
    XDG_CACHE_HOME: join(base.path, 'cache'),
    PYTHONUNBUFFERED: '',
    LOG_LEVEL: '',
  }
  const page = readFileSync('docs/start/tutorial.md', 'utf8')
  const draft = /^ {2}export default.*?^ {2}}\n/ms.exec(page)?.[0].replaceAll(/^ {2}/gm, '') ?? ''
  cpSync('docs/tutorial', project, { recursive: true })
  const calls: { line: string; cwd: string }[] = []
  for (const [, kind, text = ''] of page.matchAll(/^```(sh|diff)\n(.*?)\n```$/gms)) {
    if (kind === 'diff') applyDiff(project, text.split('\n'))
    for (const line of kind === 'sh' ? text.split('\n') : []) {
      if (line.startsWith('git ')) {
        execFileSync('sh', ['-c', line.replace('git ', AUTHOR)], { cwd: project })
        continue
      }
      const cwd = join(base.path, `step-${calls.length}`)
      cpSync(project, cwd, { recursive: true })
      calls.push({ line, cwd })
      if (line.includes('--save')) writeFileSync(join(project, ADAPTER), draft)
    }
  }
  const outputs = []
  await inParallel([...calls.entries()], COMMANDS_AT_ONCE, async ([index, { line, cwd }]) => {
    const words = wordsOf(withShortGate(line))
    const once = words[0] === 'check' && !words.includes('--against') ? ['--attempts', '1'] : []
    // One stalled run must not move the median.
    const blocks = words[0] === 'compare' ? ['--blocks', words.includes('--all') ? '1' : '3'] : []
    const shorter = [...once, ...blocks, ...(SHORTER[words[0] ?? ''] ?? [])]
    outputs[index] = await cli([...words, ...shorter], { cwd, environment })
  })
  for (const [index, { code, stdout, stderr }] of outputs.entries()) {
    const { line } = calls[index]
    assert.equal(
      code,
      Number(/# exits with (\d+)/.exec(line)?.[1] ?? 0),
      `${line}\n${stdout}${stderr}`,
    )
  }
  assert.equal(readFileSync(join(calls[0].cwd, ADAPTER), 'utf8'), draft)
  const [comparison, broken, fixed] = outputs.slice(3).map(({ stdout }) => JSON.parse(stdout))
  assert.deepEqual(
    [broken, fixed].map(({ cases }) => cases[0].reason),
    ['exited', null],
  )
  const rtt = comparison.metrics.find(({ metric }) => metric === 'rtt.p50')
  assert.ok(rtt.candidate.median < rtt.base.median, JSON.stringify(rtt))
})
