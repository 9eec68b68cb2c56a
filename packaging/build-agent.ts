/** Builds only the agent's part of dist/, with the same bytes as the full build. `compare` runs it for each commit. */
import { globSync } from 'node:fs'
import { bundleImports, importsIn } from './bundle-packages.ts'
import { compile, compiledName, DIST, ROOT } from './compile.ts'

process.chdir(ROOT)
const sources = globSync('agent/**/*.ts')
compile(sources, DIST)
await bundleImports(importsIn(DIST, sources.map(compiledName)), DIST)
