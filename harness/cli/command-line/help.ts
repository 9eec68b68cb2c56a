/** Prints a command's help: one screen for `-h`, and everything for `--help`. */
import { type Command, CommandHelp, type Config, Help } from '@oclif/core'
import { columnsOf, paintFor } from '../terminal/paint.ts'
import { exampleLines, shortHelp } from '../terminal/short-help.ts'

const FIRST_SECTIONS = ['USAGE', 'EXAMPLES']

class ExamplesFirst extends CommandHelp {
  protected override sections(): ReturnType<CommandHelp['sections']> {
    const sections = super.sections()
    return [
      ...sections.filter(({ header }) => FIRST_SECTIONS.includes(header)),
      ...sections.filter(({ header }) => !FIRST_SECTIONS.includes(header)),
    ]
  }

  /** oclif would wrap a long command, even inside its quotes. */
  protected override examples(): string {
    const { examples = [], id } = this.command
    const layout = { columns: this.opts.maxWidth, paint: paintFor(process.stdout) }
    return examples.map((example) => exampleLines(example, id, layout, '').join('\n')).join('\n\n')
  }
}

/** `commands` has all commands, so that the subcommands of `command` can be listed. */
export async function printFullHelp(
  config: Config,
  command: Command.Loadable,
  commands: Command.Loadable[],
): Promise<void> {
  class FullHelp extends Help {
    protected override CommandHelpClass: typeof CommandHelp = ExamplesFirst

    protected override get sortedCommands(): Command.Loadable[] {
      return commands.filter(({ hidden }) => !hidden)
    }
  }
  await new FullHelp(config, {
    // Flags are listed in the order of their definitions, which puts the most used first.
    flagSortOrder: 'none',
    hideCommandSummaryInDescription: true,
    // oclif indents flag descriptions after wrapping them.
    maxWidth: Math.max(columnsOf(process.stdout), 40) - 2,
  }).showCommandHelp(command)
}

export function printShortHelp(command: Command.Loadable): void {
  const layout = { columns: columnsOf(process.stdout), paint: paintFor(process.stdout) }
  process.stdout.write(`${shortHelp(command, layout)}\n`)
}
