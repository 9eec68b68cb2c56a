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
