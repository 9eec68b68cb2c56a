/** Points oclif at the neighbouring commands folder, both in the source and in the built package. */
import { existsSync, readFileSync } from 'node:fs'
import { findPackageJSON } from 'node:module'
import { dirname, extname, join, relative } from 'node:path'
import type { Command, Config, Interfaces } from '@oclif/core'
import { commandNamed } from './read-call.ts'

/** In a build, this file beside the commands folder has the help of every command. */
export const DESCRIPTIONS_FILE = 'commands.json'

const MANIFEST = findPackageJSON(import.meta.url) ?? 'package.json'
const COMMANDS = join(import.meta.dirname, '../commands')
const EXTENSION = extname(import.meta.url)

export function readManifest(): Interfaces.PJSON {
  return JSON.parse(readFileSync(MANIFEST, 'utf8')) as Interfaces.PJSON
}

/** The commands as the build described them, for help that loads none of their code. Undefined in the source. */
export function describedCommands(): Command.Loadable[] | undefined {
  const path = join(dirname(COMMANDS), DESCRIPTIONS_FILE)
  return existsSync(path) ? JSON.parse(readFileSync(path, 'utf8')) : undefined
}

/** A configuration without commands. */
export function loadBareConfig(): Promise<Config> {
  return configWith({}, [])
}

/** oclif imports every command that it finds, so it gets only the requested one if that is built in. */
export function loadConfig(argv: readonly string[]): Promise<Config> {
  const [word = ''] = argv.filter((one) => one !== 'help')
  const name = commandNamed(word)
  const isBuiltIn =
    /^[a-z-]+$/.test(name) &&
    [name, name + EXTENSION].some((file) => existsSync(join(COMMANDS, file)))
  const commands = {
    strategy: 'pattern' as const,
    target: relative(dirname(MANIFEST), COMMANDS),
    globPatterns: [isBuiltIn ? `${name}{,/**/*}${EXTENSION}` : `**/*${EXTENSION}`],
  }
  return configWith({ commands }, isBuiltIn ? [] : (readManifest().oclif.plugins ?? []))
}

async function configWith(
  discovery: Pick<Interfaces.OclifConfiguration, 'commands'>,
  pluginNames: readonly string[],
): Promise<Config> {
  const { Config, Plugin, settings } = await import('@oclif/core')
  // oclif would map dist/ back to source with ts-node; Node runs our source itself.
  settings.enableAutoTranspile = false
  const root = dirname(MANIFEST)
  const manifest = readManifest()
  const { commands: _, ...oclif } = manifest.oclif
  const plugins = [
    new Plugin({ root, isRoot: true, pjson: { ...manifest, oclif: { ...oclif, ...discovery } } }),
    // A search that starts here finds the copy that is bundled in a build.
    ...pluginNames.map((name) => new Plugin({ name, root: import.meta.dirname })),
  ]
  await Promise.all(plugins.map((plugin) => plugin.load()))
  return await Config.load({ root, plugins: new Map(plugins.map((one) => [one.name, one])) })
}
