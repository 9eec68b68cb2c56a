/**
 * A command without `--seed` draws its seed from `randomInt`. In a worker, each file gets the same draws on every run, so
 * a test on virtual time or on the mock executor cannot fail by chance. `SEED=7` gives other draws.
 */
import crypto from 'node:crypto'
import { syncBuiltinESMExports } from 'node:module'
import { seededRandom } from '../../agent/runtime/random.ts'
import { replaceProperty } from '../support/replace-property.ts'

export function fixDefaultSeeds(): Disposable {
  const random = seededRandom(Number(process.env['SEED'] ?? 1), 0)
  const randomInt = (first: number, second?: number): number => {
    const [min, max] = second === undefined ? [0, first] : [first, second]
    return min + Math.floor(random() * (max - min))
  }
  const replaced = new DisposableStack()
  replaced.defer(syncBuiltinESMExports)
  replaced.use(replaceProperty(crypto, 'randomInt', randomInt))
  syncBuiltinESMExports()
  return replaced
}
