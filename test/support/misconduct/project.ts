/** The user's repository in the table of misconduct. Each commit has another version of a virtual member program. */
import { writeFileSync } from 'node:fs'
import { gitSandbox } from '../git-sandbox.ts'

/** The commits from the oldest on, each with a tag of its name. */
const COMMITS = ['base', 'middle', 'tip'] as const
export type Commit = (typeof COMMITS)[number]

/** `bisect --case` derives its seeds from each commit's hash, so the hashes must not depend on the clock. */
const FIXED_DATES =
  'export GIT_AUTHOR_DATE=2024-01-01T00:00:00Z GIT_COMMITTER_DATE=2024-01-01T00:00:00Z'

/** For `--schedule`: the last member's packets are a little late. */
const SCHEDULE = {
  schemaVersion: 1,
  seed: 1,
  members: 4,
  features: {},
  steps: [{ kind: 'delay', atMs: 1000, forMs: 4000, members: [4], amount: 10 }],
}

const adapter = (fields: string): string => `export default {
  name: 'gossiper',
  command: ({ address, seeds, protocol }) => [
    './member',
    ...['--bind', address, '--config', JSON.stringify(protocol)],
    ...seeds.flatMap((seed) => ['--join', seed]),
  ],
  presets: ['lan'],
  settings: ['probeIntervalMs', 'relayCount', 'antiEntropyMs'],
  updates: { delivery: 'latest' },
  ${fields}
}
`

/** `plain` has a wire format of its own. `peered` claims memberlist's, which scripted peers need. */
export async function projects() {
  const sandbox = await gitSandbox()
  for (const [name, fields] of [
    ['plain', ''],
    ['peered', "decoder: 'memberlist',"],
  ] as const) {
    sandbox.sh(`repo ${name}; touch member; chmod +x member`)
    writeFileSync(sandbox.at(name, 'swimbench.adapter.ts'), adapter(fields))
    writeFileSync(sandbox.at(name, 'schedule.json'), JSON.stringify(SCHEDULE))
    const commits = COMMITS.map((one) => `printf ${one} > member; version ${one}; git tag ${one}`)
    sandbox.sh([FIXED_DATES, ...commits].join('\n'), name)
  }
  return sandbox
}
