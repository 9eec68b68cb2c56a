/** Finds the control groups whose limits apply to this process. */

import { join } from 'node:path'
import { withAncestors } from './files/read.ts'

const ROOT = '/sys/fs/cgroup'

/**
 * The folders of this process's group and its ancestors, given the text of /proc/self/cgroup. In a container, only the
 * last of them may exist.
 */
export function controlGroups(
  controller: 'cpu' | 'memory',
  memberships: string,
): { readonly version: 1 | 2; readonly folders: readonly string[] } {
  const v1 = new RegExp(String.raw`^\d+:(?:\w+,)*${controller}(?:,\w+)*:(/.*)$`, 'm').exec(
    memberships,
  )
  const group = (v1 ?? /^0::(\/.*)$/m.exec(memberships))?.[1] ?? '/'
  const root = v1 ? join(ROOT, controller) : ROOT
  return { version: v1 ? 1 : 2, folders: withAncestors(group).map((path) => join(root, path)) }
}

/**
 * Whether the scheduler has this process in the root group of the machine. Any other group has a share or a quota, which its
 * threads use up whatever their priority. A container sees its own group as the root, but with the files of an inner group.
 * `read` returns an empty text for a missing file.
 */
export function isInRootCpuGroup(read: (path: string) => string): boolean {
  const { version, folders } = controlGroups('cpu', read('/proc/self/cgroup'))
  const root = folders.at(-1) ?? ROOT
  const has = (folder: string, name: string): boolean => read(join(folder, name)) !== ''
  if (version === 1) return folders.length === 1 && has(root, 'cgroup.sane_behavior')
  const isMachineRoot = has(root, 'cgroup.stat') && !has(root, 'cgroup.type')
  return isMachineRoot && !folders.some((folder) => has(folder, 'cpu.weight'))
}
