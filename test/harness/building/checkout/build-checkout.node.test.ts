import assert from 'node:assert/strict'
import { readFileSync, writeFileSync } from 'node:fs'
import { delimiter, join } from 'node:path'
import { test } from 'node:test'
import { foldersOfBuild } from '../../../../harness/building/checkout/build-cache.ts'
import { buildCheckout } from '../../../../harness/building/checkout/build-checkout.ts'
import { buildProject } from '../../../../harness/building/checkout/build-project.ts'
import { beginCommand } from '../../../../harness/building/checkout/command-scope.ts'
import { resolveRevision } from '../../../../harness/building/checkout/revision.ts'
import { openedFolder, temporaryFolder } from '../../../support/temporary-folder.ts'
import { TinyRepository } from '../../../support/tiny-repository.ts'

test("a user's project is built with the user's Node, once in each command, and our agent with the harness's", async (t) => {
  await using folder = await temporaryFolder()
  const repository = await TinyRepository.create(folder.path)
  await using shared = await openedFolder()
  const log = join(shared.path, 'versions')
  const build = `node --version | tee -a ${log}`
  repository.commit({})
  const revision = await resolveRevision(repository.path, 'HEAD')
  const { PATH } = process.env
  t.after(() => Object.assign(process.env, { PATH }))
  process.env['PATH'] = [folder.path, PATH].join(delimiter)
  const useNode = (version: string) =>
    writeFileSync(join(folder.path, 'node'), `#!/bin/sh\necho ${version}`, { mode: 0o755 })
  const options = { signal: t.signal, observer: { note() {} }, cache: join(folder.path, 'cache') }
  const project = { repository: repository.path, subfolder: '', start: './member', build }
  useNode('v18.0.0')
  await buildProject(project, revision, options)
  await buildProject(project, revision, options)
  useNode('v19.0.0')
  beginCommand()
  await buildProject(project, revision, options)
  const make = (steps) => steps.run({ doing: '' }, 'sh', ['-c', build]).then(() => '')
  const folders = foldersOfBuild(options.cache, 'agent')
  await buildCheckout(repository.path, revision, { folders, node: 'harness', make }, options)
  assert.equal(readFileSync(log, 'utf8'), `v18.0.0\nv19.0.0\n${process.version}\n`)
})
