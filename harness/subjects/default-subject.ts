/** Chooses the subject of a command that names none. */
import { join } from 'node:path'
import { ADAPTER_FILE, hasAdapter, nearestFolder } from './project-folder.ts'
import { implementationIn } from './registry.ts'

/**
 * Returns `spec`, or else the project around the working directory. Undefined stands for the built-in agent. In a
 * library's checkout, a note says so if that checkout is not what will be measured.
 */
export function subjectOrDefault(
  spec: string | undefined,
  note: (text: string) => void,
): string | undefined {
  const project = spec === undefined ? nearestFolder('.', hasAdapter) : undefined
  if (project !== undefined) {
    note(`Using ${join(project, ADAPTER_FILE)}.`)
    return project
  }
  const checkout = nearestFolder('.', (folder) => implementationIn(folder) !== undefined)
  const library = checkout && implementationIn(checkout)?.name
  if (library && (spec === undefined || spec === library)) {
    const measured = spec === undefined ? "swimbench's built-in agent" : `a release of ${library}`
    note(
      `Warning: this measures ${measured}, not your checkout of ${library}. To measure the checkout, pass "${checkout}" as the subject.`,
    )
  }
  return spec
}
