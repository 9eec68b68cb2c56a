/** Chooses the folder in `results/comparisons` for a report that is derived from files or from several results. */
import { createHash } from 'node:crypto'
import { existsSync, lstatSync } from 'node:fs'
import { basename, dirname, join, resolve } from 'node:path'
import { namedPaths } from '../machine/files/named-paths.ts'
import { readText } from '../machine/files/read.ts'
import { finishFile, linkToSibling, removeLeftovers, writeWhole } from '../machine/files/write.ts'
import { INPUTS_FILE, isOwnResult } from './own-result.ts'
import { COMPARISONS } from './recorded-folders.ts'
import { freeName } from './run-id.ts'

const NAME_CHARS_MAX = 60
const PAGES = ['report.html', 'index.html', 'flamegraph.html', 'flamegraph-diff.html']
const TITLE_END = 'swimbench</title>'

/**
 * `labels` give the folder's name, which different inputs can share, as `before/rtt.csv` and `after/rtt.csv` do. Scripts read the
 * folder of that plain name, so it always gets the latest report. The report of other inputs is first moved to the name with their
 * digest. For the latest inputs that longer name is a link to the plain folder. It is returned, so that a printed path keeps its report.
 *
 * `args` are the inputs as the user wrote them. A folder that the user made is returned as it is, and gets no marker.
 */
export async function comparisonFolder(
  resultsDir: string,
  labels: readonly string[],
  args: readonly string[],
): Promise<string> {
  const places: string[] = []
  for (const argument of args) {
    // An id says no more than its label does, and a pipe has no place.
    const paths = await namedPaths(argument)
    if (paths.some((path) => !path.startsWith('/dev/')))
      places.push(...argument.split('=').map((part) => resolve(part)))
  }
  const digest = digestOf([...labels, ...places])
  const plain = join(resultsDir, COMPARISONS, nameOf(labels))
  if (existsSync(plain) && !(await isReportFolder(plain))) return plain
  const previous = await inputsOf(plain)
  const own = `${plain}-${digest}`
  const isTaken = previous !== undefined && previous !== digest
  if (isTaken) {
    await setAside(plain, `${plain}-${previous}`)
    if (!isLink(own) && (await inputsOf(own)) === digest) await finishFile(own, plain)
  }
  await writeWhole(plain, INPUTS_FILE, digest)
  if (isTaken || places.length > 0) await linkToSibling(own, basename(plain))
  return isLink(own) ? own : plain
}

/** Releases up to 0.12.0 wrote no marker, so their folders are known by a page of ours. */
async function isReportFolder(folder: string): Promise<boolean> {
  if (isLink(folder)) return false
  if (isOwnResult(folder)) return true
  const pages = await Promise.all(PAGES.map((name) => readText(join(folder, name)).catch(() => '')))
  return pages.some((page) => page.includes(TITLE_END))
}

async function inputsOf(folder: string): Promise<string | undefined> {
  const text = await readText(join(folder, INPUTS_FILE)).catch(() => '')
  return /^[0-9a-f]{8}$/.test(text) ? text : undefined
}

/** Moves the previous report to the folder of its own inputs, which may have been a link to it until now. */
async function setAside(plain: string, archive: string): Promise<void> {
  if (isLink(archive)) await removeLeftovers([archive])
  const free = freeName(basename(archive), [dirname(archive)])
  await finishFile(plain, join(dirname(archive), free)).catch((error: unknown) => {
    // Another command may have moved it at the same moment.
    if (existsSync(plain)) throw error
  })
}

function isLink(path: string): boolean {
  return lstatSync(path, { throwIfNoEntry: false })?.isSymbolicLink() === true
}

function nameOf(labels: readonly string[]): string {
  const [first = '', second, ...others] = labels.map(slug)
  const suffix = others.length === 0 ? '' : `-and-${others.length}-more-${digestOf(labels)}`
  return second === undefined ? first : `${first}..${second}${suffix}`
}

function digestOf(texts: readonly string[]): string {
  return createHash('sha256').update(texts.join('\n')).digest('hex').slice(0, 8)
}

/** Keeps only letters and digits, of any script, so that a label cannot point to another folder. */
function slug(label: string): string {
  const text = label.replace(/[^\p{L}\p{N}]+/gu, '-').replace(/^-|-$/g, '')
  return text.slice(0, NAME_CHARS_MAX) || 'unnamed'
}
