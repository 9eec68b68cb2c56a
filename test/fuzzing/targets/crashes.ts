/** The readers of crash reports, as they see a member's output. */
import assert from 'node:assert/strict'
import { crashSignature } from '../../../analysis/judgement/signatures/signature.ts'
import { crashReport } from '../../../analysis/records/member-crash.ts'
import { CrashWatch } from '../../../harness/cluster/members/crash-watch.ts'
import { LogBudget } from '../../../harness/cluster/members/log-budget.ts'
import { ErrorLog } from '../../../harness/run/record/error-log.ts'
import { crashCases, RUNTIMES } from '../../support/crash-fixtures.ts'
import { fileText, target } from '../target.ts'

const STATUS = { code: 1, signal: null }

export const crashReports = target({
  samples: RUNTIMES.flatMap(crashCases)
    .filter(({ name }) => !name.endsWith(' b'))
    .filter(({ output }) => output !== '')
    .map(({ output }) => output.slice(0, 1500)),
  read(input) {
    const watch = new CrashWatch('member')
    for (const line of input.toString().split('\n')) watch.take(line, 'stderr', 0)
    watch.end(STATUS)
    const { report, lastLines } = watch.lastWords(STATUS, '')
    return [...watch.survived, ...(report ? [{ report, lines: lastLines }] : [])]
  },
  holds(crashes) {
    for (const { report, lines } of crashes) {
      crashReport.parse(report)
      assert.notEqual(crashSignature(report), '')
      assert.ok(lines.length <= 12, 'a quote is short')
    }
  },
})

export const memberErrors = target({
  samples: fileText('test/fixtures/member-logs.txt')
    .split(/^>>> .*\n/m)
    .slice(1),
  read(input) {
    const log = new ErrorLog()
    const lines = input.toString().split('\n')
    const budget = new LogBudget()
    for (const line of lines) if (budget.admit(line, 0)) log.take(['m'], line, 'stderr')
    return { errors: log.recorded(), cut: log.cut, lines: lines.length }
  },
  holds({ errors, cut, lines }) {
    assert.ok(errors.reduce((sum, { count }) => sum + count, cut) <= lines, 'no line counts twice')
    assert.equal(new Set(errors.map(({ signature }) => signature)).size, errors.length)
  },
})
