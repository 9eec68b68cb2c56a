import assert from 'node:assert/strict'
import { describe, test } from 'node:test'
import { stripVTControlCharacters } from 'node:util'
import { simulationProgress } from '../../../../harness/cli/terminal/simulation-progress.ts'
import { recordingStream } from '../../../support/recording-stream.ts'
import { samplePoint } from '../../../support/sample-survey.ts'

const POINT = { side: 'swimbench', settings: {} }
const { records } = samplePoint({ ...POINT, knownAfterS: [4, 6, 5] })

/** The lines that a terminal shows when all that is written. */
function onScreen(written: string): string[] {
  const lines = ['']
  // Each piece begins with one of the few things that we ask of a terminal, or is text.
  // biome-ignore lint/suspicious/noControlCharactersInRegex: they are what this is about
  for (const piece of written.split(/(\r\u001b\[2K|\u001b\[1A\u001b\[2K|\n)/)) {
    if (piece === '\n') lines.push('')
    else if (piece === '\r\u001b[2K') lines[lines.length - 1] = ''
    else if (piece === '\u001b[1A\u001b[2K') lines.splice(-2, 2, '')
    else lines[lines.length - 1] += stripVTControlCharacters(piece)
  }
  return lines
}

function shown(rows: number, columns = 80) {
  const { stream, written } = recordingStream(true)
  const display = simulationProgress(Object.assign(stream, { rows, columns }), [POINT])
  return { display, screen: () => onScreen(written()) }
}

describe('the progress of simulated runs', () => {
  test('says what they come to from the first on, and leaves nothing behind', ({ mock }) => {
    mock.timers.enable({ apis: ['setTimeout'] })
    const { display, screen } = shown(24)
    const [first, second] = records as [(typeof records)[0], (typeof records)[0]]
    display.had?.(0, first)
    display.ran({ point: 0, name: 'b', seed: 2 }, second, 2, 3)
    const verdict = () => screen().find((line) => line.includes('full detection time')) ?? ''
    assert.match(verdict(), / 4\.00 s/)
    mock.timers.tick(2000)
    assert.match(verdict(), / 5\.00 s/)
    const lines = screen()
    assert.match(lines.at(-1) ?? '', /^2 of 3 runs {2}about/)
    display.ran({ point: 0, name: 'c', seed: 3 }, 'it came to nothing', 3, 3)
    assert.equal(screen()[0], 'seed 3: it came to nothing')
    assert.equal(screen().length, lines.length + 1)
    display[Symbol.dispose]()
    assert.deepEqual(screen(), ['seed 3: it came to nothing', ''])
  })

  test('is one line where the screen is too small for more', () => {
    for (const { display, screen } of [shown(8), shown(24, 40)]) {
      for (const [run, record] of records.entries()) {
        display.ran({ point: 0, name: `${run}`, seed: run }, record, run + 1, 3)
      }
      assert.equal(screen().length, 1)
      assert.match(screen()[0] ?? '', /^3 of 3 runs/)
    }
  })
})
