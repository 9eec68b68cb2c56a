/** Picks the lines that say why a build failed, or why a member did not start. */
import { stripVTControlCharacters } from 'node:util'

const LINES_MAX = 12
/** npm follows its reason with the whole usage of the command, and Maven with advice on its own flags. */
const EPILOGUE = /^npm (?:error|ERR!) (?:Clean install a|Usage:|A complete log)| -> \[Help 1\]/m
const NOISE =
  /^Picked up JAVA_|^npm (?:warn|WARN|notice)\b|^npm (?:error|ERR!)(?: code \w+)?\s*$|^\s*$/
const ERROR =
  /^(?:error(?:\[\w+\])?:|npm (?:error|ERR!)|\[ERROR\]|\w*Error\b|\S+\.go:\d+:)|: (?:fatal )?error\b/

/** The last lines, unless the first error comes before them. Later errors often follow from it. */
export function failureLines(output: string): string {
  const [beforeEpilogue = ''] = stripVTControlCharacters(output).split(EPILOGUE)
  const lines = beforeEpilogue.split('\n').filter((line) => !NOISE.test(line))
  const lastStart = Math.max(0, lines.length - LINES_MAX)
  const firstError = lines.findIndex((line) => ERROR.test(line))
  const start = firstError === -1 ? lastStart : Math.min(firstError, lastStart)
  return lines.slice(start, start + LINES_MAX).join('\n')
}

/** Interpreters print these while they are asked to name their modules. */
const MODULE_TRACE =
  /^(?:(?:MODULE|ESM) \d+:|Picked up JAVA_|# |import |Python \d|Processing (?:\.pth|\w+ site-)|Adding directory: |Type "help"|\s|[\]}]|$)/
const EXCEPTION = /^(?:[\w.]*(?:Error|Exception)\b|panic:|fatal error:)/
const LINE_CHARS_MAX = 300

/** The member's exception, the line before its usage text, or else its last line. `problem` is our own description, for a member that printed nothing. */
export function startFailure(problem: string, output: string): string {
  const lines = stripVTControlCharacters(output)
    .split('\n')
    .filter((line) => !MODULE_TRACE.test(line) && !line.startsWith('note: run with'))
  const beforeUsage = lines[lines.findIndex((line) => /^usage\b/i.test(line)) - 1]
  const reason = lines.findLast((line) => EXCEPTION.test(line)) ?? beforeUsage ?? lines.at(-1)
  return (reason ?? problem.replace(/\n.*/s, '')).slice(0, LINE_CHARS_MAX)
}
