import assert from 'node:assert/strict'
import { execFileSync } from 'node:child_process'
import { test } from 'node:test'
import { variablesFor } from '../../../../harness/cluster/processes/tool-launch.ts'
import { findProgram } from '../../../../harness/machine/command.ts'
import { temporaryFolder } from '../../../../harness/machine/files/temporary-folder.ts'
import { pythonLaunch } from '../../../../harness/profiles/python/hook-launch.ts'
import { openSubject } from '../../../../harness/subjects/subject.ts'

const skip = findProgram('python3') === undefined && 'python3 is not installed'

test('a script that replaces PYTHONPATH still loads the hook, and keeps its value', {
  skip,
}, async () => {
  await using folder = await temporaryFolder()
  const { program } = await openSubject("sh -c 'PYTHONPATH=/src python3 member.py {address}'")
  const env = { ...process.env, ...variablesFor(await pythonLaunch(folder.path, program)) }
  const code = 'import os; os.system("echo $PYTHONPATH $PATH; cat /proc/$PPID/task/*/comm")'
  const script = `PYTHONPATH=/src exec python3 -c '${code}'`
  const output = execFileSync('sh', ['-c', script], { env, encoding: 'utf8' })
  assert.match(output, /^\/src .*^swimbench$/ms)
  assert.ok(!output.includes(folder.path), output)
})
