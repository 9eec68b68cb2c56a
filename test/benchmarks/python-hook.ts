/**
 * How much the profiler inside Python inflates small calls: the CPU time that it gives a function, as a multiple of that function's
 * own without it. Also the RTT of a member in which it is dormant, as a multiple of that of a member without it.
 *
 * `npm run bench -- python-hook [PYTHON…]`
 */
import { execFileSync } from 'node:child_process'
import { join } from 'node:path'
import { median } from 'simple-statistics'
import { pythonLaunch } from '../../harness/profiles/python/hook-launch.ts'
import { programOf, runProgram, weightOf } from '../support/python-hook.ts'
import { temporaryFolder } from '../support/temporary-folder.ts'

const [PAIRS, ROUNDS] = [7, 100]
const ECHO = join(import.meta.dirname, '../fixtures/python-hook/echo.py')
const FUNCTIONS = ['one_call', 'loop', 'small_calls', 'empty_calls']

for (const python of process.argv.length > 2 ? process.argv.slice(2) : ['python3']) {
  const pairs = []
  for (let pair = 0; pair < PAIRS; pair++)
    pairs.push({
      plain: await runProgram(python, ROUNDS, false),
      hooked: await runProgram(python, ROUNDS, true),
    })
  console.log(python)
  await using folder = await temporaryFolder()
  await pythonLaunch(folder.path, programOf(python))
  const ratios: number[] = JSON.parse(execFileSync(python, [ECHO, folder.path]).toString())
  const figures = [median(ratios), Math.min(...ratios), Math.max(...ratios)].map((one) =>
    one.toFixed(3),
  )
  console.log(`  RTT with the dormant hook ${figures[0]}, from ${figures[1]} to ${figures[2]}`)
  for (const name of FUNCTIONS) {
    const ratio = (timeOf: (hooked: (typeof pairs)[number]['hooked']) => number): string =>
      median(pairs.map(({ plain, hooked }) => timeOf(hooked) / (plain.ownS[name] ?? 0))).toFixed(2)
    const sampled = ratio(({ work }) => weightOf(work, new RegExp(`;${name}\\b`)))
    console.log(
      `  ${name.padEnd(12)} sampled ${sampled}, with the hook's own time ${ratio(({ ownS }) => ownS[name] ?? 0)}`,
    )
  }
}
