/** A git repository with `swimbench.adapter.ts`. Its build copies the file `source` to `built`. */
import { execFileSync } from 'node:child_process'
import { mkdirSync, readFileSync, writeFileSync } from 'node:fs'
import { dirname, join } from 'node:path'
import { configFrom } from '../../agent/protocol/presets.ts'
import type { MemberProgram } from '../../harness/subjects/implementation.ts'
import { sampleCommand } from '../../harness/subjects/sample-command.ts'
import { cliInProcess, type InProcessOptions } from './cli-in-process.ts'
import { temporaryFolder } from './temporary-folder.ts'

export const ADAPTER = 'swimbench.adapter.ts'

export function adapterText(build = 'cp source built'): string {
  return `import type { Adapter } from 'swimbench/adapter'
export default { name: 'mine', build: ${JSON.stringify(build)}, command: () => ['true'] } satisfies Adapter\n`
}

/** The contents of `built` in the folder where the program's members would run. */
export function builtBy(program: MemberProgram | undefined): string {
  const cwd = program && sampleCommand(program, configFrom('default')).cwd
  return readFileSync(join(cwd ?? '', 'built'), 'utf8')
}

export async function adaptedProject() {
  const base = await temporaryFolder()
  const path = join(base.path, 'my project')
  const git = (...args: string[]): string =>
    execFileSync(
      'git',
      ['-C', path, '-c', 'user.name=T', '-c', 'user.email=t@example.org', ...args],
      {
        encoding: 'utf8',
      },
    ).trim()
  const write = (name: string, text: string): void => {
    mkdirSync(dirname(join(path, name)), { recursive: true })
    writeFileSync(join(path, name), text)
  }
  write('.gitignore', 'built\n')
  git('init', '--quiet', '--initial-branch', 'main')
  return {
    ...base,
    base: base.path,
    path,
    git,
    write,
    /** Commits each version of `source`, and returns the hashes. */
    commit: (...sources: string[]): string[] =>
      sources.map((source) => {
        write('source', source)
        git('add', 'source', '.gitignore')
        git('commit', '--quiet', '--allow-empty', '-m', `source: ${source}`)
        return git('rev-parse', 'HEAD')
      }),
    cli: (args: readonly string[], options: InProcessOptions = {}) =>
      cliInProcess(args, {
        cwd: path,
        environment: { XDG_CACHE_HOME: join(base.path, 'cache'), COLUMNS: '200' },
        ...options,
      }),
  }
}
