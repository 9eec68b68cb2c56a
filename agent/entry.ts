/** Locates the agent's entry point, which is next to this file and has the same extension. */
import { extname } from 'node:path'
import { fileURLToPath } from 'node:url'

/** The path of the agent's entry point: TypeScript in a checkout, JavaScript when compiled. */
export function agentEntry(): string {
  return fileURLToPath(new URL(`./main${extname(import.meta.url)}`, import.meta.url))
}
