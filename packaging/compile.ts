/** Compiles source files one to one with `tsc`. Types are not checked: `npm run typecheck` does that. */
import { spawnSync } from 'node:child_process'
import { mkdirSync, rmSync, writeFileSync } from 'node:fs'
import { dirname, join } from 'node:path'

export const ROOT = dirname(import.meta.dirname)
export const DIST = join(ROOT, 'dist')

/** Each file is compiled without reading its imports, so the time depends only on the number of files. */
const ISOLATED = { noResolve: true, declaration: false, types: [] }

/** Source maps serve profiles. This code never runs inside a member, so the package is spared its maps and comments. */
const NEVER_PROFILED =
  /^(?:analysis\/|harness\/(?!cli\/|cluster\/|cost\/agent\/|machine\/|peers\/))/

export const compiledName = (source: string): string => source.replace(/\.ts$/, '.js')

/** `sources` are relative to the root. */
export function compile(sources: readonly string[], out: string): void {
  for (const [sourceMap, files] of Map.groupBy(sources, (path) => !NEVER_PROFILED.test(path))) {
    runCompiler(files, out, {
      ...ISOLATED,
      sourceMap,
      inlineSources: sourceMap,
      removeComments: !sourceMap,
    })
  }
}

/** `options` override those of tsconfig.json. Returns what the compiler printed. */
export function runCompiler(files: readonly string[], out: string, options: object): string {
  const project = join(out, 'project.json')
  const config = {
    extends: join(ROOT, 'tsconfig.json'),
    compilerOptions: { ...options, outDir: out },
    files: files.map((path) => join(ROOT, path)),
    include: [],
  }
  mkdirSync(out, { recursive: true })
  writeFileSync(project, JSON.stringify(config))
  const args = ['node_modules/typescript/bin/tsc', '--noCheck', '--project', project]
  const compiler = spawnSync(process.execPath, args, { cwd: ROOT, encoding: 'utf8' })
  rmSync(project)
  if (compiler.status !== 0) throw new Error(compiler.stdout + compiler.stderr)
  return compiler.stdout
}
