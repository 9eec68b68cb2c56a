/** How a log names its members, and the line in which a member reports that it is ready. */
import { type Example, escaped, ID_WORD, mentions, patternOf, WORDS } from '../draft-patterns.ts'
import { beforeCrash, type TrialLog, victimOf } from './trial-log.ts'

/** How the log names the victim: by its address, or by an id. `ready` is set if each member announces its own id. */
export type Naming = { readonly id?: string; readonly ready?: Example }

const LISTENING = /listen|bound|ready|serving|accepting/i
/** A pattern has a wildcard for each word with a digit. Fewer digits would look like a counter. */
const ANY_WORD = '0000'
const FORMER_STATE =
  /\b(?:alive|suspect(?:ed)?)(?=\W{0,3}(?:[-=]>|→|\bto\b(?! be| have)|\bnew)\D{0,12}?(?:dead|fa[iu]l|down))/gi
const START_LINES = 20
const NAMINGS_MAX = 30

/** A line of the seed whose pattern matches a line of every member. */
export function readyExample(log: TrialLog): Example | undefined {
  const [seed = ''] = log.members
  const lines = startLines(log, seed).filter(
    (line) => !log.members.slice(1).some((peer) => mentions(line, peer)),
  )
  const listening = lines.filter((line) => LISTENING.test(line))
  const candidates = [
    ...[...listening, ...lines].filter((line) => WORDS.ready.test(line) && mentions(line, seed)),
    ...listening,
  ]
  return candidates
    .map((line) => ({ line: withoutHostname(log, line), address: seed }))
    .find((one) => announcements(log, one).every(Boolean))
}

/** Each member's first match of the pattern for `ready`. */
function announcements(log: TrialLog, ready: Example): (RegExpExecArray | undefined)[] {
  const pattern = patternOf(ready, 'ready')
  return log.members.map((member) =>
    startLines(log, member)
      .map((line) => pattern.exec(line))
      .find((match) => match !== null),
  )
}

/** The victim's possible ids: words that only it announces, and words that its peers log only beside its address. */
export function idNamings(log: TrialLog): Naming[] {
  const address = victimOf(log)
  const announced = (member: string): string[] =>
    startLines(log, member).filter((line) => WORDS.ready.test(line))
  const ofOthers = new Set(log.members.slice(0, -1).flatMap(announced).flatMap(wordsOf))
  const own = announced(address)
    .flatMap((line) =>
      wordsOf(line).map((id) => ({ id, ready: { line: withoutHostname(log, line), address, id } })),
    )
    .filter(({ id, ready }) => !ofOthers.has(id) && announcements(log, ready).every(Boolean))
  const besideAddress = [...wordsOnlyBeside(log, address)].map((id) => ({ id }))
  return [...besideAddress, ...own].slice(0, NAMINGS_MAX)
}

/** The words that occur in lines about this member's joining, and in no line about another: its name or id, if any. */
function wordsOnlyBeside(log: TrialLog, address: string): Set<string> {
  const words = new Set<string>()
  const ofOthers = new Set<string>()
  for (const { member, text } of beforeCrash(log).filter((one) => WORDS.alive.test(one.text))) {
    const peers = log.members.filter((peer) => peer !== member && mentions(text, peer))
    if (peers.length !== 1) continue
    for (const word of wordsOf(text)) (peers[0] === address ? words : ofOthers).add(word)
  }
  return new Set([...words].filter((word) => !ofOthers.has(word) && !WORDS.alive.test(word)))
}

/** Makes a member's name a wildcard, unless it is captured. */
export function withoutNames(log: TrialLog, examples: readonly Example[]): Example[] {
  const addresses = new Set(examples.map(({ address }) => address))
  const names = new Map([...addresses].map((one) => [one, wordsOnlyBeside(log, one)]))
  return examples.map((example) => {
    // The seed's lines differ from the others' by its role too.
    const isName = (word: string): boolean =>
      example.address !== log.members[0] &&
      word !== example.id &&
      !/\d/.test(word) &&
      names.get(example.address)?.has(word) === true
    return {
      ...example,
      line: withoutHostname(log, example.line).replaceAll(ID_WORD, (word) =>
        isName(word) ? ANY_WORD : word,
      ),
    }
  })
}

function startLines(log: TrialLog, member: string): string[] {
  const own = beforeCrash(log).filter((line) => line.member === member)
  return own.slice(0, START_LINES).map(({ text }) => text)
}

/** The adapter will run on other machines too. */
export function withoutHostname({ hostname }: TrialLog, line: string): string {
  const [shortName = ''] = hostname.split('.')
  if (shortName === '') return line
  const name = new RegExp(`(?<![a-z\\d])${escaped(shortName)}(?![a-z\\d])(?:\\.[a-z][\\w-]*)*`, 'g')
  return line.replaceAll(name, ANY_WORD)
}

/** A survivor that learns of a death by gossip skips the suspicion, even if none did so in the trial. */
export function withoutFormerState(line: string): string {
  return line.replaceAll(FORMER_STATE, ANY_WORD)
}

export function wordsOf(line: string): string[] {
  return line.match(ID_WORD) ?? []
}
