/** Gives every property test the same inputs on each run. `SEED=7 node test/main.ts unit` tries others. */
import * as fc from 'fast-check'

fc.configureGlobal({ seed: Number(process.env['SEED'] ?? 1) })
