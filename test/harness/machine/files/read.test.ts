import assert from 'node:assert/strict'
import { mkdir, truncate, writeFile } from 'node:fs/promises'
import { createServer } from 'node:net'
import { join } from 'node:path'
import { describe, test } from 'node:test'
import { runCommand } from '../../../../harness/machine/command.ts'
import { isRegular, linesIn, readText } from '../../../../harness/machine/files/read.ts'
import { temporaryFolder } from '../../../support/temporary-folder.ts'

async function allLines(path: string): Promise<string[]> {
  const lines: string[] = []
  for await (const line of linesIn(path)) lines.push(line)
  return lines
}

describe('a file is read', () => {
  test('as one text, or line by line', async () => {
    await using folder = await temporaryFolder()
    const path = join(folder.path, 'file')
    await writeFile(path, 'one\ntwo ü\n')
    assert.equal(await readText(path), 'one\ntwo ü\n')
    assert.equal(isRegular(path), true)
    assert.deepEqual(await allLines(path), ['one', 'two ü'])
  })

  test('only if it is a regular file: a pipe, a socket and a folder are rejected at once', async () => {
    await using folder = await temporaryFolder()
    const pipe = join(folder.path, 'pipe')
    const socket = join(folder.path, 'socket')
    const inner = join(folder.path, 'folder')
    assert.equal((await runCommand('mkfifo', [pipe])).exit.code, 0)
    await mkdir(inner)
    const server = createServer()
    await new Promise<void>((resolve) => server.listen(socket, resolve))
    try {
      for (const path of [pipe, socket, inner]) {
        assert.equal(isRegular(path), false)
        await assert.rejects(readText(path), /not a regular file/, path)
        await assert.rejects(allLines(path), /not a regular file/, path)
      }
    } finally {
      server.close()
    }
  })

  test('only if there is room for it in memory', async () => {
    await using folder = await temporaryFolder()
    const path = join(folder.path, 'huge')
    await writeFile(path, '')
    await truncate(path, 2 ** 40)
    await assert.rejects(readText(path), /TiB.*256 MiB/)
  })
})
