/** Runs a table of commands, and reduces each result to what a script would act on. */
import { cpSync, readdirSync } from 'node:fs'
import { join } from 'node:path'
import { type Release, unpackStored } from './releases.ts'

/** A row of `verdicts.json`. The command runs with `--json`. */
export type Row = { readonly command: string; readonly exit: number; readonly verdict?: object }

const FIXTURES = join(import.meta.dirname, '../fixtures')

/** Fills a working directory with the release's stored data, and with the inputs that all releases share. */
export function prepareFolder(release: Release, folder: string): void {
  unpackStored(release, folder)
  cpSync(join(FIXTURES, 'released/inputs'), join(folder, 'inputs'), { recursive: true })
  for (const name of ['flapping', 'udp-blocked']) {
    for (const file of readdirSync(join(FIXTURES, name)).filter((one) =>
      /\.(?:log|pcapng)/.test(one),
    ))
      cpSync(join(FIXTURES, name, file), join(folder, 'inputs', name, file))
  }
}

export function rowOf(command: string, exit: number, stdout: string): Row {
  const { verdict, status, outcome, culprit, thresholds, cases, findings } = JSON.parse(
    stdout || '{}',
  )
  const fields = {
    verdict,
    status,
    outcome,
    culprit: culprit?.sha,
    thresholds: thresholds?.map(({ isMet }) => isMet),
    cases: cases?.map(({ name, result }) => `${name} ${result}`),
    members: findings?.map(({ member = 'no member' }) => member).sort(),
    causes: findings
      ?.flatMap(({ member = 'no member', cause }) => (cause ? `${member}: ${cause}` : []))
      .sort(),
  }
  const present = Object.entries(fields).filter(
    ([, value]) => value !== undefined && value.length !== 0,
  )
  return { command, exit, ...(present.length > 0 && { verdict: Object.fromEntries(present) }) }
}
