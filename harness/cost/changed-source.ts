/** Reads from git which functions differ between the two sides of a cost measurement. */

import { join } from 'node:path'
import {
  type ChangedFile,
  differsOutsideFunctions,
  editsOf,
  isCompiledSource,
  isOnlyReworded,
  isOtherSource,
  type SideSource,
} from '../../analysis/cost/metrics/changed-code.ts'
import {
  afterRenames,
  newNamesIn,
  type Rename,
  renamesIn,
} from '../../analysis/cost/metrics/renames.ts'
import { codeLines } from '../../analysis/readers/source-outline.ts'
import { snapshotRepository } from '../building/checkout/snapshot.ts'
import { UserError } from '../machine/errors.ts'
import { readText } from '../machine/files/read.ts'
import { askGit, type GitLocation, git, treeEntries } from '../machine/git.ts'
import type { SideName } from '../measurements/side-names.ts'
import type { Build } from '../measurements/sides/side.ts'

/** Beyond this, a list of changed functions tells a reader nothing. */
const FILES_MAX = 300
/** A longer file is generated, and its literals can overflow the stack of a regular expression. */
const FILE_CHARS_MAX = 1_000_000
/** Each costs two searches of the repository. Any further ones count as changed code. */
const RENAMES_MAX = 20

/** Undefined unless both sides are commits that git can read here, or the candidate is the working tree. */
export async function readChangedSource(
  folder: string,
  { base, candidate }: Readonly<Record<SideName, Build>>,
): Promise<Record<SideName, SideSource> | undefined> {
  if (base.revision.commit === null || candidate.revision.commit === null) return undefined
  try {
    const isRelevant =
      base.program.isOurs && candidate.program.isOurs
        ? (path: string) => changesAgent(path, [base, candidate])
        : async () => true
    return await readBetween(
      snapshotRepository(candidate.revision.checkout) ?? folder,
      base.revision.checkout,
      candidate.revision.checkout,
      isRelevant,
    )
  } catch (error) {
    if (error instanceof UserError) return undefined
    throw error
  }
}

/** The repository of our agent also has the harness, and a change of types leaves the compiled file as it was. */
async function changesAgent(path: string, builds: readonly Build[]): Promise<boolean> {
  if (!/^agent\/.*\.ts$/.test(path)) return path === 'package-lock.json'
  const compiled = builds.map(({ program }) =>
    readText(join(program.build ?? '', 'dist', path.replace(/ts$/, 'js'))).then(
      (text) => codeLines(path, text).join(''),
      () => '',
    ),
  )
  return new Set(await Promise.all(compiled)).size > 1
}

async function readBetween(
  folder: GitLocation,
  base: string,
  candidate: string,
  isRelevant: (path: string) => Promise<boolean>,
): Promise<Record<SideName, SideSource>> {
  const [ofBase, ofCandidate] = [
    await treeEntries(folder, base),
    await treeEntries(folder, candidate),
  ]
  const blobsOf = (entries: typeof ofBase): Map<string, string> =>
    new Map(entries.map(({ path, id }) => [path, id]))
  const [before, after] = [blobsOf(ofBase), blobsOf(ofCandidate)]
  const submodules = [...ofBase, ...ofCandidate].flatMap((one) => (one.isSubmodule ? one.path : []))
  const changed: string[] = []
  for (const path of new Set([...before.keys(), ...after.keys()]))
    if (before.get(path) !== after.get(path) && (await isRelevant(path))) changed.push(path)
  const paths = changed.filter((path) => isCompiledSource(path) && !submodules.includes(path))
  const textOf = async (id: string | undefined): Promise<string> =>
    id === undefined ? '' : await git(folder, ['cat-file', 'blob', id])
  const files: ChangedFile[] = []
  for (const path of paths.length > FILES_MAX ? [] : paths)
    files.push({
      path,
      base: await textOf(before.get(path)),
      candidate: await textOf(after.get(path)),
    })
  const isShort = (text: string): boolean => text.length <= FILE_CHARS_MAX
  // A part of the changed functions would be taken for all of them.
  const isListed =
    paths.length <= FILES_MAX && files.every((one) => isShort(one.base) && isShort(one.candidate))
  const renames = isListed ? await wholeRenames(folder, { base, candidate }, files) : []
  const listed = isListed
    ? files.map((file) => afterRenames(file, renames)).filter((file) => !isOnlyReworded(file))
    : []
  const newNames = isListed ? files.flatMap(newNamesIn) : []
  const edits = editsOf(listed)
  const otherChanges = [
    ...(isListed ? listed.filter(differsOutsideFunctions).map(({ path }) => path) : paths),
    ...changed.filter((path) => isOtherSource(path) || submodules.includes(path)),
  ]
  return {
    base: { paths: new Set(before.keys()), edits: edits.base, otherChanges, newNames },
    candidate: { paths: new Set(after.keys()), edits: edits.candidate, otherChanges },
  }
}

/** The renames whose new name is in no source file of the base, and whose old name is in none of the candidate. */
async function wholeRenames(
  folder: GitLocation,
  commits: Readonly<Record<SideName, string>>,
  files: readonly ChangedFile[],
): Promise<Rename[]> {
  const lacks = async (commit: string, name: string): Promise<boolean> => {
    const flags = [
      '--files-with-matches',
      '--word-regexp',
      '--fixed-strings',
      '--full-name',
      '--null',
      '--no-color',
    ]
    const { text, problem } = await askGit(folder, [
      'grep',
      ...flags,
      '-e',
      name,
      commit,
      '--',
      ':/',
    ])
    const paths = text.split('\0').map((match) => match.slice(commit.length + 1))
    return problem === '' && !paths.some(isCompiledSource)
  }
  const renames: Rename[] = []
  for (const rename of files.flatMap(renamesIn).slice(0, RENAMES_MAX))
    if ((await lacks(commits.base, rename.to)) && (await lacks(commits.candidate, rename.from)))
      renames.push(rename)
  return renames
}
