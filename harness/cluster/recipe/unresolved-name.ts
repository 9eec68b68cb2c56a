/** Recognizes members that look for each other by host name. Their DNS queries fail before they become packets, so only text shows that. */
import { maskCommand } from '../../machine/credentials.ts'
import { readText } from '../../machine/process-info.ts'
import { hasPlaceholder, SEED_HOST_PLACEHOLDERS } from '../../subjects/typed-commands.ts'
import { brokenFormation, type Formation } from '../formation.ts'
import { namedAddresses } from './table.ts'

/** The words of the C libraries, Go, Node.js, Java and programs themselves. An https address is that of a build tool's download. */
export const RESOLVER_ERROR: RegExp =
  /^(?!.*https:).*(?:in name resolution|name or service not known|name lookup failure|lookup \S+ on \S+:53|no such host|unknown ?host|unresolved ?address|EAI_AGAIN|\bENOTFOUND|(?:not|n't|failed to|unable to) resolve\b(?!:| dep| module))/i
const USE_PLACEHOLDERS =
  "Members have IP addresses, and no DNS for service names as in Compose or Kubernetes. Write {seed} or {peers} for a peer's name and port, {seedHost} for its name alone, and {host} for the member's own. If the names are in a file or in the source, let the program take them as arguments."

/** Without a resolver's `error`, it goes by a seed such as `ring-1:7000`. Members that are given a peer's address need no name to meet. */
export function unresolvedName(command = '', error?: string): Formation | undefined {
  if (hasPlaceholder(command, ...SEED_HOST_PLACEHOLDERS)) return undefined
  const known = readText('/etc/hosts').split(/\s+/)
  const seeds = namedAddresses(maskCommand(command)).filter(({ isWordedAsSeed }) => isWordedAsSeed)
  const seen = error ?? seeds.find(({ host }) => /^[a-z]/.test(host) && !known.includes(host))?.host
  const reason = `a host name does not resolve (${seen?.trim()}), so use {seed} or {host} in its place`
  return seen === undefined ? undefined : brokenFormation(reason, USE_PLACEHOLDERS)
}
