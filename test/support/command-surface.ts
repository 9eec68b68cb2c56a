import { readFile } from 'node:fs/promises'
import { fileURLToPath } from 'node:url'
import { type Command, Config, settings } from '@oclif/core'

type Manifest = { readonly name: string; readonly oclif: object }

/** Loads swimbench's own commands, without those of oclif plugins. */
export async function loadCommands(): Promise<Command.Loadable[]> {
  settings.enableAutoTranspile = false
  const root = fileURLToPath(new URL('../..', import.meta.url))
  const manifest = JSON.parse(await readFile(`${root}package.json`, 'utf8')) as Manifest
  const pjson = {
    ...manifest,
    oclif: { ...manifest.oclif, commands: 'harness/cli/commands' },
  }
  const config = await Config.load({ root, pjson } as unknown as Parameters<typeof Config.load>[0])
  return config.commands.filter(({ pluginName }) => pluginName === manifest.name)
}
