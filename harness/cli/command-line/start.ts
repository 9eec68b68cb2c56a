/**
 * Starts the command line. It finds the requested command, prints its help or lets oclif parse its flags, and turns any
 * error into one message with a suggestion. oclif is loaded only when needed.
 */
import type { Command } from '@oclif/core'
import { switchOffMemoryReducer } from '../../machine/collect-garbage.ts'
import { rememberSecrets } from '../../machine/credentials.ts'
import { ensureHomeAndShell } from '../../machine/home-and-shell.ts'
import { describedCommands, loadBareConfig, loadConfig, readManifest } from './load-commands.ts'
import { asksForHelp, type Call, readCall } from './read-call.ts'

/** The command that a bundle contains. See packaging/bundle-commands.ts. */
type Bundled = { readonly id: string; load(): Promise<{ readonly default: Command.Class }> }

const VERSION = ['--version', '-v', '-V', 'version']
/**
 * Once a flag is set, V8 rejects all cached code, including that of Node's own modules, so the command is loaded first.
 * The memory reducer does not start before eight seconds have passed.
 */
const V8_FLAGS_AFTER_MS = 1000

export async function start(bundled?: Bundled): Promise<void> {
  using _flags = setTimeout(switchOffMemoryReducer, V8_FLAGS_AFTER_MS).unref()
  ensureHomeAndShell()
  // A closed pipe, as in `swimbench … | head`, must not end a measurement.
  process.stdout.on('error', (error: NodeJS.ErrnoException) => {
    if (error.code !== 'EPIPE') throw error
  })
  process.stderr.on('error', () => {})
  const argv = process.argv.slice(2)
  // Any word may be a quoted command, even a misplaced one that an error will repeat.
  for (const word of argv) if (/[\s{]/.test(word)) rememberSecrets(word)
  if (VERSION.includes(argv[0] ?? '')) {
    const { platform, arch, version } = process
    process.stdout.write(
      `swimbench/${readManifest().version} ${platform}-${arch} node-${version}\n`,
    )
    return
  }
  try {
    await dispatch(argv, bundled)
  } catch (error) {
    await reportFailure(error)
  }
}

async function dispatch(argv: readonly string[], bundled: Bundled | undefined): Promise<void> {
  // oclif reads the width when it is loaded, and takes it from OCLIF_COLUMNS rather than COLUMNS.
  // When oclif prints a description below its flag, the line exceeds that width by two columns.
  const columns = Number(process.env['COLUMNS']) || process.stdout.columns || 80
  process.env['OCLIF_COLUMNS'] ??= String(Math.max(columns, 40) - 2)
  // main.ts has checked the Node version.
  process.env['OCLIF_DISABLE_ENGINE_WARNING'] ??= 'true'
  const { flush } = await import('@oclif/core')
  if (bundled !== undefined) {
    const command = Object.assign((await bundled.load()).default, { id: bundled.id })
    await command.run(argv.slice(1), await loadBareConfig())
    return await flush()
  }
  const described = asksForHelp(argv) ? describedCommands() : undefined
  const config = described ? await loadBareConfig() : await loadConfig(argv)
  const commands = described ?? config.commands
  const call = readCall(
    argv,
    commands.map(({ id }) => id),
  )
  if (call.asks === 'command') {
    await config.runCommand(call.id, [...call.argv])
  } else {
    process.stdout.write(`${await helpFor(call, commands)}\n`)
  }
  await flush()
}

async function helpFor(call: Call, commands: Command.Loadable[]): Promise<string> {
  const { columnsOf, paintFor } = await import('../terminal/paint.ts')
  const layout = { columns: columnsOf(process.stdout), paint: paintFor(process.stdout) }
  if (call.asks === 'list') {
    const { commandList } = await import('../terminal/command-list.ts')
    return commandList(commands, layout)
  }
  const { fullHelp, shortHelp } = await import('../terminal/command-help.ts')
  const command = commands.find(({ id }) => id === call.id) as Command.Loadable
  return call.asks === 'help' ? fullHelp(command, commands, layout) : shortHelp(command, layout)
}

async function reportFailure(error: unknown): Promise<void> {
  const { describeFailure, isOrderlyExit, printFailure } = await import('./failure.ts')
  const failure = describeFailure(error)
  process.exitCode = failure.exitCode
  if (!isOrderlyExit(error)) printFailure(failure, error)
}
