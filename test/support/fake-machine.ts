/** A healthy fake machine for tests of `doctor`. Each test overrides the facts that it examines. */
import type { Machine, Output } from '../../harness/machine/doctor/doctor-check.ts'

export type FakeMachine = Partial<Omit<Machine, 'read' | 'run' | 'packageVersion'>> & {
  readonly files?: Readonly<Record<string, string>>
  /** Output by command line. A program that is not listed counts as not installed. */
  readonly programs?: Readonly<Record<string, Partial<Output>>>
  /** Versions by name. */
  readonly packages?: Readonly<Record<string, string>>
}

export function fakeMachine({
  files = {},
  programs = {},
  packages = {},
  ...facts
}: FakeMachine = {}): Machine {
  return {
    platform: 'linux',
    nodeVersion: 'v24.21.0',
    cores: 8,
    memoryBytes: 16e9,
    memoryAvailableBytes: 12e9,
    loadAverage1m: 0.1,
    isRoot: false,
    read: (path) => files[path],
    mayOpen: async () => undefined,
    packageVersion: (name) => packages[name],
    async run(program, args) {
      const output = programs[[program, ...args].join(' ')]
      return output === undefined ? undefined : { code: 0, text: '', ...output }
    },
    ...facts,
  }
}
