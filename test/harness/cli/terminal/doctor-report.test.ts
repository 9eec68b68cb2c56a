import assert from 'node:assert/strict'
import { describe, test } from 'node:test'
import { doctorReport } from '../../../../harness/cli/terminal/doctor-report.ts'
import { plain } from '../../../../harness/cli/terminal/paint.ts'
import { doctorCheck } from '../../../../harness/machine/doctor/doctor-check.ts'

describe("the doctor's report", () => {
  const checks = [
    doctorCheck('cores', 'ok', '2'),
    doctorCheck(
      'perf',
      'warn',
      '6.1, software events only',
      'Only the host of this machine can change that.',
    ),
    doctorCheck('strace', 'missing', 'not installed', 'sudo apt-get install strace'),
  ]

  test('has a line for each check, and what to do below it', () => {
    assert.equal(
      doctorReport(checks, { columns: 80, paint: plain }),
      `ok       cores   2
warn     perf    6.1, software events only
         → Only the host of this machine can change that.
missing  strace  not installed
         → sudo apt-get install strace`,
    )
  })

  test('breaks its lines in a narrow terminal', () => {
    assert.equal(
      doctorReport(checks.slice(1, 2), { columns: 34, paint: plain }),
      `warn     perf  6.1, software
               events only
         → Only the host of this
           machine can change
           that.`,
    )
  })
})
