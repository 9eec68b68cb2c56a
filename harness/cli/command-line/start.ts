/**
 * Starts the command line. It finds the requested command, lets oclif parse its flags or print its help, and turns any
 * error into one message with a suggestion. oclif is loaded only when needed, and is pointed at the neighbouring
 * commands folder, both in the source and in the built package.
 */
import { existsSync, readFileSync } from 'node:fs'
import { findPackageJSON } from 'node:module'
import { userInfo } from 'node:os'
import { dirname, extname, join, relative } from 'node:path'
import { fileURLToPath } from 'node:url'
import type { Command } from '@oclif/core'
import { switchOffMemoryReducer } from '../../machine/collect-garbage.ts'
import { rememberSecrets } from '../../machine/credentials.ts'
import { userHome } from '../../machine/files/user-cache.ts'
import { copyToFormerFolder } from '../compat/former-folders.ts'
import { ownWordsFor, readCall } from './read-call.ts'

type Manifest = {
  readonly name: string
  readonly version: string
  readonly oclif: Record<string, unknown>
}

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
  const manifestPath = findPackageJSON(import.meta.url) ?? 'package.json'
  const manifest = JSON.parse(readFileSync(manifestPath, 'utf8')) as Manifest
  if (VERSION.includes(argv[0] ?? '')) {
    const { platform, arch, version } = process
    process.stdout.write(`swimbench/${manifest.version} ${platform}-${arch} node-${version}\n`)
    return
  }
  try {
    await dispatch(argv, dirname(manifestPath), manifest, bundled)
  } catch (error) {
    await reportFailure(error)
  }
}

/**
 * In a container, the user may have no passwd entry. Some dependencies then need HOME and SHELL to be set. With a HOME
 * that is empty or relative, they and the tools of a build would put their caches into the working directory.
 */
function ensureHomeAndShell(): void {
  if (process.env['HOME'] !== undefined) process.env['HOME'] = userHome()
  try {
    userInfo()
  } catch {
    process.env['HOME'] ??= '/'
    process.env['SHELL'] ??= '/bin/sh'
  }
}

async function dispatch(
  argv: readonly string[],
  root: string,
  manifest: Manifest,
  bundled: Bundled | undefined,
): Promise<void> {
  // oclif reads the width when it is loaded, and takes it from OCLIF_COLUMNS rather than COLUMNS.
  // When oclif prints a description below its flag, the line exceeds that width by two columns.
  const columns = Number(process.env['COLUMNS']) || process.stdout.columns || 80
  process.env['OCLIF_COLUMNS'] ??= String(Math.max(columns, 40) - 2)
  // main.ts has checked the Node version.
  process.env['OCLIF_DISABLE_ENGINE_WARNING'] ??= 'true'
  const { Config, flush, settings } = await import('@oclif/core')
  // oclif would map dist/ back to source with ts-node; Node runs our source itself.
  settings.enableAutoTranspile = false
  if (bundled !== undefined) {
    const command = Object.assign((await bundled.load()).default, { id: bundled.id })
    const pjson = { ...manifest, oclif: { bin: manifest.oclif['bin'] } }
    await command.run(argv.slice(1), { root, pjson } as Parameters<typeof Config.load>[0])
    return await flush()
  }
  const folder = fileURLToPath(new URL('../commands', import.meta.url))
  const commandGlob = commandFiles(argv, folder)
  const commands = {
    strategy: 'pattern',
    target: relative(root, folder),
    globPatterns: [commandGlob ?? `**/*${extname(import.meta.url)}`],
  }
  const plugins = commandGlob === undefined ? manifest.oclif['plugins'] : []
  const pjson = { ...manifest, oclif: { ...manifest.oclif, commands, plugins } }
  const config = await Config.load({ root, pjson } as unknown as Parameters<typeof Config.load>[0])
  const call = readCall(argv, config.commandIDs)
  if (call.asks === 'list') {
    const { commandList } = await import('../terminal/command-list.ts')
    const { columnsOf, paintFor } = await import('../terminal/paint.ts')
    const layout = { columns: columnsOf(process.stdout), paint: paintFor(process.stdout) }
    process.stdout.write(`${commandList(config.commands, layout)}\n`)
  } else if (call.asks === 'help') {
    const { printFullHelp } = await import('./help.ts')
    await printFullHelp(config, call.id)
  } else if (call.asks === 'short-help') {
    const { printShortHelp } = await import('./help.ts')
    printShortHelp(config, call.id)
  } else {
    const result = await config.runCommand(call.id, [...call.argv])
    await copyToFormerFolder(call.id, argv, result)
  }
  await flush()
}

/** A glob for the requested command, if it is built in. oclif imports every command that it finds. */
function commandFiles(argv: readonly string[], folder: string): string | undefined {
  const type = extname(import.meta.url)
  const [name = ''] = argv.filter((word) => word !== 'help')
  const [commandName = ''] = ownWordsFor(name)
  const isBuiltIn =
    /^[a-z-]+$/.test(commandName) &&
    [commandName, commandName + type].some((file) => existsSync(join(folder, file)))
  return isBuiltIn ? `${commandName}{,/**/*}${type}` : undefined
}

async function reportFailure(error: unknown): Promise<void> {
  const { describeFailure, isOrderlyExit, printFailure } = await import('./failure.ts')
  const failure = describeFailure(error)
  process.exitCode = failure.exitCode
  if (!isOrderlyExit(error)) printFailure(failure, error)
}
