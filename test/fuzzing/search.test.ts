/** Fuzzes each decoder and parser with the same inputs on every machine. `npm run fuzz` tries others, and also times them. */
import assert from 'node:assert/strict'
import { describe, test } from 'node:test'
import { fuzzSeed, takesUntimed } from './fuzz.ts'
import { TARGETS, type TargetName } from './targets.ts'

const SEED = 1
const MUTATIONS = 800
const SWELLINGS = 16
/** These decoders read packets from the network, and are quick enough for many more inputs. */
const PACKET_DECODERS = ['datagram', 'state', 'memberlist', 'memberlist-stream']

describe('a short search finds no failing input for', () => {
  for (const name of Object.keys(TARGETS) as TargetName[]) {
    test(`${name}: npm run fuzz -- --target ${name} --seed ${SEED}`, async () => {
      const times = PACKET_DECODERS.includes(name) ? 10 : 1
      const [mutations, swellings] = [times * MUTATIONS, times * SWELLINGS]
      const tried = await fuzzSeed(
        TARGETS[name],
        SEED,
        { inputs: mutations },
        { inputs: swellings },
        takesUntimed,
      )
      assert.equal(tried, mutations + swellings)
    })
  }
})

test('a search reports the input on which a target throws', async () => {
  const [target] = Object.values(TARGETS)
  const check = () => assert.fail('planted')
  const search = fuzzSeed({ ...target, check }, SEED, { inputs: 5 }, { inputs: 1 }, takesUntimed)
  await assert.rejects(search, {
    name: 'Counterexample',
    message: /planted.*The input: "/s,
  })
})
