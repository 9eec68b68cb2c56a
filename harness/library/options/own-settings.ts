/** `--set NAME=VALUE`: a library's settings by their own names. Its simulator knows the names and their types. */
import { refuse, repeatable, text } from '../../machine/option.ts'

export const ownSettings = repeatable(
  text(
    'A setting of memberlist or foca by its own name, such as SuspicionMult=6 or probe_period=2s.',
    { placeholder: '<name=value>', group: 'protocol' },
  ),
)

export function readOwnSettings(texts: readonly string[]): Record<string, string> {
  const own = new Map<string, string>()
  for (const one of texts) {
    const [, name, value] = /^\s*([\w.-]+)\s*=(.+)$/.exec(one) ?? []
    if (name === undefined || value === undefined) {
      refuse(`invalid --set ${one}: expected NAME=VALUE`, 'Example: --set SuspicionMult=6')
    }
    if (own.has(name)) refuse(`${name} is given twice`, 'Set or sweep it once.')
    own.set(name, value)
  }
  return Object.fromEntries(own)
}
