/** Finds all processes whose environment contains a marker variable, including those that inherited it. */
import { readdirSync, readFileSync } from 'node:fs'

/** Returns command lines by pid. Zombies are not included, because they no longer have an environment. */
export function processesWith(variable: string): Map<number, string> {
  const found = new Map<number, string>()
  for (const name of readdirSync('/proc')) {
    if (!/^\d+$/.test(name) || !textOf(`/proc/${name}/environ`).includes(`${variable}\0`)) continue
    found.set(Number(name), textOf(`/proc/${name}/cmdline`).replaceAll('\0', ' '))
  }
  return found
}

function textOf(path: string): string {
  try {
    return readFileSync(path, 'latin1')
  } catch {
    return ''
  }
}
