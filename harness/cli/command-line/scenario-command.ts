/** The base of the commands that may take a scenario, whose own options are flags too. */

import type { Input, OptionTable } from '../../machine/option.ts'
import { withScenario } from '../../run/options/scenario.ts'
import { flagsOf, inputOf } from '../flags/option-flags.ts'
import { terminalOptions } from '../flags/terminal-options.ts'
import { ReportCommand } from './base-command.ts'

type Parsed = { readonly args: string[]; readonly flags: Input; readonly input: Input }

export abstract class ScenarioCommand extends ReportCommand {
  /** Parses the command line. The returned `input` has the options in `table`, scenario options and terminal options. */
  protected async parseOptions(table: OptionTable): Promise<Parsed> {
    const scenarioIndex = this.argv.findLastIndex((word) => /^--scenario(=|$)/.test(word))
    const scenario =
      scenarioIndex < 0
        ? undefined
        : (/=(.*)/.exec(this.argv[scenarioIndex] ?? '')?.[1] ?? this.argv[scenarioIndex + 1])
    const { args, baseFlags, strict } = this.ctor
    const names = ['json', 'help', ...Object.keys({ ...baseFlags, ...this.ctor.flags })]
    const own = table['scenario'] ? await withScenario({}, scenario, names) : {}
    const parsed = await this.parse({
      args,
      baseFlags,
      strict,
      flags: { ...this.ctor.flags, ...flagsOf(own) },
      enableJsonFlag: true,
    })
    const words = strict
      ? Object.values<string | string[]>(parsed.args).flat()
      : parsed.argv.map(String)
    const { flags } = parsed
    return { args: words, flags, input: inputOf({ ...table, ...terminalOptions, ...own }, flags) }
  }
}
