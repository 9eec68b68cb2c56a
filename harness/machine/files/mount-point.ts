/** Makes what a mount needs. The process that mounts a view loads only this file, so that it starts quickly. */
import { lstatSync, mkdirSync, writeFileSync } from 'node:fs'
import { dirname } from 'node:path'

/** An empty folder or file, unless the path exists. */
export function makeMountPoint(path: string, isFolder: boolean): void {
  if (lstatSync(path, { throwIfNoEntry: false }) !== undefined) return
  mkdirSync(isFolder ? path : dirname(path), { recursive: true })
  if (!isFolder) writeFileSync(path, '')
}
