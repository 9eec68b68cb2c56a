/** Describes the author's own program and its variables by digests, so that `compare` can check its builds against what `run` measured. */
import { randomUUID } from 'node:crypto'
import { readdirSync, statSync } from 'node:fs'
import { join, relative } from 'node:path'
import { z } from 'zod'
import { CODE_FILE } from '../../../analysis/records/executed.ts'
import { maskCommand } from '../../machine/credentials.ts'
import { ElfFile } from '../../machine/elf-file.ts'
import { checkoutAround, isCompiledFile, isRegular } from '../../machine/files/read.ts'
import { keepNote, readNote } from '../../machine/folder-notes.ts'
import { linkedStrings, readGoBuildInfo, TRIMPATH } from '../../machine/go-build-info.ts'
import { sudoUser } from '../../machine/sudo/sudo-user.ts'
import { variablesOf } from '../../machine/variables.ts'
import { digestOf, hashFiles } from '../../subjects/fingerprint.ts'
import { isFolder } from '../../subjects/project-folder.ts'
import { workingFiles } from '../libraries/checkout.ts'
import { filesOfCommand } from '../project/project-build.ts'
import { essenceOf } from './same-code.ts'

const authorsProgram = z.object({
  /** Absent unless the command names a compiled program. */
  program: z.string().optional(),
  /** What another version stamp leaves as it is, and the stamps. */
  unstamped: z.string().optional(),
  stamps: z.string().optional(),
  /** Absent if a source file is newer than the program, which may then be that of other source. */
  source: z.string().optional(),
})

const measured = authorsProgram.extend({
  /** A salted digest of each variable, by its name. Credentials are masked first. */
  variables: z.record(z.string(), z.string()),
  salt: z.string(),
  isUnderSudo: z.boolean(),
})

export type AuthorsProgram = z.infer<typeof authorsProgram>
type Measured = z.infer<typeof measured>

const BUILD_FILE =
  /(?:^|\/)(?:\w*[Mm]akefile|CMakeLists\.txt|meson\.build|Cargo\.toml|go\.mod|pom\.xml)$|\.gradle(?:\.kts)?$/
/** Of Go's build information, these lines change with every commit, and this variable is set in views. */
const GO_STAMP = /^(?:mod\t|build\t(?:vcs|DefaultGODEBUG|CGO_CPPFLAGS))/
/** A version, a commit, a date or a time of day, with what `git describe` adds. */
const STAMP = /(?:v?\d+\.\d+\.\d+|[0-9a-f]{7,40})[\w.+-]*|\d\d:\d\d:\d\d|\d{4}-\d\d-\d\d|-dirty/g

/** Never throws, because the run is over, and a comparison can do without this. */
export async function keepMeasuredProgram(folder: string, start: string): Promise<void> {
  try {
    const salt = randomUUID()
    const [program, variables] = await Promise.all([
      currentProgram(folder, start),
      variableDigests(folder, start, salt),
    ])
    const isUnderSudo = sudoUser() !== undefined
    await keepNote(folder, `run ${start}`, { ...program, variables, salt, isUnderSudo })
  } catch {
    // Git may be missing, or refuse the repository.
  }
}

/** What the last `run` of this command measured. */
export function measuredProgram(folder: string, start: string): Promise<Measured | undefined> {
  return readNote(folder, `run ${start}`, measured)
}

/** The program as it is in the author's folder now. */
export async function currentProgram(folder: string, start: string): Promise<AuthorsProgram> {
  const [repository, files] = [checkoutAround(folder), await compiledFiles(start, folder)]
  if (repository === undefined || files.length === 0) return {}
  const newestMs = (paths: readonly string[]): number =>
    paths.reduce((latest, path) => Math.max(latest, statSync(path).mtimeMs), 0)
  const sources = (await sourceFiles(repository)).map((name) => join(repository, name))
  const isCurrent = newestMs(sources) <= newestMs(files)
  return {
    ...(await describeProgram(start, folder)),
    ...(isCurrent && { source: await sourceDigest(repository) }),
  }
}

/**
 * Two builds of one source at one path have the same digest. Go also embeds the state of git, so its digest covers only how it was
 * built, and begins with `go `. `inSide` gives a side's file for one of the author's.
 */
export async function describeProgram(
  start: string,
  folder: string,
  inSide: (path: string) => string = (path) => path,
): Promise<AuthorsProgram> {
  const files = await compiledFiles(start, folder, inSide)
  const settings = files.map(goSettings)
  if (files.length === 0) return {}
  if (settings.every((lines) => lines.length > 0)) return { program: `go ${digestOf(settings)}` }
  const parts: string[][] = []
  for (const path of files) parts.push(await stampedParts(path))
  const [program, unstamped, stamps] = [0, 1, 2].map((at) =>
    digestOf(parts.map((one) => one[at]).sort()),
  )
  return { program, unstamped, stamps }
}

export function isSameProgram(one: AuthorsProgram, other: AuthorsProgram): boolean {
  return (
    one.program === other.program ||
    (one.stamps !== other.stamps && one.unstamped === other.unstamped)
  )
}

/** The file, the part that no stamp changes, and its stamps. A longer stamp moves addresses, so only the size of machine code stays. */
async function stampedParts(path: string): Promise<string[]> {
  const essence = await essenceOf(path)
  using elf = ElfFile.open(path)
  if (elf === undefined)
    return [essence, essence.match(/^\S+\.class \d+$/gm) ?? essence, essence].map(digestOf)
  const data = ['.rodata', '.data'].map((name) => elf.section(name).toString('latin1')).join()
  return [essence, elf.sections.get('.text')?.size, data.match(STAMP)].map(digestOf)
}

/** Covers the code and the build files of a working tree, or of a checkout before its build. */
export async function sourceDigest(tree: string, names?: Iterable<string>): Promise<string> {
  const sources = names
    ? [...names].filter((name) => isSource(tree, name))
    : await sourceFiles(tree)
  return await hashFiles(sources.toSorted().map((name) => join(tree, name)))
}

/** The names of the variables that differ from those of that run. sudo replaces nearly all of them. */
export async function changedVariables(
  { variables, salt, isUnderSudo }: Measured,
  folder: string,
  start: string,
): Promise<string[]> {
  if (isUnderSudo !== (sudoUser() !== undefined)) return []
  const now = await variableDigests(folder, start, salt)
  // A variable of the session counts only while the project names it, and an edit can change that.
  const isChanged = (name: string): boolean =>
    variables[name] !== (name in process.env ? digestOfVariable(name, salt) : undefined)
  return Object.keys({ ...variables, ...now }).filter(isChanged)
}

async function variableDigests(
  folder: string,
  start: string,
  salt: string,
): Promise<Record<string, string>> {
  const settings = await variablesOf(checkoutAround(folder), [start])
  const names = settings.map((setting) => setting.slice(0, setting.indexOf('=')))
  return Object.fromEntries(names.map((name) => [name, digestOfVariable(name, salt)]))
}

function digestOfVariable(name: string, salt: string): string {
  return digestOf([salt, maskCommand(`${name}=${process.env[name]}`)])
}

async function sourceFiles(repository: string): Promise<string[]> {
  return (await workingFiles(repository)).filter((name) => isSource(repository, name))
}

function isSource(tree: string, name: string): boolean {
  return (CODE_FILE.test(name) || BUILD_FILE.test(name)) && isRegular(join(tree, name))
}

/** A folder on a class path stands for its classes. */
async function compiledFiles(
  start: string,
  folder: string,
  inSide: (path: string) => string = (path) => path,
): Promise<string[]> {
  const files: string[] = []
  for (const path of filesOfCommand(start, folder).map(inSide)) {
    if (isRegular(path) && (await isCompiledFile(path))) files.push(path)
    if (!isFolder(path) || relative(inSide(folder), path) === '') continue
    const names = readdirSync(path, { recursive: true, encoding: 'utf8' })
    const classes = names.filter((name) => name.endsWith('.class')).map((name) => join(path, name))
    files.push(...classes.filter(isRegular))
  }
  return files
}

function goSettings(path: string): string[] {
  using elf = ElfFile.open(path)
  const lines = elf ? readGoBuildInfo(elf).lines : []
  // Built from files by their names, a program lists its own module as a dependency.
  const [, own] = lines.find((line) => line.startsWith('mod\t'))?.split('\t') ?? []
  const isOwn = (line: string): boolean => own === undefined && /^dep\t.*\t\(devel\)/.test(line)
  const settings = lines
    .filter((line) => !GO_STAMP.test(line) && !isOwn(line))
    .map((line) => (line.includes('-ldflags') ? line.replace(STAMP, '') : line))
  // `-trimpath` also hides the flags of cgo and of the linker. Unlike addresses, this size does not depend on git's stamp.
  const hidesFlags = lines.includes(TRIMPATH)
  return hidesFlags
    ? [
        ...settings,
        String(elf?.sections.get('.text')?.size),
        ...(elf ? linkedStrings(elf) : []).map((text) => text.replace(STAMP, '')),
      ]
    : settings
}
