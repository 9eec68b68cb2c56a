/** Refuses a command line whose output would replace one of its inputs. */
import type { Interfaces } from '@oclif/core'
import type { OutputOption } from '../../pages/output-formats.ts'
import { refuseInputsAsOutputs, refuseSwallowedInput } from '../../pages/refuse-outputs.ts'

/** `tokens` are the arguments and flags in the order in which they were typed. */
export async function refuseWrongOutputs(
  tokens: Interfaces.ParserOutput['raw'],
  isOutput: (flag: string) => flag is OutputOption,
): Promise<void> {
  const args = tokens.flatMap(({ type, input }) => (type === 'arg' ? [input] : []))
  const outputs: Partial<Record<OutputOption, string>> = {}
  const otherValues: string[] = []
  for (const [index, token] of tokens.entries()) {
    if (token.type !== 'flag') continue
    if (!isOutput(token.flag)) {
      otherValues.push(token.input)
      continue
    }
    outputs[token.flag] = token.input
    const next = tokens[index + 1]
    if (args.length === 0 || next?.type === 'arg')
      await refuseSwallowedInput(
        token.flag,
        token.input,
        next?.type === 'arg' ? next.input : undefined,
      )
  }
  await refuseInputsAsOutputs(args, { ...outputs, otherValues })
}
