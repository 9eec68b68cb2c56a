/**
 * Writes every file that a user names, and every file in a folder that may hold the user's own. It replaces only an empty file, or
 * what an earlier export wrote, which the cache remembers by digest. Anything else of that name is renamed first.
 */
import { createHash } from 'node:crypto'
import { existsSync } from 'node:fs'
import { lstat, readdir, readFile } from 'node:fs/promises'
import { basename, dirname, join } from 'node:path'
import { isSameFile } from '../machine/files/named-paths.ts'
import { userCache } from '../machine/files/user-cache.ts'
import { makeFolder, moveToBackup, writeNew, writeWhole } from '../machine/files/write.ts'
import { isOwnResult, markOwnResult } from '../store/own-result.ts'
import { printWarning } from './rendering.ts'

type Content = string | Uint8Array

export async function exportFile(folder: string, name: string, content: Content): Promise<void> {
  const path = join(folder, name)
  if (await isForeign(path, content)) {
    const backup = await moveToBackup(path)
    printWarning(`${path} may be a file of yours, so it was kept as ${backup}`)
  }
  await writeWhole(folder, name, content)
  await writeReceipt(content)
}

/**
 * Recognizes an export that has no receipt, such as one of an earlier release, by its original: the file `name` of the result in
 * `folder`, or of one beside it. A title or heading would not do, because it survives the user's edits. Call this before the
 * original is written again.
 */
export async function recognizeCopy(path: string, folder: string, name: string): Promise<void> {
  const info = await lstat(path).catch(() => undefined)
  if (!info?.isFile() || !isOwnResult(folder)) return
  for (const result of await readdir(dirname(folder)).catch(() => [])) {
    const original = join(dirname(folder), result, name)
    const { size } = (await lstat(original).catch(() => undefined)) ?? {}
    if (size !== info.size || isSameFile(original, path) || !isOwnResult(dirname(original)))
      continue
    const content = await readFile(original).catch(() => undefined)
    if (content !== undefined) await writeReceipt(content)
  }
}

export function exportTo(path: string, content: Content): Promise<void> {
  return exportFile(dirname(path), basename(path), content)
}

/**
 * Writes a report beside its record. In a folder that swimbench did not make, the user has put the record there, as with
 * `run --json > record.json`, and may have their own `report.md` beside it.
 */
export async function writeBesideRecord(
  folder: string,
  name: string,
  content: Content,
): Promise<void> {
  await makeFolder(folder)
  await markOwnResult(folder)
  await (isOwnResult(folder) ? writeWhole : exportFile)(folder, name, content)
}

async function isForeign(path: string, content: Content): Promise<boolean> {
  const info = await lstat(path).catch(() => undefined)
  if (info?.isSymbolicLink()) return true
  if (!info?.isFile() || info.size === 0) return false
  const present = await readFile(path).catch(() => undefined)
  if (present === undefined) return true
  const receipt = receiptOf(present)
  return receipt !== receiptOf(content) && !existsSync(receipt)
}

/** If this fails, the next export only makes a backup that was not needed. */
async function writeReceipt(content: Content): Promise<void> {
  await makeFolder(receiptsFolder())
    .then(() => writeNew(receiptOf(content), ''))
    .catch(() => {})
}

function receiptsFolder(): string {
  return join(userCache(), 'exported')
}

function receiptOf(content: Content): string {
  return join(receiptsFolder(), createHash('sha256').update(content).digest('hex'))
}
