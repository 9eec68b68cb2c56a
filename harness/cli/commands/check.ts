/** `swimbench check`: the conformance suite. */
import { CASE_NAMES } from '../../../analysis/conformance/guarantees.ts'
import type { CaseResult, CheckResult } from '../../../analysis/conformance/result.ts'
import { checkExitCode } from '../command-line/exit-codes.ts'
import { ReportCommand } from '../command-line/report-command.ts'
import { checkArgs, checkFlags } from '../flags/check-flags.ts'

type CaseList = { readonly cases: readonly Pick<CaseResult, 'name' | 'summary'>[] }

export default class Check extends ReportCommand {
  static override summary = 'Test a membership implementation for correctness.'
  static override description =
    'Runs each case on a small cluster in a virtual network, and judges what the members report to their applications. A case is passed, failed, not-guaranteed or inconclusive. The exit code is 99 if a case failed, otherwise 3 if one was inconclusive, otherwise 0. Ctrl-C keeps the finished cases. Adapters declare their guarantees; a quoted command gets 80s for detection, 75s for repair and 60s of retention, and is exempt from udp-blocked and long-partition.'
  static override usage = 'check [WHAT] [FLAGS]'
  static override args = checkArgs
  static override examples = [
    '<%= config.bin %> check memberlist',
    {
      description: 'One case for your own program, with a report for CI',
      command:
        "<%= config.bin %> check './mine --bind {address} --join {seeds}' --case crash --junit check.xml",
    },
    {
      description: 'State what your program guarantees',
      command:
        "<%= config.bin %> check './mine --bind {address} --join {seeds}' --detection-time 5s --not-guaranteed cut-link",
    },
  ]
  static override flags = checkFlags

  override async run(): Promise<CheckResult | CaseList> {
    const { flags } = await this.parse(Check)
    if (flags.list) return await this.#list()
    const { TerminalFrontend } = await import('../command-line/terminal-frontend.ts')
    const { checkJob } = await import('../jobs/check-job.ts')
    const { checkDocument } = await import('../../../analysis/reports/check/check-document.ts')
    await using terminal = new TerminalFrontend((text) => this.logToStderr(text))
    const { result, page } = await checkJob(this.argv, terminal).finally(() =>
      terminal.closeDisplay(),
    )
    const junit =
      flags.junit === undefined ? [] : [{ label: 'JUnit', path: flags.junit, isInSummary: true }]
    await this.show(checkDocument(result), [{ label: 'Report', path: page }, ...junit])
    process.exitCode = checkExitCode(result)
    if (flags.open) await this.openPage(page)
    return result
  }

  async #list(): Promise<CaseList> {
    const { CASES } = await import('../../check/cases/registry.ts')
    const cases = CASE_NAMES.map((name) => ({ name, summary: CASES[name].summary }))
    const width = Math.max(...CASE_NAMES.map((name) => name.length))
    for (const { name, summary } of cases) this.log(`${name.padEnd(width)}  ${summary}`)
    return { cases }
  }
}
