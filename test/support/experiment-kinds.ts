/** A small call of each kind of experiment, for a mock executor. */
import { existsSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { performBisect } from '../../harness/bisect/perform-bisect.ts'
import { performCheck } from '../../harness/check/perform-check.ts'
import { performCompare } from '../../harness/compare/perform-compare.ts'
import { performField } from '../../harness/field/perform-field.ts'
import { performOverhead } from '../../harness/overhead/perform-overhead.ts'
import { performSimulate } from '../../harness/sweep/perform-simulate.ts'
import { FIELD_RUN, type mockContext, type Script, withRtt } from './mock-executor.ts'

export type Mock = ReturnType<typeof mockContext>
export type Call = { out: string; context: Mock; resume?: 'latest'; isChanged?: boolean }
export type Kind = {
  trials: number
  changed: RegExp
  isOurAgent?: boolean
  run(call: Call): Promise<object>
}

/** An adapter that needs a long warm-up. Nothing starts it. */
export function adapter(out: string, name = 'one'): string {
  const path = join(out, `${name}.mjs`)
  const text = `export default { name: '${name}', warmupMs: 7000, command: () => ['true'] }\n`
  if (!existsSync(path)) writeFileSync(path, text)
  return path
}

export function session(context: Mock) {
  const [runObserver, experimentContext] = [async () => context.observer, async () => context]
  return { signal: context.signal, isLive: false, note() {}, runObserver, experimentContext }
}

/** A resumed call gives only the id, and the one flag that it changes. */
function input({ out, resume, isChanged }: Call, first: object, change: object) {
  return { out, resume, ...(!resume && first), ...(isChanged && change) }
}

export async function compare(call: Call, names: string[], change: object = { nodes: 5 }) {
  const sides = call.resume ? [] : names.map((name) => adapter(call.out, name))
  const options = input(
    call,
    { blocks: 2, nodes: 4, serial: true, margin: '20%', duration: '3s' },
    change,
  )
  return (await performCompare(sides, options, session(call.context))).result
}

/** `repositoryFolder` has two commits on main, for the bisection. */
export const experimentKinds = (repositoryFolder: string): Record<string, Kind> => ({
  compare: {
    trials: 4,
    changed: /resumed: nodes: 4, now 5$/,
    run: (call) => compare(call, ['one', 'two']),
  },
  sweep: { trials: 6, changed: /--nodes/, run: (call) => compare(call, ['one', 'two', 'three']) },
  simulate: {
    trials: 5,
    changed: /--nodes/,
    isOurAgent: true,
    run: async (call) =>
      (await performSimulate(input(call, { runs: 5 }, { nodes: 5 }), session(call.context))).result,
  },
  bisect: {
    trials: 12,
    changed: /nodes: 4, now 5/,
    async run(call) {
      const options = input(
        call,
        { serial: true, nodes: 4, start: adapter(call.out) },
        { nodes: 5 },
      )
      const cwd = process.cwd()
      process.chdir(repositoryFolder)
      const ends = call.resume ? [] : ['main~1', 'main']
      const done = performBisect(ends, { ...options, explain: false }, session(call.context))
      return (await done.finally(() => process.chdir(cwd))).result
    },
  },
  field: {
    trials: 4,
    changed: /nodes: 8, now 5/,
    async run(call) {
      const options = input(call, { rounds: 1, jobs: 1, nodes: 8, name: 'mine' }, { nodes: 5 })
      const sides = call.resume ? [] : [adapter(call.out)]
      return (await performField(sides, options, session(call.context))).result
    },
  },
  overhead: {
    trials: 4,
    changed: /nodes: 4, now 5/,
    isOurAgent: true,
    run(call) {
      const { out: _, ...options } = input(call, { arm: 'spans-on', rounds: 2 }, { nodes: 5 })
      return performOverhead(options, session(call.context))
    },
  },
  check: {
    trials: 4,
    changed: /repairS: \d+, now 9/,
    async run(call) {
      const options = input(
        call,
        { case: 'crash,restart,churn,cut-link', attempts: 1 },
        { repairTime: '9s' },
      )
      return (
        await performCheck(
          call.resume ? undefined : adapter(call.out),
          options,
          session(call.context),
        )
      ).result
    },
  },
})

/** The candidate is twice as slow, with a little noise. */
export const usual: Script = ({ name, seed }) => ({
  ...FIELD_RUN,
  ...withRtt((name.includes('candidate') ? 2e-4 : 1e-4) * (1 + ((name.length * seed) % 7) / 1000)),
})
