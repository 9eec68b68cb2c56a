import assert from 'node:assert/strict'
import { describe, test } from 'node:test'
import { stripVTControlCharacters } from 'node:util'
import { surveyFigures } from '../../../../analysis/sweep/report/sweep-document.ts'
import { experimentProgress } from '../../../../harness/cli/terminal/experiment-progress.ts'
import type { MeasuredBlock } from '../../../../harness/compare/blocks/block-set.ts'
import { roundRow } from '../../../../harness/compare/blocks/round-row.ts'
import { recordingStream } from '../../../support/recording-stream.ts'
import { sampleRun } from '../../../support/sample-run.ts'
import { samplePoint } from '../../../support/sample-survey.ts'

const point = samplePoint({ side: 'swimbench', settings: {}, knownAfterS: [4, 6, 5] })
const { record } = sampleRun({ agents: 2, durationS: 2 })

function block(number: number, leftMs: number, some: Partial<MeasuredBlock> = {}) {
  const run = (p50: number) => ({ ...record, rtt: record.rtt && { ...record.rtt, p50, p99: null } })
  const position = { finished: number, planned: 3, leftMs }
  const runs = { base: run(100e-6), candidate: run(120e-6), problems: [] }
  return {
    ...position,
    ...roundRow([{ block: number, first: 'base', ...runs, ...some }], position),
  }
}

/** Returns the lines that a terminal shows after this output. */
function onScreen(written: string): string[] {
  const lines = ['']
  // Each piece is text, or begins with one of the few control sequences that the display uses.
  // biome-ignore lint/suspicious/noControlCharactersInRegex: they are what this is about
  for (const piece of written.split(/(\r\u001b\[2K|\u001b\[1A\u001b\[2K|\n)/)) {
    if (piece === '\n') lines.push('')
    else if (piece === '\r\u001b[2K') lines[lines.length - 1] = ''
    else if (piece === '\u001b[1A\u001b[2K') lines.splice(-2, 2, '')
    else lines[lines.length - 1] += stripVTControlCharacters(piece)
  }
  return lines
}

function shown(isTTY: boolean, rows = 24, columns = 80) {
  const { stream, written } = recordingStream(isTTY)
  const display = experimentProgress(Object.assign(stream, { rows, columns }))
  return { display, screen: () => onScreen(written()) }
}

describe('the progress of an experiment', () => {
  test('has a table of blocks, with one heading if it is piped', () => {
    const { display, screen } = shown(false)
    display.step(block(1, 80_000))
    display.step(block(2, 40_000, { first: 'candidate' }))
    display.note('a run failed')
    display.step(block(3, 0, { candidate: undefined }))
    assert.deepEqual(screen(), [
      'blocks           base p50     cand. p50        change  left',
      '1/3                100 µs        120 µs       +20.0 %  1m 20s',
      '2/3                100 µs        120 µs       +20.0 %  40 s',
      'a run failed',
      '3/3          incomplete',
      '',
    ])
  })

  test('has p99 too where there is room, with a dash if it was not measured', () => {
    const { display, screen } = shown(false, 24, 120)
    display.step(block(1, 0))
    assert.match(screen().join('\n'), /base p99 +cand\. p99 +change +left\n.*\+20\.0 % +– +– +–\n$/)
  })

  test('shows the current run on terminals only', () => {
    const moment = {
      phase: 'measuring',
      elapsedMs: 1,
      plannedMs: 2,
      agentsRunning: 2,
      agents: 2,
    } as const
    for (const isTTY of [true, false]) {
      const { display, screen } = shown(isTTY)
      display.progress({
        ...moment,
        membersAlive: 2,
        probes: 0,
        rttP50Ms: undefined,
        rttP99Ms: undefined,
      })
      assert.equal(/measuring/.test(screen().join()), isTTY)
    }
  })

  const step = { finished: 2, planned: 3, leftMs: 500, figures: () => surveyFigures([point]) }

  test('shows interim metrics below the notes, and erases them at the end', () => {
    const { display, screen } = shown(true)
    display.step(step)
    assert.match(screen().join('\n'), / 5\.00 s/)
    assert.match(screen().at(-1) ?? '', /^2 of 3 runs {2}about 1 s/)
    display.note('seed 3: failed')
    display.close()
    assert.deepEqual(screen(), ['seed 3: failed', ''])
  })

  test('is one line if the screen is too small for the metrics', () => {
    for (const { display, screen } of [shown(true, 8), shown(true, 24, 40)]) {
      display.step(step)
      assert.equal(screen().length, 1)
    }
  })
})
