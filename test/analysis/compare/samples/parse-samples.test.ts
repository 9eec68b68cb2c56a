import assert from 'node:assert/strict'
import { describe, test } from 'node:test'
import { parseSamples as parseFile } from '../../../../analysis/compare/samples/parse-samples.ts'
import { chosenSeries } from '../../../support/chosen-series.ts'

const read = (text: string, label?: string) => chosenSeries(text, { label })
const rounded = (lists: readonly (readonly number[])[]) =>
  lists.flat().map((value) => Number(value.toPrecision(9)))

describe('what people write is read whole:', () => {
  for (const [name, text, values] of [
    ['thousands', '980.5\n1,894.1\n2,000', [980.5, 1894.1, 2000]],
    ['thousands in every line', '1,894.1\n1,900.5\n1,880.0', [1894.1, 1900.5, 1880]],
    ['spaces and apostrophes', "1 894.1\n1'900\n1_000", [1894.1, 1900, 1000]],
    ['decimal commas', '980,5\n1.894,1\n1,250', [980.5, 1894.1, 1.25]],
    ['a header and decimal commas', 'ms\n0,95\n1,12\n2,10', [0.95, 1.12, 2.1]],
    ['a comma in the header too', 'time, in ms\n0,95\n1,12\n0,99', [0.95, 1.12, 0.99]],
    ['decimals that are no cells', 'Time,ms\n0,95\n1,02', [0.95, 1.02]],
    ['comments in capitals', '10 #SLOW!\n11\t#WHY?\n12#N/A here\n#NOTE! later', [10, 11, 12]],
    ['a title above numbered rows', 'Results\n1,41\n2,40\n3,45\n4,42\n5,43', [41, 40, 45, 42, 43]],
    ['units', '900 µs\n1.5ms\n2 s\n1m2.5s', [0.0009, 0.0015, 2, 62.5]],
    ['a header', 'latency_ms\n1\n2', [1, 2]],
    ['a header with a comma', 'time, in ms\n1\n2', [1, 2]],
    ['a title and a header', 'Results of Monday\n\nms\n1\n2', [1, 2]],
    ['a column', 'run,convergence_ms\n1,410\n2,405', [0.41, 0.405]],
    ['numbered rows without a header', '1,410\n2,405\n3,415', [410, 405, 415]],
    ['semicolons', 'Title;\nsep=;\nrun;value\n1;4,5\n;\n2;5,25\nTotal;9,75', [4.5, 5.25]],
    ['quoted thousands', 'date,value\n2026-01-01,"1,894.1"\n2026-01-01,980', [1894.1, 980]],
    ['aligned columns', 'run   value\n  1     4.5\n  2    10.5', [4.5, 10.5]],
    ['a Markdown table', '| run | value |\n|---|---|\n| 1 | 4 |\n| 2 | 6 |', [4, 6]],
    ['the newest row first', 'date,value\n2026-01-02,8\n2026-01-01,4', [4, 8]],
    ['a column of successes', 'value,status,error\n4,ok,\n5,ok,', [4, 5]],
    ['a # in quotes', 'run,value\n"run #1",4\n"run #2",6 # slow', [4, 6]],
    ['a # that numbers the rows', 'Run #,time_ms\nrun #1,4\nrun #2,6', [0.004, 0.006]],
    ['a comment with a comma', '4 ok #1, cold\n6 ok #2, warm', [4, 6]],
    ['a # as a heading', '#,time_ms\n1,410\n#2,999\n3,405', [0.41, 0.405]],
    ['a comment that looks like a header', '#\tMonday\nrun\tms\n#\tcold\n1\t4', [0.004]],
    ['line breaks in quotes', 'note,value\n"a\n# b\n\n7,8",4\n"c ""d""",6', [4, 6]],
    ['a stray quote', 'value,note\n4,"a\n5,b\n6,"c"\n7,d', [4, 5, 6, 7]],
    ['spaces around quotes', 'run, value\n1, "1,894.1" \n2,="980"', [1894.1, 980]],
    ['a row of units', 'run,rtt\n,ms\n1,20.5\n2,19.5', [0.0205, 0.0195]],
    ['a column of units', 'value,unit\n900,us\n1.5,ms\n2,ms', [0.0009, 0.0015, 0.002]],
    ['rates in several units', '900 MB/s\n1.1 GB/s', [900, 1100]],
    ['a unit in brackets as the header', '[ms]\n1\n2', [1, 2]],
    ['a setting beside the measurement', 'size,value\n4KB,7\n4KB,9', [7, 9]],
    ['concatenated tables', 'run,value\n1,4\nrun,value\n1,6', [4, 6]],
  ] as const) {
    test(name, () => {
      const { lists, problems } = read(text)
      assert.deepEqual([rounded(lists), problems], [values, []])
    })
  }
})

describe('what is left out is counted:', () => {
  for (const [name, text, values, bad] of [
    ['a timeout in the first line', 'timeout\n1\n2', [1, 2], 1],
    ['an error below a header', 'ms\n#DIV/0!\n1\n2', [1, 2], 1],
    ['an estimate below a header', 'ms\nabout 3\n1\n2', [1, 2], 1],
    ['a word that recurs', 'slow\n1\nslow', [1], 2],
    ['a timeout below the header', 'name,value\na,timeout\nb,2\nc,3', [2, 3], 1],
    ['a timeout in the first row', 'a,timeout\nb,2\nc,3', [2, 3], 1],
    ['an empty cell', 'run,value\n1,4\n2,\n3,6', [4, 6], 1],
    ["a spreadsheet's error", '1\n#N/A\n#DIV/0!\n2', [1, 2], 2],
    ['unquoted thousands', 'run,value\n1,980.5\n2,1,894.1\n3,990', [980.5, 990], 1],
    ['a number without the unit of the others', '1s\n2s\n3', [1, 2], 1],
    ['a comma that has two meanings', '980\n1,894', [], 1],
    ['an error in the first lines', 'ETIMEDOUT\nTimeoutError\n1\n2', [1, 2], 2],
    ['a column of failures', 'run,value,status\n1,4,failed\n2,5,failed', [4, 5], 1],
    ['an exit code in every row', 'value,exit_code\n4,1\n5,1', [4, 5], 1],
    ['a sum without a name', 'run,value\n1,4\n2,5\n3,6\n,15', [4, 5, 6], 1],
    ['two columns that look like thousands', 'nodes ms\n50 400\n50 403', [], 1],
    ["a spreadsheet's error in a row", 'run\tvalue\n1\t4\n2\t#DIV/0!\n3\t6', [4, 6], 1],
    ['timeouts beside another column', 'run,nodes,ms\n1,50,timeout\n2,50,timeout', [], 1],
    ['rows of several kinds', 'status,value\nok,4\nok,5\ntimeout,0', [4, 5, 0], 1],
  ] as const) {
    test(name, () => {
      const parsed = read(text)
      assert.deepEqual([parsed.lists.flat(), parsed.bad], [values, bad])
    })
  }
})

test('a column is chosen by its name, its position, the label or the unit, and never guessed', () => {
  const text = 'nodes,old,join_ms\n4,7,10\n8,9,20'
  for (const [choice, values] of [
    [{ name: 'nodes' }, [4, 8]],
    [{ name: '2' }, [7, 9]],
    [{ label: 'old' }, [7, 9]],
    [{ unit: 'ms' }, [0.01, 0.02]],
    [{ label: 'other' }, []],
    [{ name: 'other', label: 'old' }, []],
  ] as const)
    assert.deepEqual(chosenSeries(text, choice).lists, [values])
})

test('Unix times are a column, and a column that a list does not have is refused', () => {
  const listsOf = (text: string, name: string) => chosenSeries(text, { name }).lists
  assert.deepEqual(listsOf('1761666667355,1\n1761666668357,2', '2'), [[1, 2]])
  assert.deepEqual([listsOf('10.1\n20.2', '2'), listsOf('ms\n4', 'ms')], [[[]], [[4]]])
})

test('a unit that is named but not converted is reported', () => {
  const texts = ['latency_us\n1\n2', '400 KB\n410 KB', 'value\n1\n2']
  assert.deepEqual(
    texts.map((text) => read(text).namedUnit),
    ['us', 'KB', undefined],
  )
})

test('no problem shows a secret of a table or of a command substitution', () => {
  const results = ['a', 'b'].map((name) => ({
    command: `PASS=$(echo hunter2) ./${name}`,
    times: [1],
  }))
  for (const text of [
    JSON.stringify({ results }),
    'value,password\n4,hunter2\n5,hunter2\n6,hunter3',
  ])
    assert.doesNotMatch(JSON.stringify(read(text)), /hunter/)
})

test('the label chooses the rows that have it in a column', () => {
  const { lists, bad } = read('build,kind,value\na,old,4\nb,new,7\nc,old,5', 'old')
  assert.deepEqual([lists, bad], [[[4, 5]], 0])
})

describe("Go's benchmark output", () => {
  const merge = 'BenchmarkMerge-8 \t 500\t 2000 ns/op\t 64 B/op\t 4 allocs/op\n'
  const mergeAll = 'BenchmarkMergeAll-8 \t 50\t 30000.5 ns/op\n'

  test('has a run in each result, also after a line that the benchmark printed', () => {
    const text = `goos: linux\n${merge}BenchmarkMerge-8 \t joined 3\n  500\t 3000 ns/op\nPASS\n`
    const { lists, unit, bad } = read(text)
    assert.deepEqual([lists, unit, bad], [[[2e-6, 3e-6]], 's', 0])
  })

  test('is never pooled over benchmarks or packages', () => {
    assert.deepEqual(read(merge + mergeAll).lists, [[]])
    assert.deepEqual(read(merge + mergeAll, 'all').lists, [[]])
    assert.deepEqual(read(`pkg: a\n${merge}pkg: b\n${merge}`).lists, [[]])
    assert.deepEqual(chosenSeries(merge + mergeAll, { name: 'Merge' }).lists, [[2e-6]])
  })

  test('keeps the size of a key in a name, but no key', () => {
    const nameOf = (name: string) => parseFile(`Benchmark${name}-8 5 20 ns/op`, {}).chosen?.name
    assert.equal(nameOf('Encrypt/key=128/size=4kB'), 'Encrypt/key=128/size=4kB')
    assert.doesNotMatch(nameOf('Encrypt/key=hunter2') ?? 'hunter', /hunter/)
  })

  test('counts a failure and a result that is cut off', () => {
    assert.equal(read(`${merge}--- FAIL: BenchmarkMerge-8\nFAIL\n`).failedRuns, 1)
    assert.equal(read(`${merge}BenchmarkMerge-8 \t 500\t 20`).bad, 1)
  })
})

test("a word of hyperfine's command chooses it, and no message has its arguments", () => {
  const results = [
    { command: 'KEY="a hunter2" ./old/join --token hunter2', times: [2] },
    { command: './new/join --token hunter2 --old', times: [1.5] },
  ]
  const json = JSON.stringify({ results })
  assert.deepEqual(read(json, 'old').lists, [[2]])
  assert.deepEqual(read(json, 'new').lists, [[1.5]])
  const terminal = 'Benchmark 1: join --token hunter2\n  Time (mean ± σ): 2.0 s ± 0.1 s'
  for (const text of [json, json.replace('hunter2"', 'hunter2" x'), terminal]) {
    const parsed = read(text, 'join')
    assert.deepEqual([parsed.lists, parsed.bad], [[[]], 1])
    assert.doesNotMatch(JSON.stringify(parsed), /hunter/)
  }
})

test('a summary gives no samples, but the command that saves them', () => {
  for (const [text, command] of [
    ['  Time (mean ± σ):  1.5 s ± 0.1 s', '--export-json'],
    ['name old time/op new time/op delta\nMerge 20µs 15µs -25%', '-count'],
    ['{"Time":"2026","Action":"output","Output":"BenchmarkA 5 20 ns/op"}', 'jq -j'],
  ] as const) {
    const { lists, problems } = read(text, 'mean')
    assert.deepEqual(lists, [[]])
    assert.ok(problems[0]?.includes(command))
  }
})

test('the numbers of runs alone are no samples', () => {
  const texts = ['run\n1\n2\n3', 'build\n41\n42\n43', 'run\n5\n3\n4', 'ms\n1\n2\n3', '1\n2\n3']
  assert.deepEqual(
    texts.map((text) => parseFile(text, {}).chosen?.lists[0]?.length),
    [undefined, undefined, 3, 3, 3],
  )
})
