/** Detects a C compiler. Tests that compile C programs are skipped without one. */
import { findProgram } from '../../harness/machine/command.ts'
import { C_COMPILERS } from '../benchmarks/rtt/c-program.ts'

const isThere = C_COMPILERS.some((name) => findProgram(name) !== undefined)

/** The reason to skip tests that compile C, with the remedy, or false. */
export const C_COMPILER_MISSING: string | false = isThere
  ? false
  : 'there is no C compiler: sudo apt-get install gcc libc6-dev'
