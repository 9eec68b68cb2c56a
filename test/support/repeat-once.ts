/**
 * For smoke tests of other people's programs, which no seed repeats. A defect fails both attempts, while a chance of one
 * in a hundred becomes one in 10,000. The first failure is printed in any case.
 */
import { messageOf } from '../../harness/machine/errors.ts'

export async function repeatOnce<Result>(
  name: string,
  attempt: () => Promise<Result>,
  print: (text: string) => void = console.log,
): Promise<Result> {
  try {
    return await attempt()
  } catch (error) {
    print(`repeating ${name}: ${messageOf(error).slice(0, 4000)}`)
    return await attempt()
  }
}
