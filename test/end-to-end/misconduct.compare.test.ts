/** The rows of `compare` in the table of misconduct. `misconduct.test.ts` has all others. */
import { isComparison, testModes } from '../support/misconduct/test-modes.ts'

await testModes(isComparison)
