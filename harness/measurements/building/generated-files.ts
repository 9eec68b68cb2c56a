/** Finds generated code that git ignores. Both views show the author's copy of it, unless their build writes it anew. */
import { basename, join } from 'node:path'
import { CODE_FILE } from '../../../analysis/records/executed.ts'
import { headOf } from '../../machine/files/read.ts'
import { readManifest } from '../../subjects/building/checkout.ts'
import { ignoredInputs } from './ignored-files.ts'

export type StaleFile = { readonly generated: string; readonly source: string }

const HEADER_BYTES = 1024
const GENERATED_NAME = /[._](?:pb2?|gen|generated|grpc)[._]/
/** Such a line uses a file, and does not write it. */
const USING_LINE = /^\s*(?:#|\/\/)|\b(?:import|require|from|include)\b/

/** A file that neither side's build has written, although it is made from one of `changed`. `tree` is the candidate's layer. */
export async function findStaleFile(
  repository: string,
  tree: string,
  changed: readonly string[],
): Promise<StaleFile | undefined> {
  for (const generated of await ignoredInputs(repository, tree, (path) => CODE_FILE.test(path))) {
    const header = await headOf(join(repository, generated), HEADER_BYTES)
    const source = changed.find((path) => isMadeFrom(basename(generated), header, path, tree))
    if (source !== undefined) return { generated, source }
  }
  return undefined
}

/** The source is a schema such as `swim.proto`, or the program that writes the file. */
function isMadeFrom(name: string, header: string, source: string, tree: string): boolean {
  const isMarked = GENERATED_NAME.test(name) || /generated/i.test(header)
  if (
    isMarked &&
    header.split(/[^\w.-]+/).some((word) => word.replace(/\.$/, '') === basename(source))
  )
    return true
  const stemOf = (file: string): string => file.split(/[._]/, 1).join()
  if (!CODE_FILE.test(source)) return isMarked && stemOf(name) === stemOf(basename(source))
  return readManifest(tree, source)
    .split('\n')
    .some((line) => line.includes(name) && !USING_LINE.test(line))
}
