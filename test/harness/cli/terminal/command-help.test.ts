import assert from 'node:assert/strict'
import { test } from 'node:test'
import { fullHelp, shortHelp } from '../../../../harness/cli/terminal/command-help.ts'
import { plain } from '../../../../harness/cli/terminal/paint.ts'
import { widthOf } from '../../../../harness/cli/terminal/text.ts'
import { loadCommands } from '../../../support/command-surface.ts'

const LAYOUT = { columns: 80, paint: plain }
const commands = await loadCommands()

const commandOf = (id: string) => commands.find((command) => command.id === id)
const inOneLine = (text: string): string => text.replace(/\s+/g, ' ').trim()
const flagsIn = (help: string): string[] =>
  help.match(/(?<=^ {2}(?:-\w, )?--(?:\[no-\])?)\w[\w-]*/gm) ?? []

for (const command of commands) {
  const name = `swimbench ${command.id.replace(':', ' ')}`
  test(`${name} -h fits 40 lines, with three examples and the way to the rest`, () => {
    const help = shortHelp(command, LAYOUT)
    const lines = help.split('\n')
    assert.ok(lines.length <= 40, `${lines.length} lines`)
    assert.equal(lines[0], command.summary)
    const examples = lines
      .slice(lines.indexOf('EXAMPLES') + 1, lines.indexOf('FLAGS') - 1)
      .filter((line) => !line.startsWith('  # '))
    assert.equal(examples.length, 3)
    for (const example of examples) assert.ok(example.includes(name), example)
    for (const line of lines) assert.ok(examples.includes(line) || widthOf(line) <= 80, line)
    assert.ok(lines.at(-1).startsWith(`${name} --help`))
  })

  test(`${name} --help has its whole description, then the flags of -h, and every flag once`, () => {
    const help = fullHelp(command, commands, LAYOUT)
    const [opening] = help.split('\nUSAGE\n')
    assert.equal(inOneLine(opening), inOneLine(`${command.summary} ${command.description ?? ''}`))
    const [common, all] = [flagsIn(shortHelp(command, LAYOUT)), flagsIn(help)]
    assert.deepEqual(all.slice(0, common.length), common)
    const visible = Object.values(command.flags).filter(({ hidden }) => !hidden)
    assert.deepEqual(all.toSorted(), visible.map((flag) => flag.name).sort())
    for (const { description = '' } of visible)
      assert.ok(inOneLine(help).includes(inOneLine(description)), description)
    const headings = help.match(/^[A-Z ]+$/gm)
    if (headings.includes('PROTOCOL FLAGS')) assert.equal(headings.at(-1), 'PROTOCOL FLAGS')
  })
}

for (const [id, recommended] of Object.entries({
  run: ['probe-interval'],
  compare: ['probe-interval', 'margin', 'budget', 'explain', 'by'],
  report: ['by'],
  check: ['budget'],
  'trace-syscalls': ['probe-interval'],
})) {
  test(`swimbench ${id} -h has the flags that its reports recommend`, () => {
    const shown = flagsIn(shortHelp(commandOf(id), LAYOUT))
    assert.deepEqual(
      recommended.filter((name) => !shown.includes(name)),
      [],
    )
  })
}

test('--help lists the subcommands, and the choices that do not fit beside their flag', () => {
  const help = fullHelp(commandOf('flamegraph'), commands, { ...LAYOUT, columns: 50 })
  assert.match(help, /^COMMANDS\n {2}swimbench flamegraph diff/m)
  assert.match(inOneLine(help), /--backend <value> .* One of inspector, perf, /)
})

test('compare shows no default for --blocks, because it measures until there is a verdict', () => {
  const help = inOneLine(fullHelp(commandOf('compare'), commands, LAYOUT))
  assert.doesNotMatch(/ --blocks <n> .*? Without this flag/.exec(help)[0], /default/)
})

test('a flag is described by its own definition', () => {
  const run = commandOf('run')
  const flags = { ...run.flags, nodes: { ...run.flags.nodes, summary: 'Changed.', default: 7 } }
  assert.match(
    shortHelp({ ...run, flags }, LAYOUT),
    /^ {2}-n, --nodes <n> +Changed\. \[default: 7\]$/m,
  )
})

test('a main flag that the command lacks is an error', () => {
  assert.throws(() => shortHelp({ ...commands[0], mainFlags: ['absent'] }, LAYOUT), /--absent/)
})
