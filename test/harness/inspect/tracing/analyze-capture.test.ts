import assert from 'node:assert/strict'
import { readFile, writeFile } from 'node:fs/promises'
import { join } from 'node:path'
import { test } from 'node:test'
import { analyzeCapture } from '../../../../harness/inspect/tracing/analyze-capture.ts'
import { UserError } from '../../../../harness/machine/errors.ts'
import { findingsOfRun } from '../../../../harness/records/syscalls/analyze-files.ts'
import { sampleRun } from '../../../support/sample-run.ts'
import { temporaryFolder } from '../../../support/temporary-folder.ts'

const STRACE = '12 1795395364.000000000 read(3</srv/<b>>, "a", 1) = 1 <0.000010000>\n'
const { signal } = new AbortController()

test('a capture is analysed, and its page is written to the requested path', async () => {
  await using folder = await temporaryFolder()
  const [file, page] = [join(folder.path, 'x.strace'), join(folder.path, 'pages', 'x.html')]
  await writeFile(file, STRACE)
  const folders = { resultsDir: folder.path, tracesDir: folder.path }
  const findings = await analyzeCapture([file], { run: undefined, page, ...folders, signal })
  assert.deepEqual(
    [findings.title, findings.about, findings.report.calls],
    ['System calls in x.strace', 'strace, 1 line', 1],
  )
  const text = await readFile(page, 'utf8')
  assert.ok(text.includes('System calls in x.strace'))
  assert.ok(!text.includes('/srv/<b>'))
})

test('a file that is not a capture is refused, with advice on how to record one', async () => {
  await using folder = await temporaryFolder()
  const folders = { resultsDir: folder.path, tracesDir: folder.path }
  const refusal = async (name: string, text: string) => {
    const path = join(folder.path, name)
    await writeFile(path, text)
    const request = { run: undefined, page: undefined, ...folders, signal }
    const error = await analyzeCapture([path], request).catch((thrown: unknown) => thrown)
    assert.ok(error instanceof UserError)
    assert.equal(error.exitCode, 2)
    return `${error.message}. ${error.suggestion}`
  }
  const prose = await refusal('README.md', '# swimbench\n\nBenchmarks SWIM clusters.\n')
  assert.match(prose, /^README\.md: no system calls found in 3 lines\. .*strace -f/)
  const table = [
    '% time     seconds  usecs/call     calls    errors syscall',
    '------ ----------- ----------- --------- --------- ----------------',
    '100.00    0.000010          10         1           read',
  ]
  assert.match(await refusal('c.txt', table.join('\n')), /strace -c .* without -c: strace/)
})

test('a traced run has its system calls, and an untraced run has none', async () => {
  await using folder = await temporaryFolder()
  const { record } = sampleRun({ agents: 3, durationS: 20 })
  assert.equal(await findingsOfRun(folder.path, record), undefined)
  await writeFile(join(folder.path, 'strace.txt'), '')
  assert.equal(await findingsOfRun(folder.path, record), undefined)
  await writeFile(join(folder.path, 'strace.txt'), STRACE)
  assert.equal((await findingsOfRun(folder.path, record))?.report.calls, 1)
})
