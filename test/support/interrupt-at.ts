import type { CliOptions } from './cli.ts'

/** An `onOutput` that sends one SIGINT when stderr matches. A second one would end the command at once. */
export function interruptAt(pattern: RegExp): NonNullable<CliOptions['onOutput']> {
  let isSent = false
  return ({ stderr }, kill) => {
    if (isSent || !pattern.test(stderr)) return
    isSent = true
    kill('SIGINT')
  }
}
