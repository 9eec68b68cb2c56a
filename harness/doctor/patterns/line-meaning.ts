/**
 * What a line's words suggest about a crashed peer. They never make a line a death: they only rank the lines that have
 * passed the experiment, because a suspicion, a death and a later cleanup can all be logged once and only after a crash.
 */

/** The most explicit about a death comes first. A `symptom` is the failure of one probe, packet or connection. */
export const MEANINGS = ['dead', 'failed', 'removed', 'unclear', 'suspicion', 'symptom'] as const
export type Meaning = (typeof MEANINGS)[number]

/** Module paths, source files, and counters or flags such as `dead=0`. */
const NOT_MESSAGE =
  /\b\w+(?:::[a-z_]\w*)+|\b[a-z]\w*(?:\.[A-Za-z]\w*){2,}|\w+\.(?:go|py|rs|java|[jt]s)\b|\w+"?(?:=|: ?)(?:\d{1,3}(?![\w.:-])|false\b|False\b)/g
/** Phrases that have the word for a state, but name a part of the failure detector. */
const MECHANISM =
  /\bfail(?:ure)? ?detect(?:or|ion)\b|\b(?:dead|death|fail(?:ure)?) (?:timer|count(?:er)?|check)\b|(?<=\btimer (?:for )?)expired\b|\b(?:chances|(?:re)?tries|attempts) left\b/g
/** In "sync with X failed" and "health check failed for X", an operation has failed, and not the peer. */
const FAILED_OPERATION =
  /(?<!\b(?:state|status|member|node|peer|process)|\d) (?:of|to|with|for|from) (?:[a-z]+ )?(?:[({[][^)}\]]{1,80}[)}\]]|[^\s\d]*\d\S*(?<![,:;]))(?: \([^)]{1,80}\))? (?:has )?failed\b|(?:check|heartbeat|gossip|sync|exchange|push|pull) fail(?:ed|ure)\b/gi
/** A death that was declared some time before, as in "X is still down" or "writing to dead member X". */
const EARLIER_DEATH =
  /\b(?:still|already|been) (?:dead|down|offline)\b|\b(?:to|from|with) (?:dead|failed) (?:member|node|peer) /gi
const DEAD = /\b(?:dead|died|death|deceased|faulty)\b/
const FAILED = /\b(?:fail(?:ed|ure|s)?|down|offline|crash(?:ed)?)\b/
const REMOVED = /\b(?:(?:remov|delet|evict|expir)\w*|left|leave|gone)\b/
const CLEANUP = /\b(?:reap|drop|skip|ignor|purg|prun|clean|forg[eo]t|tombstone|garbage|gc\b)/
const SUSPICION = /\b(?:suspect|suspicio|sus\b)/
const NOT_YET =
  /\b(?:will|if|may|maybe|might|unless|possibl[ey]|probably|potential(?:ly)?|likely|seems|appears|looks|whether|until|voting|scheduling|(?:could|would) be|(?:not(?: yet)?|pending) (?:dead|death|down|failed))\b/
const PROBE = /\b(?:ping|pong|prob(?:e|ing)|n?acks?\b|send(?!er)|sent\b|request|attempt|retry)/
const TRANSPORT =
  /\b(?:(?:dis|re)?conn(?:ect|\b)|econn|refused|socket|dial|channel|stream|link\b|read\b|writ|communicat|rpc\b|failed to\b)/
/** The new state is stated, as in "marking X as failed" or "suspect -> dead", whatever the line gives as the reason. */
const DECLARATION =
  /\b(?:(?:mark|declar|confirm)\w*(?: (?!suspect|ping|prob|conn)\w+){0,4}|as|to|now|(?:new|state|status)) (?:dead|faulty|failed|down|offline)\b/
const STATE_OF_CONNECTION =
  /\b(?:connection|channel|link|socket|stream)(?: (?:to|with|peer|node|is|now|marked|as))* (?:dead|down|failed)\s*$/
const BECOMES_SUSPECT =
  /\b(?:as|to|now|new(?: state| status)?) suspect|\bsuspect(?:ed|ing)(?: \w+)? as\b/

export function meaningOf(line: string): Meaning {
  const words = messageWords(line)
  if (line.endsWith('?')) return 'suspicion'
  if (BECOMES_SUSPECT.test(words) && !/\bas (?:dead|failed) .*suspect/.test(words))
    return 'suspicion'
  // "X will be declared dead" is not yet a death, but "X is dead and will be removed" is one.
  const [present = '', ...future] = words.split(NOT_YET)
  const state = DEAD.test(present) ? 'dead' : FAILED.test(present) ? 'failed' : undefined
  if (STATE_OF_CONNECTION.test(present)) return 'symptom'
  if (state !== undefined && DECLARATION.test(present)) return state
  const isRemoval = REMOVED.test(present)
  if (SUSPICION.test(words)) return state === 'dead' || isRemoval ? 'unclear' : 'suspicion'
  if (TRANSPORT.test(present)) return state === 'dead' ? 'unclear' : 'symptom'
  if (PROBE.test(present) && state !== 'dead') return isRemoval ? 'unclear' : 'symptom'
  // "Removing dead member X" may come long after the death.
  if (CLEANUP.test(present)) return 'unclear'
  if (isRemoval) return 'removed'
  return state ?? (future.length > 0 ? 'suspicion' : 'unclear')
}

/** In lower case, with one space between words. `EventMemberFailed` and `member_failed` are split. */
function messageWords(line: string): string {
  const words = line
    .replaceAll(FAILED_OPERATION, ' attempt ')
    .replaceAll(EARLIER_DEATH, ' ')
    .replaceAll(NOT_MESSAGE, ' ')
    .replaceAll(/[-=]>|→/g, ' to ')
    .replaceAll(/(?<=[a-z])(?=[A-Z])/g, ' ')
    .toLowerCase()
    .split(/[^a-z\d]+/)
  return words
    .filter((word) => !/\d/.test(word))
    .join(' ')
    .replaceAll(MECHANISM, '')
}
