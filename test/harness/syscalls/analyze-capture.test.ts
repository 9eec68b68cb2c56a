import assert from 'node:assert/strict'
import { readFile, writeFile } from 'node:fs/promises'
import { join } from 'node:path'
import { test } from 'node:test'
import { syscallReport } from '../../../analysis/records/syscall-report.ts'
import { callTable } from '../../../analysis/syscalls/report/syscall-tables.ts'
import { UserError } from '../../../harness/machine/errors.ts'
import { analyzeCapture } from '../../../harness/syscalls/analyze-capture.ts'
import { syscallReportInputOfRun } from '../../../harness/syscalls/files/analyze-files.ts'
import { sampleRun } from '../../support/sample-run.ts'
import { temporaryFolder } from '../../support/temporary-folder.ts'

const STRACE = '12 1795395364.000000000 read(3</srv/<b>>, "a", 1) = 1 <0.000010000>\n'
const { signal } = new AbortController()

test('a capture is analysed, and its page is written to the requested path', async () => {
  await using folder = await temporaryFolder()
  const [file, page] = [join(folder.path, 'x.strace'), join(folder.path, 'pages', 'x.html')]
  await writeFile(file, STRACE)
  const folders = { resultsDir: folder.path, tracesDir: folder.path }
  const reportInput = await analyzeCapture([file], { run: undefined, page, ...folders, signal })
  assert.deepEqual(
    [reportInput.title, reportInput.about, reportInput.report.calls],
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
  const table = 'seconds syscall\n------- -------\n0.00001 read\n'
  assert.match(await refusal('c.txt', table), /strace -c .* number of calls.* without -U/)
})

test('a traced run has its system calls, and an untraced run has none', async () => {
  await using folder = await temporaryFolder()
  const { record } = sampleRun({ agents: 3, durationS: 20 })
  assert.equal(await syscallReportInputOfRun(folder.path, record), undefined)
  await writeFile(join(folder.path, 'strace.txt'), '')
  assert.equal(await syscallReportInputOfRun(folder.path, record), undefined)
  await writeFile(join(folder.path, 'strace.txt'), STRACE)
  assert.equal((await syscallReportInputOfRun(folder.path, record))?.report.calls, 1)
})

const saved = (name) => readFile(new URL(`../../fixtures/saved/${name}`, import.meta.url), 'utf8')

async function analyzed(text) {
  await using folder = await temporaryFolder()
  const path = join(folder.path, 'saved')
  await writeFile(path, text)
  const folders = { resultsDir: folder.path, tracesDir: folder.path }
  return await analyzeCapture([path], { run: undefined, page: undefined, ...folders, signal })
}

test('the table of strace -c is reported, also from old versions and from pastes', async () => {
  const table = await saved('summary.strace')
  for (const text of [
    table,
    table.replace('20      5000', '        5000'),
    table.replaceAll('.', ','),
    table.replace('60.00', ' -nan'),
    table.replace(/ +/g, ' '),
    table.replaceAll(' ', '\u00a0'),
    table.replace(/^/gm, '    '),
    `strace: Process 7 attached\nstrace: Process 7 detached\n${table}`,
  ]) {
    const reportInput = await analyzed(text)
    const { calls, errors, bySyscall } = syscallReport.parse(reportInput.report)
    assert.deepEqual([calls, errors], [5000, 1400])
    assert.deepEqual(
      bySyscall.map((row) => [row.name, row.calls, row.errors.failed, row.timing.totalS]),
      [
        ['futex', 3000, 400, 0.06],
        ['recvfrom', 1500, 1000, 0.03],
        ['sendto', 500, undefined, 0.01],
      ],
    )
    assert.deepEqual(
      reportInput.warnings.map(({ code }) => code),
      ['summary-only'],
    )
  }
})

test('several tables are added, and missing rows are reported', async () => {
  const table = await saved('summary.strace')
  const both = await analyzed(`${table}System call usage summary for 32 bit mode:\n${table}`)
  assert.deepEqual([both.report.calls, both.report.bySyscall.length], [10_000, 3])
  const { report, warnings } = await analyzed(table.replace(/.*recvfrom/, '...'))
  assert.deepEqual([report.calls, warnings.at(-1).code], [3500, 'rows-missing'])
})

test('the table of strace -C adds nothing to the calls above it', async () => {
  const { report } = await analyzed(STRACE + (await saved('summary.strace')))
  assert.deepEqual([report.calls, report.isSummary], [1, undefined])
})

test('a trace with no-break spaces or an indent is read like the clean one', async () => {
  const text = await saved('nbsp.strace')
  for (const pasted of [text, text.replace(/^/gm, '    ')]) {
    const { calls, bySyscall, threads } = (await analyzed(pasted)).report
    assert.deepEqual([calls, bySyscall[1].errors, threads[0].tid], [8, { EAGAIN: 4 }, 410])
  }
})

test('the most frequent call is among the rows of a terminal, however little time it takes', async () => {
  const call = (name, seconds) => `12 1795395364.000000 ${name}(3) = 0 <${seconds}>\n`
  const slow = [...'abcdefgh'].map((name) => call(`call_${name}`, '0.000500'))
  const { report } = await analyzed(slow.join('') + call('epoll_wait', '0.500000').repeat(3))
  const { rows, rowsShort } = callTable(report)
  assert.deepEqual([rows.length, rowsShort, rows[6][0]], [9, 7, 'epoll_wait'])
})
