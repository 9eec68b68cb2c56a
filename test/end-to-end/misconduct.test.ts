/**
 * Crosses every mode that judges a cluster with every kind of misconduct. The commands are real down to the system calls
 * that start a process, and run on a virtual machine. `test/support/misconduct/modes.ts` has the table.
 */
import { isComparison, testModes } from '../support/misconduct/test-modes.ts'

await testModes((name) => !isComparison(name))
