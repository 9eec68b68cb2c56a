/** `swimbench check`: the conformance suite. */

import { Args } from '@oclif/core'
import { sharedDecisionOf } from '../../../analysis/check/decision.ts'
import type { CaseResult, CheckResult } from '../../../analysis/check/result.ts'
import { CASE_NAMES, RANDOM } from '../../../analysis/conformance/guarantees.ts'
import { checkOptions } from '../../check/options.ts'
import { performCheck } from '../../check/perform-check.ts'
import { toggle } from '../../machine/option.ts'
import { subjectIn } from '../../subjects/typed-commands.ts'
import { exitWith } from '../command-line/exit-codes.ts'
import { LibraryCommand } from '../command-line/library-command.ts'
import { flagsOf, valuesOf } from '../flags/option-flags.ts'
import { terminalOptions } from '../flags/terminal-options.ts'

type CaseList = { readonly cases: readonly Pick<CaseResult, 'name' | 'summary'>[] }

const { open, quiet } = terminalOptions
const commandLineOptions = { list: toggle('List the cases without running them.'), open, quiet }

export default class Check extends LibraryCommand {
  static override summary = 'Test a membership implementation for correctness.'
  static override description =
    'Runs each case on a small cluster, and judges what the members report to their applications. A case is passed, failed, not-guaranteed or inconclusive; with --simulate, one that cannot be modelled is not-simulated. The exit code is 99 if a case failed, otherwise 3 if one was inconclusive, otherwise 0. Finished cases are saved, and --resume continues with the others. Adapters declare their guarantees; a quoted command gets 80s for detection, 75s for repair and 60s of retention, and is exempt from udp-blocked and long-partition.'
  static override usage = 'check [SUBJECT] [FLAGS]'
  static override args = {
    subject: Args.string({
      description:
        "The subject to check: a name such as memberlist or foca@1.0.0, a folder such as ., an adapter file, or a command such as './mine --bind {address} --join {seeds}'. Default: swimbench.adapter.ts, the program of the last run in this folder, or else the built-in agent.",
      multiple: true,
      ignoreStdin: true,
    }),
  }
  static override examples = [
    '<%= config.bin %> check memberlist',
    {
      description: 'In a pipeline: fail only for what is new',
      command: '<%= config.bin %> check . --against main',
    },
    {
      description: 'Search for new crashes, races and errors under random faults',
      command: '<%= config.bin %> check . --case random --budget 3m --against main',
    },
    {
      description: 'Look for rare failures on virtual time',
      command: '<%= config.bin %> check foca --simulate --runs 100',
    },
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
  static mainFlags: readonly string[] = [
    'against',
    'case',
    'budget',
    'schedule',
    'simulate',
    'list',
    'junit',
    'open',
  ]
  static override flags = flagsOf({ ...checkOptions, ...commandLineOptions })

  override async run(): Promise<CheckResult | CaseList> {
    const { args, flags, input } = await this.parseOptions(checkOptions)
    const { list, open, junit } = valuesOf({ ...checkOptions, ...commandLineOptions }, flags)
    if (list) return await this.#list()
    const { checkDocument } = await import('../../../analysis/check/report/check-document.ts')
    const { result, page } = await this.measure(input, (options, session) =>
      performCheck(subjectIn(args), options, session),
    )
    const files = junit === undefined ? [] : [{ label: 'JUnit', path: junit, isInSummary: true }]
    await this.show(checkDocument(result), [{ label: 'Report', path: page }, ...files])
    exitWith(sharedDecisionOf(result))
    if (open) await this.openPage(page)
    return result
  }

  async #list(): Promise<CaseList> {
    const { CASES } = await import('../../check/cases/registry.ts')
    const { RANDOM_SUMMARY } = await import('../../check/random/random-case.ts')
    const cases = CASE_NAMES.map((name) => ({ name, summary: CASES[name].summary }))
    // Scripts run every case of the JSON list, so it leaves this one out.
    const random = { name: RANDOM, summary: `${RANDOM_SUMMARY} Runs only when named.` }
    const width = Math.max(...CASE_NAMES.map((name) => name.length))
    for (const { name, summary } of [...cases, random])
      this.log(`${name.padEnd(width)}  ${summary}`)
    return { cases }
  }
}
