/**
 * A built-in library is built as a dependency of our member program. This finds what would decide the library's own build,
 * and has no effect on ours.
 */
import { existsSync } from 'node:fs'
import { basename, dirname, join } from 'node:path'
import { digestOf } from '../../subjects/fingerprint.ts'
import { WITHOUT_MODULES_FILE } from '../../subjects/memberlist/library.ts'
import type { CommitFiles } from '../checkout/commit-files.ts'
import { readOverrides } from '../libraries/cargo-overrides.ts'
import { readManifest } from '../libraries/checkout.ts'
import { readDirectives } from '../libraries/go-mod.ts'

/** The matched text names the file or folder. */
const UNUSED = [
  /^vendor\/|^go\.work$/,
  /^\.cargo\/config(?:\.toml)?$|^rust-toolchain(?:\.toml)?$/,
  /^(?:uv|poetry|pdm)\.lock$/,
  /^.*\/src\/main\/resources\//,
]
/** Leaves out the project's own version, which every release changes. */
const POM_SETTINGS = /<(properties|dependencies|build)>[\s\S]*?<\/\1>/g
/** The parent of the root is another project, which may choose the versions of dependencies. That of a module is the root. */
const POM_PARENT = /<parent>[\s\S]*?<\/parent>/g

/** A digest of each such input, by its name. `executable` is the member's. */
export function unbuiltInputs(
  tree: string,
  ids: CommitFiles['ids'],
  executable = '',
): Record<string, string> {
  const inputs: Record<string, string> = {}
  const add = (name: string, content: unknown): void => {
    inputs[name] = digestOf([inputs[name], content])
  }
  for (const [path, id] of ids) {
    for (const name of UNUSED.flatMap((pattern) => pattern.exec(path) ?? [])) add(name, [path, id])
    if (basename(path) === 'pom.xml') add(path, readManifest(tree, path).match(POM_SETTINGS))
    if (path === 'pom.xml') add(path, readManifest(tree, path).match(POM_PARENT))
  }
  for (const { verb, text } of readDirectives(tree).unusable)
    add(`a ${verb} directive in go.mod`, text)
  for (const patch of readOverrides(tree).unusable) add('a patch in Cargo.toml', patch)
  if (existsSync(join(dirname(executable), WITHOUT_MODULES_FILE))) add('go.mod', ids.get('go.mod'))
  return inputs
}
