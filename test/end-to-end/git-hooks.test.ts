/** Commands that git itself starts, with its repository and index in their environment. */
import assert from 'node:assert/strict'
import { writeFileSync } from 'node:fs'
import { describe, test } from 'node:test'
import { CHEAP_CLI, ENTRY } from '../support/cli.ts'
import { gitSandbox } from '../support/git-sandbox.ts'

const LAYOUTS = {
  'a clone': 'git clone -q lib user/work; cd user/work',
  'a linked worktree':
    'git clone -q lib user/main; git -C user/main worktree add -q ../work; cd user/work',
  'a submodule': 'repo user; submodule add "$TOP/lib" work; cd work',
}

const STARTERS = {
  'a hook': `cp "$TOP/gate" "$(git rev-parse --git-path hooks)/pre-commit"
    printf 3 > version; git commit -qam 'Version 3'`,
  'an alias': `version 3; git -c "alias.gate=!$TOP/gate" gate`,
  'rebase --exec': 'version 3; git rebase -q --exec "$TOP/gate" HEAD~1',
}

const COMMANDS = ['compare v1', 'check . --against v1 --case crash', 'bisect v1 HEAD']

/** The one file outside their checkouts that the sides may write. */
const BUILDS = 'seen'
/** For a side, this reports what it sees, changes all that git lets it change, and fails. */
const BUILD = `case $(git rev-parse --absolute-git-dir) in "$TOP"/user/*) exit 0;; esac
echo "$(cat version) $(git describe --tags)" $(printenv $(git rev-parse --local-env-vars)) >> "$TOP/${BUILDS}"
git config build.ran true; git tag -d v1; git branch built; git rm -q version; git stash -q; git gc -q --prune=now
exit 1`
const ADAPTER = `export default { name: 'mine', build: 'sh "$TOP/build"', command: () => ['true'] }`

/** Returns the sandbox after git has run the command. The files `before` and `after` list all of the user's files. */
async function runFromGit(layout, starter, command) {
  const box = await gitSandbox()
  const state = 'find "$TOP/user" -type f -exec cksum {} + | sort'
  const swimbench = [process.execPath, ...CHEAP_CLI, ENTRY].map((word) => `"${word}"`).join(' ')
  const call = `SWIMBENCH_WRITABLE="$TOP/${BUILDS}" sh -c 'echo $$ > "$TOP/pid"; exec "$@"' - ${swimbench} ${command} --out "$TOP/out" >> "$TOP/log" 2>&1; echo $? > "$TOP/code"`
  const gate = ['#!/bin/sh', `${state} > "$TOP/before"`, call, `${state} > "$TOP/after"`]
  writeFileSync(box.at('gate'), gate.join('\n'), { mode: 0o755 })
  writeFileSync(box.at('build'), BUILD)
  writeFileSync(box.at('adapter'), ADAPTER)
  box.sh('repo lib; cp ../adapter swimbench.adapter.ts; version 1; git tag v1')
  box.sh(`install -D /dev/null ${BUILDS}`)
  box.sh(`${layout}; version 2; ${starter}`)
  return box
}

function assertUnharmed(box) {
  assert.equal(box.read('after'), box.read('before'))
  const history = 'git fsck --no-dangling; git status -s; git show HEAD~1:version HEAD:version'
  assert.equal(box.sh(history, 'user/work'), '23')
}

// The commands rotate, so that each meets every layout and every starter.
for (const [row, [place, layout]] of Object.entries(LAYOUTS).entries()) {
  describe(`in ${place}`, () => {
    for (const [column, [name, starter]] of Object.entries(STARTERS).entries()) {
      const command = COMMANDS[(row + column) % COMMANDS.length]
      test(`${command} changes no byte when ${name} starts it`, async () => {
        await using box = await runFromGit(layout, starter, command)
        const builds = box.read(BUILDS).split('\n')
        assert.ok(builds.includes('1 v1'), box.read('log'))
        assertUnharmed(box)
      })
    }

    test(`SIGKILL in the middle of a checkout for ${COMMANDS[row]} changes no byte`, async () => {
      const filter = `git config filter.kill.smudge 'kill -9 $(cat "$TOP/pid"); cat'
        echo 'version filter=kill' > "$(git rev-parse --git-path info/attributes)"`
      await using box = await runFromGit(`${layout}; ${filter}`, STARTERS['a hook'], COMMANDS[row])
      assert.equal(box.read('code'), '137\n')
      assertUnharmed(box)
    })
  })
}

test('a working tree that only the environment connects with its repository is found', async () => {
  const starter = `mv .git ../store; printf edited > version
    git --git-dir=../store --work-tree=. -c "alias.gate=!$TOP/gate" gate`
  await using box = await runFromGit(LAYOUTS['a clone'], starter, "compare 'working tree' v1")
  assert.match(box.read(BUILDS), /^edited v1-2-g\w+$/m, box.read('log'))
  assert.equal(box.read('after'), box.read('before'))
})
