/** Options of a flag that also takes what they were called before; help and completion name them as they are now. */
import { currentName } from '../../../analysis/records/former-names.ts'

export function withFormerNames<const T extends readonly string[]>(options: T): T {
  const tolerant = [...options]
  const includes = (name: string) => options.includes(currentName(name))
  Object.defineProperty(tolerant, 'includes', { value: includes })
  return tolerant as readonly string[] as T
}
