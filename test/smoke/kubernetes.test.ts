/** Skipped unless the programs are installed (conda-forge: kubernetes-server, kubernetes-client, etcd, go). */
import assert from 'node:assert/strict'
import { spawnSync } from 'node:child_process'
import { join } from 'node:path'
import { test } from 'node:test'
import { buildMember } from '../../harness/building/libraries/build-member.ts'
import { findProgram, runCommand } from '../../harness/machine/command.ts'
import { library } from '../../harness/subjects/dskit/dskit.ts'
import { TIMEOUT_MS } from '../support/cli.ts'
import { builtOrSkipped } from './subjects.ts'

const PROGRAMS = ['kubectl', 'kube-apiserver', 'etcd', 'unshare', 'ip']
const UNSHARE = ['--map-root-user', '--net']

test('explain diagnoses pods through a real API server', async (t) => {
  const missing = PROGRAMS.filter((name) => findProgram(name) === undefined)
  if (missing.length > 0) return t.skip(`${missing.join(', ')} not installed`)
  if (spawnSync('unshare', [...UNSHARE, 'true']).status !== 0)
    return t.skip('network namespaces are not permitted')
  const built = await builtOrSkipped(t, buildMember(library, undefined, console.log))
  if (built === undefined) return
  const script = [join(import.meta.dirname, 'kubernetes.ts'), join(built.folder, 'dskit')]
  const { exit, stdout, stderr } = await runCommand(
    'unshare',
    [...UNSHARE, process.execPath, ...script],
    { timeoutMs: TIMEOUT_MS },
  )
  assert.equal(exit.code, 0, stdout + stderr)
})
