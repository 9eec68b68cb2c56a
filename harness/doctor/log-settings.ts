/** The usual ways to make a program log its peers, and which of them can work in its language runtime. */
import { findProgram } from '../machine/command.ts'
import type { Runtime } from '../profiles/process-runtime.ts'
import type { Launch } from './logged-cluster.ts'
import type { Environment } from './starting-adapter.ts'

/** Groups of settings, the least verbose first. `runtime` is undefined if it could not be seen. */
export function logSettings(runtime: Runtime | undefined): Launch[][] {
  const atLevel = (level: string): Launch[] => [
    ...unbuffered(runtime),
    ...levelVariables(runtime).map((name) => ({ environment: { [name]: level } })),
  ]
  return [atLevel('info'), [...atLevel('debug'), { environment: { DEBUG: '*' } }]]
}

/** Python and the C library hold back what a program prints to a pipe, until there are several kilobytes of it. */
export function unbuffered(runtime: Runtime | undefined): Launch[] {
  const mayBe = (one: Runtime): boolean => runtime === undefined || runtime === one
  return [
    ...(mayBe('python') ? [{ environment: { PYTHONUNBUFFERED: '1' } }] : []),
    ...(mayBe('native') && findProgram('stdbuf')
      ? [{ environment: {}, prefix: ['stdbuf', '-oL'] }]
      : []),
  ]
}

/** A setting in the user's shell belongs in the adapter, because later commands may run without it. */
export function inheritedSettings(runtime: Runtime | undefined): Environment {
  const names = [...levelVariables(runtime), ...(runtime === 'python' ? ['PYTHONUNBUFFERED'] : [])]
  return Object.fromEntries(
    names.flatMap((name) => {
      const value = process.env[name]
      return value ? [[name, value]] : []
    }),
  )
}

export function together(settings: readonly Launch[]): Launch {
  return {
    environment: Object.assign({}, ...settings.map(({ environment }) => environment)),
    prefix: settings.flatMap(({ prefix = [] }) => prefix),
  }
}

/** As in `RUST_LOG=info`. */
export function describeLaunch({ environment, prefix = [] }: Launch): string {
  return [...Object.entries(environment).map((pair) => pair.join('=')), ...prefix].join(' ')
}

function levelVariables(runtime: Runtime | undefined): string[] {
  return runtime === undefined || runtime === 'native' ? ['RUST_LOG', 'LOG_LEVEL'] : ['LOG_LEVEL']
}
