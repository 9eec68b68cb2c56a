/** The advice for a problem that several causes fit: the one step that tells them apart, and a fix for each. */
import type { Candidate } from '../model/problem.ts'
import type { AdviceContext } from './advice-context.ts'

const NAMES: Readonly<Record<Candidate, string>> = {
  down: 'a stopped process or host',
  stalled: 'a paused or slow process',
  partition: 'a blocked network path',
  'packet-loss': 'packet loss',
  'udp-blocked': 'blocked UDP',
  'tcp-blocked': 'blocked TCP',
  mtu: 'dropped large packets',
  'send-failure': 'a host that cannot send',
  'wrong-address': 'a wrong or reused address',
  'bad-seed': 'a wrong seed',
  'key-mismatch': 'different encryption settings',
  'foreign-cluster': 'a member of another cluster',
  proxy: 'a proxy in the path',
  'stray-traffic': 'a scraper or health check',
}

function shortFixes(context: AdviceContext): Record<Candidate, string> {
  const { allow, seeds, transport, isJoinOnly, pitfalls } = context
  return {
    down: `find out why it stopped, and start it${transport === 'udp' && !isJoinOnly ? `; only if it is gone for good, ${context.forget}` : ''}`,
    stalled: 'remove the CPU limit, swapping or other load that delays it',
    partition: `restore the route${context.isWan ? ' or the mesh gateways' : ''}, and ${allow()} in both directions`,
    'packet-loss': 'repair the link, or enlarge the buffer or conntrack table that overflows',
    'udp-blocked': `${allow('UDP')} in both directions`,
    'tcp-blocked': `${allow('TCP')} in both directions`,
    mtu: 'lower the interface MTU to the path MTU',
    'send-failure': 'correct its route or outbound firewall rule',
    'wrong-address': `set ${context.advertise} to an address that all peers can reach${pitfalls['wrong-address'] ? `. ${pitfalls['wrong-address']}` : ''}`,
    'bad-seed': `correct the address or port in ${seeds}`,
    'key-mismatch': `compare ${context.key} on both sides, and correct the member that differs`,
    'foreign-cluster': `compare ${context.cluster}, and correct ${seeds} if it is foreign`,
    proxy: `have members connect directly on ${context.portName}`,
    'stray-traffic': 'point it at the HTTP port',
  }
}

/** For example `packet loss, blocked UDP, or a wrong seed`. */
export function candidatesText(candidates: readonly Candidate[]): string {
  const names = candidates.map((candidate) => NAMES[candidate])
  return [names.slice(0, -1).join(', '), names.at(-1)].filter(Boolean).join(', or ')
}

/** `ownFix` replaces the short fix of the first candidate. */
export function conditionalFixes(
  candidates: readonly Candidate[],
  context: AdviceContext,
  ownFix?: string,
): string {
  const fixes = candidates.map(
    (one, index) => `For ${NAMES[one]}: ${(index === 0 && ownFix) || shortFixes(context)[one]}`,
  )
  return `confirm the cause first. ${fixes.join('. ')}`
}

/** Asks for the log of the other end if it is missing, and otherwise for one check, with the meaning of each outcome. */
export function nextStep(candidates: readonly Candidate[], context: AdviceContext): string {
  const { missingLog, host, port, fromPeer } = context
  if (missingLog !== undefined) return missingLog
  // TCP repeats lost packets, so only pings show loss.
  const isPing = candidates.includes('packet-loss')
  const outcomeOf = (candidate: Candidate): string => {
    if (['partition', 'wrong-address', 'bad-seed'].includes(candidate)) return 'no answer'
    if (isPing) return candidate === 'packet-loss' ? 'some loss' : 'no loss'
    return candidate === 'down' ? 'a refusal' : 'a connection'
  }
  const meanings = [...Map.groupBy(candidates, outcomeOf)].map(
    ([outcome, causes]) => `${outcome} suggests ${candidatesText(causes)}`,
  )
  return `check it during a failure: ${meanings.join('; ')}. Run ${fromPeer(isPing ? `ping -c 100 ${host}` : `nc -vz -w 5 ${host} ${port}`)}`
}
