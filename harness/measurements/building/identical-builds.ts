/**
 * Decides whether two commits need no measuring, because their members can load nothing that differs. Equal files at a
 * member's start do not show that: it may load others later, and a build may have skipped the changed source. So the
 * commits themselves must differ only in what no program is made of.
 */
import { join } from 'node:path'
import { relatePrograms } from '../../../analysis/metrics/program-relation.ts'
import { codeLines } from '../../../analysis/readers/source/outline.ts'
import { readText } from '../../machine/files/read.ts'
import { treeEntries } from '../../machine/git.ts'
import { COMPILED, TEST } from './executed-files.ts'
import type { Build } from './side.ts'
import { snapshotRepository } from './snapshot.ts'

/** Files that are no part of any member: prose, the settings of git and CI, and tests that only a test runner compiles. */
const INERT = [
  /\.(?:md|markdown|rst|adoc)$/i,
  /(?:^|\/)(?:README|LICEN[CS]E|COPYING|NOTICE|CHANGELOG|AUTHORS|CODEOWNERS)(?:\.txt)?$/,
  /^\.(?:github|circleci)\/.*\.ya?ml$/,
  /^\.(?:gitignore|gitlab-ci\.yml|golangci\.ya?ml|editorconfig)$/,
  /_test\.go$|^tests\/[^/]+\.rs$/,
]

/** False if that cannot be shown. The sides are then measured. */
export async function areIdentical({
  base,
  candidate,
}: Readonly<Record<'base' | 'candidate', Build>>): Promise<boolean> {
  const relation = relatePrograms(base.executed, candidate.executed)
  const areSameFiles = relation.programs === 'identical' && !relation.adaptersDiffer
  const [one, other] = [base.source, candidate.source]
  // The files of our agent's build are all known, and have all been compared.
  if (one === undefined || other === undefined) return areSameFiles && base.subject === undefined
  const before = await entriesOf(one.repository, base.revision.checkout)
  const after = await entriesOf(other.repository, candidate.revision.checkout)
  const changed = [...new Set([...before.keys(), ...after.keys()])].filter(
    (path) => before.get(path) !== after.get(path) && !INERT.some((inert) => inert.test(path)),
  )
  // A built-in library's member embeds the path of its checkout, so only its source can be compared.
  if (one.tree === undefined || other.tree === undefined) return changed.length === 0
  if (!areSameFiles || !one.hasStarted || !other.hasStarted) return false
  const usesTests = candidate.executed?.files.some(({ path }) => TEST.test(path))
  for (const path of changed) {
    if (!COMPILED.test(path)) return false
    if (TEST.test(path) && !usesTests) continue
    const code = await codeOf(one.tree, path)
    if (code === '' || code !== (await codeOf(other.tree, path))) return false
  }
  return true
}

/** The mode and the id of each file of a commit, by its path. */
async function entriesOf(repository: string, checkout: string): Promise<Map<string, string>> {
  const entries = await treeEntries(snapshotRepository(checkout) ?? repository, checkout)
  return new Map(entries.map(({ path, mode, id }) => [path, `${mode} ${id}`]))
}

/** A source file without its comments and layout. Empty if it is missing, or if its language cannot be read. */
async function codeOf(tree: string, path: string): Promise<string> {
  const source = await readText(join(tree, path)).catch(() => '')
  return codeLines(path, source).filter(Boolean).join('\n')
}
