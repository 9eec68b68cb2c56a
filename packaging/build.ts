/**
 * `npm run build`: builds dist/ from nothing. With `--benchmarks`, it also compiles test/benchmarks. With `--if-changed`, it
 * keeps a complete build of the same sources. A build does not record the benchmarks' sources, so `--benchmarks` always builds.
 */
import { existsSync, globSync, rmSync, writeFileSync } from 'node:fs'
import { join, relative } from 'node:path'
import { pathToFileURL } from 'node:url'
import { DESCRIPTIONS_FILE } from '../harness/cli/command-line/load-commands.ts'
import { ensureHomeAndShell } from '../harness/machine/home-and-shell.ts'
import {
  changedSources,
  readSources,
  sourcesOfBuild,
} from '../harness/machine/own-build/sources.ts'
import { buildProgram } from './build-program.ts'
import { DIST, ROOT, runCompiler } from './compile.ts'
import { writeDeclarations } from './declarations.ts'

process.chdir(ROOT)
const sources = readSources(ROOT)
const hasBenchmarks = process.argv.includes('--benchmarks')
if (process.argv.includes('--if-changed') && !hasBenchmarks && isCurrent()) process.exit()
rmSync(DIST, { recursive: true, force: true })
const extraModules = hasBenchmarks ? benchmarkModules() : []
await buildProgram(DIST, sources, { extraModules })
writeDeclarations()
await describeCommands()

/** The descriptions are written last, so an interrupted build lacks them. */
function isCurrent(): boolean {
  const isComplete = existsSync(join(DIST, 'harness/cli', DESCRIPTIONS_FILE))
  return isComplete && changedSources(sourcesOfBuild(DIST), sources).length === 0
}

async function describeCommands(): Promise<void> {
  ensureHomeAndShell()
  const folder = join(DIST, 'harness/cli')
  const built: typeof import('../harness/cli/command-line/load-commands.ts') = await import(
    pathToFileURL(join(folder, 'command-line/load-commands.js')).href
  )
  const { commands } = await built.loadConfig([])
  writeFileSync(join(folder, DESCRIPTIONS_FILE), JSON.stringify(commands))
}

/** The benchmarks, and the test code that they import. */
function benchmarkModules(): string[] {
  const options = { noEmit: true, declaration: false, listFiles: true }
  return runCompiler(globSync('test/benchmarks/**/*.ts'), DIST, options)
    .split('\n')
    .map((line) => relative(ROOT, line.trim()))
    .filter((path) => path.startsWith('test'))
}
