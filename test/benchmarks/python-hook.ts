/**
 * How much the profiler inside Python inflates small calls: the CPU time that it gives a function, as a multiple of that function's
 * own without it.
 *
 * `npm run bench -- python-hook [PYTHON…]`
 */
import { median } from 'simple-statistics'
import { runProgram, weightOf } from '../support/python-hook.ts'

const [PAIRS, ROUNDS] = [7, 100]
const FUNCTIONS = ['one_call', 'loop', 'small_calls', 'empty_calls']

for (const python of process.argv.length > 2 ? process.argv.slice(2) : ['python3']) {
  const pairs = []
  for (let pair = 0; pair < PAIRS; pair++)
    pairs.push({
      plain: await runProgram(python, ROUNDS, false),
      hooked: await runProgram(python, ROUNDS, true),
    })
  console.log(python)
  for (const name of FUNCTIONS) {
    const ratio = (timeOf: (hooked: (typeof pairs)[number]['hooked']) => number): string =>
      median(pairs.map(({ plain, hooked }) => timeOf(hooked) / (plain.ownS[name] ?? 0))).toFixed(2)
    const sampled = ratio(({ work }) => weightOf(work, new RegExp(`;${name}\\b`)))
    console.log(
      `  ${name.padEnd(12)} sampled ${sampled}, with the hook's own time ${ratio(({ ownS }) => ownS[name] ?? 0)}`,
    )
  }
}
