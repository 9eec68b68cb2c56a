/** `--set NAME=VALUE`: a library's settings by their own names. The library's simulator knows the names and their types. */
import { refuse, repeatable, text } from '../../machine/option.ts'

export const ownSettings = repeatable(
  text(
    'A setting of memberlist or foca by its own name, such as SuspicionMult=6 or probe_period=2s.',
    { placeholder: '<name=value>', group: 'protocol' },
  ),
)

export function readOwnSettings(texts: readonly string[]): Record<string, string> {
  const settings = new Map<string, string>()
  for (const assignment of texts) {
    const [, name, value] = /^\s*([\w.-]+)\s*=(.+)$/.exec(assignment) ?? []
    if (name === undefined || value === undefined) {
      refuse(`invalid --set ${assignment}: expected NAME=VALUE`, 'Example: --set SuspicionMult=6')
    }
    if (settings.has(name)) refuse(`${name} is given twice`, 'Set or sweep it once.')
    settings.set(name, value)
  }
  return Object.fromEntries(settings)
}
