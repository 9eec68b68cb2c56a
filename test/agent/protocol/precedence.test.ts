import assert from 'node:assert/strict'
import { describe, test } from 'node:test'
import * as fc from 'fast-check'
import type { Status } from '../../../agent/protocol/message.ts'
import {
  areFarApart,
  INCARNATION_MAX,
  incarnationAfter,
  supersedes,
} from '../../../agent/protocol/precedence.ts'

const claim = fc.record({
  status: fc.constantFrom<Status>('alive', 'suspect', 'dead', 'left'),
  incarnation: fc.nat({ max: 3 }),
})

describe('a member update', () => {
  test('replaces an older incarnation even when it is less severe', () => {
    const known = { status: 'dead', incarnation: 1 } as const
    assert.equal(supersedes({ status: 'alive', incarnation: 2 }, known), true)
  })

  test('of the same incarnation never lifts a suspicion', () => {
    const known = { status: 'suspect', incarnation: 1 } as const
    assert.equal(supersedes({ status: 'alive', incarnation: 1 }, known), false)
  })

  test('never replaces itself', async () => {
    await fc.assert(fc.property(claim, (one) => !supersedes(one, one)))
  })

  test('either replaces a different update or is replaced by it, never both', async () => {
    await fc.assert(
      fc.property(claim, claim, (one, other) => {
        const isSame = one.status === other.status && one.incarnation === other.incarnation
        return isSame || supersedes(one, other) !== supersedes(other, one)
      }),
    )
  })

  test('has transitive precedence', async () => {
    await fc.assert(
      fc.property(claim, claim, claim, (a, b, c) => {
        return !(supersedes(b, a) && supersedes(c, b)) || supersedes(c, a)
      }),
    )
  })

  test('in any order of arrival leaves the same view', async () => {
    const news = fc
      .array(claim, { minLength: 1 })
      .chain((claims) =>
        fc.tuple(fc.constant(claims), fc.shuffledSubarray(claims, { minLength: claims.length })),
      )
    await fc.assert(
      fc.property(news, ([claims, shuffled]) => {
        const settle = (arriving: typeof claims): string => {
          const { status, incarnation } = arriving.reduce((known, update) =>
            supersedes(update, known) ? update : known,
          )
          return `${status}@${incarnation}`
        }
        assert.equal(settle(claims), settle(shuffled))
      }),
    )
  })
})

describe('no claim about a member is final:', () => {
  const anyClaim = fc.record({
    status: fc.constantFrom<Status>('alive', 'suspect', 'dead', 'left'),
    incarnation: fc.oneof(
      fc.nat({ max: 300 }),
      fc.maxSafeNat(),
      fc.nat({ max: 300 }).map((below) => INCARNATION_MAX - below),
    ),
  })

  test('the member refutes any, and the same claim cannot undo that', async () => {
    await fc.assert(
      fc.property(anyClaim, (claim) => {
        const refutation = {
          status: 'alive',
          incarnation: incarnationAfter(claim.incarnation),
        } as const
        // A member whose known incarnation is far from the claim queries the subject, and accepts its response.
        assert.ok(supersedes(refutation, claim) || areFarApart(refutation, claim))
        assert.equal(supersedes(claim, refutation), false)
      }),
    )
  })

  test('precedence nevertheless has no cycles', async () => {
    await fc.assert(
      fc.property(fc.array(anyClaim, { minLength: 2, maxLength: 200 }), (claims) => {
        const [first, ...others] = claims as [(typeof claims)[0], ...typeof claims]
        const chain = [first]
        for (const next of others) {
          if (supersedes(next, chain.at(-1) ?? first)) chain.push(next)
        }
        for (const [at, one] of chain.entries()) {
          for (const later of chain.slice(at)) assert.equal(supersedes(one, later), false)
        }
      }),
    )
  })
})
