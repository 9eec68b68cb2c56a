import assert from 'node:assert/strict'
import { mkdirSync, mkdtempSync, readFileSync, rmSync, symlinkSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { dirname, join } from 'node:path'
import { buffer } from 'node:stream/consumers'
import { after, describe, test } from 'node:test'
import { gzipSync, zstdCompressSync } from 'node:zlib'
import { pack } from 'tar-stream'
import type { Observation } from '../../../analysis/records/observation.ts'
import { readInputs } from '../../../harness/explain/read-inputs.ts'
import type { ReadLogs } from '../../support/read-logs.ts'

type Files = Readonly<Record<string, string | Buffer>>

const MESSAGE = '[INFO] memberlist: Suspect fir has failed, no acks received\n'
const LINE = `2019-03-09T10:00:00Z ${MESSAGE}`
const LOGS: Files = {
  'ash/consul.log': LINE.repeat(1000),
  'ash/consul.log.1.gz': gzipSync(LINE),
  'elm/consul.log.zst': zstdCompressSync(LINE),
  'elm/empty': '',
  'elm/raft.db': Buffer.alloc(99_000, 1),
}
const fixture = (path: string): Buffer =>
  readFileSync(new URL(`../../fixtures/${path}`, import.meta.url))

function tar(files: Files): Promise<Buffer> {
  const archive = pack()
  for (const [name, content] of Object.entries(files)) archive.entry({ name }, content)
  archive.finalize()
  return buffer(archive)
}

async function read(...paths: string[]): Promise<ReadLogs> {
  const observations: Observation[] = []
  return {
    observations,
    coverage: await readInputs(paths, { keys: [], observe: (one) => observations.push(one) }),
  }
}

function counts({ observations }: ReadLogs): Record<string, number> {
  return Object.fromEntries(
    Array.from(
      Map.groupBy(observations, ({ observer }) => observer),
      ([name, own]) => [name, own.length],
    ),
  )
}

describe('reading inputs', () => {
  const root = mkdtempSync(join(tmpdir(), 'swimbench-inputs-'))
  after(() => rmSync(root, { recursive: true }))
  function folder(files: Files): string {
    const path = mkdtempSync(join(root, 'case'))
    for (const [name, content] of Object.entries(files)) {
      mkdirSync(dirname(join(path, name)), { recursive: true })
      writeFileSync(join(path, name), content)
    }
    return path
  }

  test('a folder and its nested archives give the same observations', async () => {
    const bundle = gzipSync(await tar(LOGS))
    for (const files of [LOGS, { bundle }, { outer: await tar({ bundle }) }]) {
      assert.deepEqual(counts(await read(folder(files))), { ash: 1001, elm: 1 })
    }
  })

  test('an empty log that the user named is a blind spot, unless it was just rotated', async () => {
    const files = { 'ash.log': '', 'ash.log.1': LINE, 'elm.log': '' }
    const path = folder(files)
    const { coverage } = await read(...Object.keys(files).map((name) => join(path, name)))
    assert.deepEqual(
      coverage.flatMap(({ source, warnings }) => (warnings[0]?.isBlindSpot ? source : [])),
      [join(path, 'elm.log')],
    )
  })

  test('a zip file is read, also inside another archive', async () => {
    const zip = fixture('logs.zip')
    for (const files of [{ zip }, { outer: await tar({ zip }) }]) {
      assert.deepEqual(counts(await read(folder(files))), { ash: 3, birch: 3, cedar: 3 })
    }
  })

  test('a file reached twice is read once', async () => {
    const path = folder({ 'ash.log': LINE })
    symlinkSync(path, join(path, 'loop'))
    assert.deepEqual(counts(await read(path, join(path, 'ash.log'))), { ash: 1 })
  })

  test('captures in an archive are read together with its logs', async () => {
    const files = { 'ash.log': LINE, capture: fixture('flapping/tcpdump-lo.pcap.gz') }
    const packed = await read(folder({ bundle: await tar(files) }))
    assert.deepEqual(
      packed.coverage.map(({ unit, understood }) => [unit, understood > 0]),
      [
        ['lines', true],
        ['packets', true],
      ],
    )
    assert.deepEqual(counts(packed), counts(await read(folder(files))))
  })

  test('a log without a year takes it from the other logs', async () => {
    const { observations } = await read(folder({ a: `Mar  9 10:00:00 ${MESSAGE}`, b: LINE }))
    assert.deepEqual(
      observations.map(({ atS }) => atS),
      [1552125600, 1552125600],
    )
  })

  test('a truncated file yields what it has, and a blind spot', async () => {
    const cutTar = (await tar({ ash: LINE.repeat(20) })).subarray(0, 512 + 9 * LINE.length)
    for (const ash of [gzipSync(LINE.repeat(9)).subarray(0, -8), cutTar]) {
      const result = await read(folder({ ash }))
      assert.deepEqual(counts(result), { ash: 9 })
      assert.equal(result.coverage.at(-1)?.warnings[0]?.isBlindSpot, true)
    }
  })

  test('input beyond a limit, or with nothing readable, is refused', async () => {
    const nested = Array.from({ length: 7 }).reduce<Buffer>(
      (inner) => gzipSync(inner),
      Buffer.from(LINE),
    )
    const repetitive = Buffer.concat(Array(100).fill(gzipSync(Buffer.alloc(2 ** 20, 'a'))))
    for (const files of [{ nested }, { repetitive }, { journal: 'LPKSHHRH' }, {}]) {
      await assert.rejects(read(folder(files)), { name: 'UserError', exitCode: 2 })
    }
    await assert.rejects(read(join(root, 'missing')), { exitCode: 2 })
  })

  test('progress is reported, and reading can be interrupted', async () => {
    const stop = new AbortController()
    const options = {
      keys: [],
      observe: () => {},
      signal: stop.signal,
      onProgress: () => stop.abort(),
    }
    await assert.rejects(readInputs([folder(LOGS)], options), { exitCode: 130 })
  })
})

test('a URL in place of a path is refused without its password', async () => {
  await assert.rejects(
    readInputs(['https://me:madeUp1@logs.example/a'], { keys: [], observe() {} }),
    {
      message: 'there is no file https://[redacted]@logs.example/a',
    },
  )
})
