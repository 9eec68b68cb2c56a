/** Parses a job's arguments with oclif, outside of any command. */
import { Flags, type Interfaces, Parser } from '@oclif/core'

/** They only affect how a command prints its result. */
const OUTPUT_FLAGS = { json: Flags.boolean(), full: Flags.boolean() }

type Parsed<F, A> = Pick<Interfaces.ParserOutput, 'metadata' | 'raw'> & {
  readonly flags: Interfaces.InferredFlags<F>
  readonly args: Interfaces.InferredArgs<A>
}

export async function parseArguments<F extends Interfaces.FlagInput, A extends Interfaces.ArgInput>(
  argv: readonly string[],
  flags: F,
  args?: A,
): Promise<Parsed<F, A>> {
  const input: Interfaces.FlagInput = { ...OUTPUT_FLAGS, ...flags }
  return (await Parser.parse([...argv], { flags: input, args: args ?? {} })) as unknown as Parsed<
    F,
    A
  >
}
