/** Words what the search saw. It states no cause: only the commands, what became of them, and the members' own output. */
import { asSentence } from '../../../analysis/documents/document.ts'
import { plural } from '../../../analysis/formatting/format.ts'
import { shellWord } from '../../../analysis/formatting/shell-word.ts'
import type { Finding } from '../../../analysis/records/findings/finding.ts'
import { commandWords } from '../../machine/command-words.ts'
import { maskCommand } from '../../machine/credentials.ts'
import { commandIndexOf } from '../../subjects/command-line.ts'
import { fillCommand } from '../../subjects/fill-command.ts'
import type { FirstSeed, MemberProgram } from '../../subjects/implementation.ts'
import { sampleMember } from '../../subjects/sample-command.ts'
import { commandsIn, PLACEHOLDER, quotedCommands } from '../../subjects/typed-commands.ts'
import type { ClusterOptions } from '../processes/cluster-options.ts'
import type { ProcessCluster } from '../processes/process-cluster.ts'
import type { Attempt } from './next-row.ts'
import { addressingOf, type Recipe } from './recipe.ts'
import { typedSeedOf } from './table.ts'

/** An attempt with what was seen. Read `lastWords` late, because a member's output is complete only when it has stopped. */
export type SeenAttempt = Attempt & {
  readonly commands: readonly string[]
  /** A clause, such as "the first member exited with code 1". */
  readonly seen: string
  lastWords(): readonly string[]
  /** The message of the crash that ended the member. Its last words then begin with frames or a header. */
  crashMessage(): string | undefined
}

type Subject = Pick<ClusterOptions, 'program' | 'protocol'>

export const SEED_WORDS: Readonly<Record<FirstSeed, string>> = {
  itself: 'as its own seed',
  none: 'without a seed',
  empty: 'with its seed left blank',
  peer: 'with the second member as its seed',
}
const NOTE_CHARS_MAX = 120
const ALL_ALIKE =
  "All members had the same command. Give each its {port} and a {seed} to join through, or give a command for each: swimbench run 'A' 'B' 'C'"

/** The command with which the member at this position was started, without our own wrappers and without secrets. */
export function commandOfMember(
  { program, protocol }: Subject,
  recipe: Recipe,
  { lives }: Pick<ProcessCluster, 'lives'>,
  index: number,
): string[] {
  const [life, { typedCommand, adapted }] = [lives[index], program]
  if (life === undefined || typedCommand === undefined || adapted === undefined) return []
  const member = adapted.member({
    ...sampleMember(protocol),
    addresses: [life.member],
    join: life.seeds ?? [],
    peers: lives.slice(0, index).map((one) => one.member),
    home: { index, dataDir: '{dataDir}' },
  })
  const words = commandWords(commandsIn(typedCommand)[commandIndexOf(typedCommand, member)] ?? '')
  const filling = { ...addressingOf(recipe), firstSeed: recipe.firstSeed, clusterKey: '{key}' }
  return [maskCommand(fillCommand(words, member, filling).map(shellWord).join(' '))]
}

/** The line between two attempts. `isFinal`: no row has passed, and `next` did best. */
export function retryNote(attempt: SeenAttempt, next: Recipe, isFinal: boolean): string {
  const { row, failure, seen } = attempt
  const words = failure.kind === 'exited' && (attempt.crashMessage() ?? attempt.lastWords()[0])
  const cause = `${asSentence(seen)}${words ? ` (${words.slice(0, NOTE_CHARS_MAX)})` : ''}.`
  const isMoved = isFinal || placeText(next) !== placeText(row)
  const seed = next.firstSeed && `the first member ${SEED_WORDS[next.firstSeed]}`
  if (isFinal) return `${cause} Starting them ${placeText(next)} again, which did best.`
  if (isMoved) return `${cause} Trying them ${placeText(next)}${seed ? `, and ${seed}` : ''}.`
  const again = next.firstSeed && failure.isOfFirst ? `it ${SEED_WORDS[next.firstSeed]}` : seed
  return `${cause} Trying ${again ?? 'the command as it was typed'}.`
}

/** Lists the attempts, as the advice of a cluster that did not form. */
export function attemptsText(
  tried: readonly SeenAttempt[],
  { typedCommand = '' }: MemberProgram,
): string {
  const outputs = tried.map((one) => one.lastWords().join('\n'))
  const ways = tried.flatMap(({ row, commands, seen }, index) => {
    const output = outputs[index] ?? ''
    const isSamePlace = index > 0 && placeText(row) === placeText(tried[index - 1]?.row ?? row)
    const isRepeated = output !== '' && output === outputs[index - 1]
    const lines = output === '' || isRepeated ? [] : output.split('\n')
    const end = isRepeated
      ? ', with the same output as above.'
      : lines.length > 0
        ? '. Its last output:'
        : '.'
    return [
      ...(isSamePlace ? [] : [`${asSentence(placeText(row))}:`]),
      ...commands.map((command) => `  $ ${command}`),
      `  ${asSentence(seen)}${end}`,
      ...lines.map((line) => `    ${line}`),
    ]
  })
  const mayNeedFounder =
    commandsIn(typedCommand).length === 1 &&
    typedSeedOf(typedCommand) !== undefined &&
    tried.every(({ failure }) => failure.isOfFirst && failure.kind !== 'hopeless')
  const founder = [
    'If the first member needs another command, give that one first:',
    `  swimbench run 'COMMAND OF THE FIRST MEMBER' ${quotedCommands(maskCommand(typedCommand))}`,
  ]
  const isAlike = commandsIn(typedCommand).length === 1 && typedCommand.match(PLACEHOLDER) === null
  const more = mayNeedFounder ? founder : isAlike ? [ALL_ALIKE] : []
  return ['This is what was tried.', ...ways.map((line) => `  ${line}`), ...more].join('\n')
}

/** The reason why the cluster did not form. */
export function attemptsSummary(tried: readonly SeenAttempt[]): string {
  const seen = new Set(tried.map((one) => one.seen))
  const ways = `each of the ${plural(tried.length, 'way')} that were tried`
  if (seen.size > 1) return `it failed in ${ways}`
  return `${[...seen].join()}${tried.length > 1 ? `, in ${ways}` : ''}`
}

/** Says how the first member ran, if that is not as it was typed. */
export function seedFindings(subject: Subject, recipe: Recipe, cluster: ProcessCluster): Finding[] {
  const { firstSeed } = recipe
  const typed = typedSeedOf(subject.program.typedCommand ?? '')
  if (firstSeed === undefined || typed === undefined || cluster.peers !== undefined) return []
  const command = commandOfMember(subject, recipe, cluster, 0).join()
  const message = `the first member did not start ${SEED_WORDS[typed]}, so it ran ${SEED_WORDS[firstSeed]}: ${command}`
  return [{ code: 'seed-changed', message, advice: null }]
}

function placeText({ place, ports, ownAddresses }: Recipe): string {
  const where = place === 'one-host' ? 'on one host' : 'on a host each'
  if (ownAddresses !== undefined) return `${where}, with the ports that they open`
  if (place !== 'one-host') return ports?.step ? `${where}, with a port each` : where
  if (ports?.first !== undefined) return `${where}, with the ports from ${ports.first} on`
  return ports?.step === 1 ? `${where}, with consecutive ports` : where
}
