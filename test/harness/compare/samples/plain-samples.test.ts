import assert from 'node:assert/strict'
import { mkdir, writeFile } from 'node:fs/promises'
import { join } from 'node:path'
import { describe, test } from 'node:test'
import { readPlainSamples } from '../../../../harness/compare/samples/plain-samples.ts'
import { isPlainSamples } from '../../../../harness/compare/samples/sample-source.ts'
import { UserError } from '../../../../harness/machine/errors.ts'
import { cliInProcess } from '../../../support/cli-in-process.ts'
import { temporaryFolder } from '../../../support/temporary-folder.ts'

async function readFrom(files: Readonly<Record<string, string>>, argument: string) {
  await using folder = await temporaryFolder()
  for (const [name, text] of Object.entries(files)) {
    await writeFile(join(folder.path, name), text)
  }
  return await readPlainSamples(argument.replace('=', `=${folder.path}/`))
}

function refusing(message: RegExp, suggestion = /./) {
  return (error: unknown) => {
    assert.ok(error instanceof UserError)
    assert.match(error.message, message)
    assert.match(error.suggestion ?? '', suggestion)
    return true
  }
}

describe('an argument', () => {
  test('with a label names plain samples', () => {
    for (const argument of ['main=a.txt', 'main:ms=a.txt', 'old build=x/*.txt', 'a=b=c']) {
      assert.ok(isPlainSamples(argument), argument)
    }
  })

  test('without a label does not, nor does the name of an existing file', async () => {
    for (const argument of [
      'main',
      'results/a=b',
      '=a.txt',
      'main=',
      'HEAD~1',
      'LOG=info ./member {address}',
    ]) {
      assert.ok(!isPlainSamples(argument), argument)
    }
    await using folder = await temporaryFolder()
    await mkdir(join(folder.path, 'a=b'))
    assert.ok(!isPlainSamples(join(folder.path, 'a=b')))
  })
})

describe('plain samples', () => {
  test('in one file give a run for each number', async () => {
    const { side, quantities, about, problems } = await readFrom(
      { 'a.txt': '1.5\n2\r\n# end\n' },
      'main:ms=a.txt',
    )
    assert.equal(side.label, 'main')
    assert.deepEqual(
      side.runs.map(({ id, values }) => [id, values['value']]),
      [
        ['#1', 0.0015],
        ['#2', 0.002],
      ],
    )
    assert.equal(quantities[0]?.unit, 'seconds')
    assert.equal(about, '2 numbers, each treated as the result of one run')
    assert.deepEqual(problems, [])
  })

  test('in a file with lists give a run for each list', async () => {
    const { side, about } = await readFrom({ 'a.json': '{"runs": [[1, 2], [3]]}' }, 'main=a.json')
    assert.deepEqual(
      side.runs.map(({ id, values }) => [id, values['mean']]),
      [
        ['a.json[0]', 1.5],
        ['a.json[1]', 3],
      ],
    )
    assert.equal(about, '2 lists, each treated as the samples of one run')
  })

  test('from a pattern give a run for each file, in numeric order', async () => {
    const files = {
      'run-10.txt': '3\n',
      'run-2.txt': '1\n2\n',
      'run-1.json': '[5]',
      'other.txt': '9',
    }
    const { side } = await readFrom(files, 'main=run-*')
    assert.deepEqual(
      side.runs.map(({ id, values }) => [id, values['mean']]),
      [
        ['run-1.json', 5],
        ['run-2.txt', 1.5],
        ['run-10.txt', 3],
      ],
    )
  })

  test('with an invalid number give an error that names the file and line', async () => {
    const many = Array.from({ length: 9 }, () => 'x').join('\n')
    const { side, problems } = await readFrom(
      { 'a.txt': `1\n${many}`, 'b.txt': '', 'c.txt': '2' },
      'main=*.txt',
    )
    assert.equal(side.runs.length, 2)
    assert.equal(problems.length, 7)
    assert.match(problems[0] ?? '', /a\.txt: line 2 is not a number: x$/)
    assert.match(problems[5] ?? '', /a\.txt: 4 more like these$/)
    assert.match(problems[6] ?? '', /b\.txt: it is empty$/)
  })

  test('without a number are refused, with the first reason', async () => {
    await assert.rejects(
      readFrom({ 'a.txt': 'a\nb\n' }, 'main=a.txt'),
      refusing(/^no samples could be read from/, /line 1 is not a number: a/),
    )
  })

  test('with too many values for single runs are refused, with advice to use one file per run', async () => {
    const text = '1\n'.repeat(10_001)
    await assert.rejects(
      readFrom({ 'a.txt': text }, 'main=a.txt'),
      refusing(/10,001 numbers/, /run-\*/),
    )
    const { side } = await readFrom({ 'a.txt': text }, 'main=*.txt')
    assert.equal(side.runs[0]?.values['p99.9'], 1)
  })

  test('from a missing path or a folder are refused with advice', async () => {
    await assert.rejects(readFrom({}, 'main=no.txt'), refusing(/no file/, /glob/))
    await assert.rejects(readFrom({}, 'main='), refusing(/it is a folder/, /^/))
  })

  test('with an unknown unit are refused', async () => {
    await assert.rejects(readFrom({}, 'main:min=a.txt'), refusing(/no unit min/, /ns, us, µs, ms/))
  })
})

test("hyperfine's times are in seconds", async () => {
  const files = { 'a.json': JSON.stringify({ results: [{ times: [1, 2] }] }) }
  assert.equal((await readFrom(files, 'a=a.json')).quantities[0]?.unit, 'seconds')
  await assert.rejects(readFrom(files, 'a:ms=a.json'), refusing(/in seconds, not ms/))
})

describe("a comparison of hyperfine's exports", () => {
  const exportOf = (timeS: number, failed: number) => {
    const times = Array.from({ length: 12 }, (_, run) => timeS + run / 1000)
    const codes = times.map((_, run) => (run < failed ? 1 : 0))
    return JSON.stringify({ results: [{ times, exit_codes: codes }] })
  }
  for (const [name, base, candidate, expected] of [
    ['no failed run', exportOf(1, 0), exportOf(0.5, 0), ['improvement', 'good']],
    ['a failing candidate', exportOf(1, 0), exportOf(0.5, 6), ['inconclusive', 'attention']],
    ['a failing base', exportOf(1, 1), exportOf(0.5, 0), ['inconclusive', 'attention']],
    ['a failing and slower candidate', exportOf(1, 0), exportOf(2, 1), ['regression', 'bad']],
  ] as const) {
    test(`with ${name} is ${expected.join(', ')}`, async () => {
      await using folder = await temporaryFolder()
      const [a, b] = [join(folder.path, 'a.json'), join(folder.path, 'b.json')]
      await writeFile(a, base)
      await writeFile(b, candidate)
      const { stdout, stderr } = await cliInProcess(['compare', `a=${a}`, `b=${b}`, '--json'], {
        cwd: folder.path,
      })
      const { verdict, decision } = JSON.parse(stdout || assert.fail(stderr))
      assert.deepEqual([verdict, decision.mark], expected)
    })
  }
})

test('a run keeps its number and its line below rows without a value', async () => {
  const { side, origins } = await readFrom({ 'a.csv': 'run,ms\n7,4\n8,\n\n9,6' }, 'a=a.csv')
  assert.deepEqual([side.runs[1]?.id, origins[1]], ['#3', { position: 3, line: 5, run: 'run 9' }])
})

test('a column without values is named', async () => {
  await assert.rejects(
    readFrom({ 'a.csv': 'date,rtt_ms\n2026-03-01,\n2026-03-02,\n' }, 'a=a.csv'),
    refusing(/no samples/, /rtt_ms has no values/),
  )
})

test("a pattern's files are converted to one unit, and a time is never mixed with a rate", async () => {
  const { side } = await readFrom({ 'a.txt': 'ms\n2', 'b.txt': 'us\n2000' }, 'a=*.txt')
  assert.deepEqual(
    side.runs.map(({ values }) => values['mean']?.toFixed(6)),
    ['0.002000', '0.002000'],
  )
  await assert.rejects(
    readFrom({ 'a.txt': 'ms\n2', 'b.txt': 'ops/s\n2' }, 'a=*.txt'),
    refusing(/unit/),
  )
})

test('a # after the name of a file chooses a column, unless it is part of that name', async () => {
  const files = { 'a.csv': 'x,y\n4,7\n6,9', 'a.csv#x': '5' }
  const valuesOf = async (argument: string) =>
    (await readFrom(files, argument)).side.runs.map(({ values }) => values['value'])
  assert.deepEqual(await valuesOf('a=a.csv#y'), [7, 9])
  assert.deepEqual(await valuesOf('a=a.csv#x'), [5])
})

describe('a comparison of lists', () => {
  const steady = '900.1\n900.5\n899.8\n900.3\n899.9\n900.2\n900.0\n900.4\n'
  async function compared(base: string, candidate: string, labels = ['a:ms', 'b:ms']) {
    await using folder = await temporaryFolder()
    const [a, b] = [join(folder.path, 'a.txt'), join(folder.path, 'b.txt')]
    await writeFile(a, base)
    await writeFile(b, candidate)
    const args = ['compare', `${labels[0]}=${a}`, `${labels[1]}=${b}`, '--json']
    return JSON.parse((await cliInProcess(args, { cwd: folder.path })).stdout)
  }
  for (const [name, base, candidate, expected] of [
    ['a header and a comment', steady, `time\n# Monday\n${steady}`, ['equivalent', 'good']],
    ['timeouts', steady, steady + 'timeout\n'.repeat(20), ['inconclusive', 'attention']],
    ['a timeout in the base', `timeout\n${steady}`, steady, ['inconclusive', 'attention']],
    ['thousands', steady, steady + '1,894.1\n'.repeat(20), ['regression', 'bad']],
  ] as const) {
    test(`with ${name} is ${expected.join(', ')}`, async () => {
      const { verdict, decision } = await compared(base, candidate)
      assert.deepEqual([verdict, decision.mark], expected)
    })
  }

  test('is refused if only one side was converted to seconds', async () => {
    assert.match((await compared(steady, steady, ['a:ms', 'b'])).error.message, /kind of unit/)
    assert.equal((await compared(steady, steady, ['a:s', 'b'])).verdict, 'equivalent')
  })
})
