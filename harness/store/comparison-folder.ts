/** Chooses the folder in `results/comparisons` for a report that is derived from files or from several results. */
import { createHash } from 'node:crypto'
import { existsSync } from 'node:fs'
import { join, resolve } from 'node:path'
import { namedPaths } from '../machine/files/named-paths.ts'
import { readText } from '../machine/files/read.ts'
import { makeFolder, writeNew } from '../machine/files/write.ts'
import { COMPARISONS } from './recorded-folders.ts'

const NAME_CHARS_MAX = 60
/** Holds the digest of the inputs that the folder's report is about. */
const INPUTS_FILE = '.inputs'

/**
 * The same inputs get the same folder, whose report is replaced. `labels` give its name, which different inputs can share, as
 * `before/rtt.csv` and `after/rtt.csv` do. The first to ask gets the plain name, and the others get it with their digest.
 * `args` are the inputs as the user wrote them.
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
  const marker = join(plain, INPUTS_FILE)
  await makeFolder(plain)
  await writeNew(marker, digest).catch((error: unknown) => {
    if (!existsSync(marker)) throw error
  })
  return (await readText(marker)) === digest ? plain : `${plain}-${digest}`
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
