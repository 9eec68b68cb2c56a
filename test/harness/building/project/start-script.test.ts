import assert from 'node:assert/strict'
import { writeFile } from 'node:fs/promises'
import { join } from 'node:path'
import { test } from 'node:test'
import { commandsOfScript } from '../../../../harness/building/project/start-script.ts'
import { temporaryFolder } from '../../../support/temporary-folder.ts'

/** Each command as its folder and its words. `HERE` stands for the script's folder. */
const SCRIPTS: [string, string[][]][] = [
  [
    'exec ./m --peers "a;b" --tag "x #1" # why',
    [['/in', './m', '--peers', 'a;b', '--tag', 'x #1']],
  ],
  ["./m\\ n '$A'/x >log 2>&1 &", [['/in', './m n', '$A/x']]],
  ['cat <<E\n./not-run\nE', [['/in', 'cat']]],
  [
    '(cd sub && ./a); ./b',
    [
      ['/in/sub', './a'],
      ['/in', './b'],
    ],
  ],
  [`cd "\${0%/*}"; main() { ./a; }`, [['HERE', './a']]],
  [
    'D=`dirname "$(readlink -f "$0")"`; while :; do $D/a; done',
    [
      ['/in', ':'],
      ['/in', 'HERE/a'],
    ],
  ],
]

test('a script is divided into commands as a shell divides it', async () => {
  await using folder = await temporaryFolder()
  const path = join(folder.path, 'start.sh')
  for (const [script, expected] of SCRIPTS) {
    await writeFile(path, script)
    const commands = commandsOfScript(path, '/in').map(({ cwd, words }) =>
      [cwd, ...words].map((word) => word.replace(folder.path, 'HERE')),
    )
    assert.deepEqual(commands, expected, script)
  }
})
