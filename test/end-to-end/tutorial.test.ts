/**
 * Follows docs/start/tutorial.md. Each swimbench command gets a copy of the project as it is at that step, so that several
 * can run at the same time. `run` and the bare `compare`, which takes its command from it, share a folder.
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

const skip = (await networkMissing()) || (findProgram('python3') === undefined && 'needs python3')
const ADAPTER = 'swimbench.adapter.ts'
const AUTHOR = 'git -c user.name=T -c user.email=t@example.org '
/** `run` and `compare`, which run in the project itself. */
const FIRST_COMMANDS = 2
/** All at once, their members would starve those of other tests. */
const COMMANDS_AT_ONCE = 2
/** These flags keep the test short. */
const SHORTER: Readonly<Record<string, readonly string[]>> = {
  run: ['--duration', '5s', '--warmup', '0', '--no-bare-rtt'],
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
  const perform = (line: string, cwd: string) => {
    const words = wordsOf(withShortGate(line))
    const once = words[0] === 'check' && !words.includes('--against') ? ['--attempts', '1'] : []
    // One stalled run must not move the median.
    const blocks = words[0] === 'compare' ? ['--blocks', words.includes('--all') ? '1' : '3'] : []
    return cli([...words, ...once, ...blocks, ...(SHORTER[words[0] ?? ''] ?? [])], {
      cwd,
      environment,
    })
  }
  const calls: { line: string; cwd: string }[] = []
  const outputs = []
  for (const [, kind, text = ''] of page.matchAll(/^```(sh|diff)\n(.*?)\n```$/gms)) {
    if (kind === 'diff') applyDiff(project, text.split('\n'))
    for (const line of kind === 'sh' ? text.split('\n') : []) {
      if (line.startsWith('git ')) {
        execFileSync('sh', ['-c', line.replace('git ', AUTHOR)], { cwd: project })
        continue
      }
      if (calls.length < FIRST_COMMANDS) {
        calls.push({ line, cwd: project })
        outputs.push(await perform(line, project))
        continue
      }
      const cwd = join(base.path, `step-${calls.length}`)
      cpSync(project, cwd, { recursive: true })
      calls.push({ line, cwd })
      if (line.includes('--save')) writeFileSync(join(project, ADAPTER), draft)
    }
  }
  const later = [...calls.entries()].slice(FIRST_COMMANDS)
  await inParallel(later, COMMANDS_AT_ONCE, async ([index, { line, cwd }]) => {
    outputs[index] = await perform(line, cwd)
  })
  for (const [index, { code, stdout, stderr }] of outputs.entries()) {
    const { line } = calls[index]
    assert.equal(
      code,
      Number(/# exits with (\d+)/.exec(line)?.[1] ?? 0),
      `${line}\n${stdout}${stderr}`,
    )
  }
  assert.equal(readFileSync(join(calls[FIRST_COMMANDS].cwd, ADAPTER), 'utf8'), draft)
  const [comparison, broken, fixed] = [1, 3, 4].map((index) => JSON.parse(outputs[index].stdout))
  assert.deepEqual(
    [broken, fixed].map(({ cases }) => cases[0].reason),
    ['exited', null],
  )
  const rtt = comparison.metrics.find(({ metric }) => metric === 'rtt.p50')
  assert.ok(rtt.candidate.median < rtt.base.median, JSON.stringify(rtt))
})
