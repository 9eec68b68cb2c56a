/** Chooses the next row of the table, from what the earlier ones showed. */
import { isDeepStrictEqual } from 'node:util'
import { arePlacedAlike, type Recipe } from './recipe.ts'

export type FailureKind =
  /** No other row can help: the program is missing, forks into the background or has run out of memory. */
  | 'hopeless'
  | 'exited'
  /** A member did not become ready within its deadline. */
  | 'late'
  /** A member sleeps without its port, after a call that nobody answered. */
  | 'waits'
  /** A member listens on other ports than the one that it was given. */
  | 'elsewhere'
  /** The members have a host each, and listen only on localhost. */
  | 'unreachable'
  /** No member has sent a packet to another. */
  | 'silent'
  /** Some have, and others have not. */
  | 'partly-silent'
  /** All have, and then none has sent another. */
  | 'fell-silent'
  /** The members share a host and exchange packets, but do not all report each other. */
  | 'unconverged'
  /** The members work, but close their sockets before their host shows whose they were. */
  | 'anonymous'

export type Failure = {
  readonly kind: FailureKind
  /** The first member is the one that failed, so its seed may be the cause. */
  readonly isOfFirst: boolean
}

export type Attempt = { readonly row: Recipe; readonly failure: Failure }

/** The failures after which a row may still be measured, from the best. The last two were given up before their deadline. */
const USABLE: readonly FailureKind[] = [
  'anonymous',
  'unconverged',
  'fell-silent',
  'partly-silent',
  'silent',
  'waits',
  'elsewhere',
]

/** Undefined if no row is left that could do better. */
export function nextRow(table: readonly Recipe[], tried: readonly Attempt[]): Recipe | undefined {
  const choosesPort = tried.some(({ failure }) => failure.kind === 'elsewhere')
  const open = table
    .map((row): Recipe => (choosesPort && row.ports ? { ...row, ownAddresses: 'unknown' } : row))
    .filter((row) => !tried.some((attempt) => rulesOut(attempt, row)))
  // A seed that the first member has accepted is likely to suit it elsewhere too.
  const accepted = tried.findLast(({ failure }) => !failure.isOfFirst)?.row
  return open.find((row) => accepted && row.firstSeed === accepted.firstSeed) ?? open[0]
}

/** The attempt to go back to if no row passes. Undefined if none kept its members alive. */
export function bestAttempt<One extends Attempt>(tried: readonly One[]): One | undefined {
  return USABLE.flatMap((kind) => tried.filter(({ failure }) => failure.kind === kind))[0]
}

function rulesOut({ row: tried, failure: { kind, isOfFirst } }: Attempt, row: Recipe): boolean {
  const isSamePlace = row.place === tried.place
  const isAlike = isSamePlace && isDeepStrictEqual(row.ownAddresses, tried.ownAddresses)
  // With a host each, the ports that members are given change nothing if they choose their own.
  const ignoresPorts = row.place === 'host-each' && row.ownAddresses !== undefined
  const isSamePlacement = isAlike && (ignoresPorts || arePlacedAlike(row, tried))
  const isSameSeed = row.firstSeed === tried.firstSeed
  if (isSamePlacement && isSameSeed) return true
  // The ports of the other members make no difference to the first, unless one of them is its seed.
  const isSameStart =
    isAlike && isSameSeed && row.ports?.first === tried.ports?.first && row.firstSeed !== 'peer'
  switch (kind) {
    case 'hopeless':
      return true
    case 'late':
      return isOfFirst || isSamePlacement
    case 'exited':
      return isOfFirst ? isSameStart : isSamePlacement && row.firstSeed === 'peer'
    case 'waits':
      // It would also wait for a peer that has not started.
      return isOfFirst ? isSameSeed || row.firstSeed === 'peer' : isSamePlacement
    case 'elsewhere':
      return false
    case 'unreachable':
    case 'anonymous':
    case 'unconverged':
      return isSamePlace
    default: {
      // A first member that is its own seed may be waiting for itself.
      const mayBeSeed = isOfFirst && tried.firstSeed === undefined && row.firstSeed !== 'peer'
      return isSamePlacement && !mayBeSeed
    }
  }
}
