/** Reads the commands that a shell script runs, far enough to see which program it starts. The script itself is not run. */
import { basename, dirname, resolve } from 'node:path'
import { commandWords } from '../../machine/command-words.ts'
import { checkoutAround } from '../../machine/files/read.ts'
import { interpreterOf } from '../shebang.ts'
import { readManifest } from './checkout.ts'

export type ScriptCommand = { readonly cwd: string; readonly words: readonly string[] }

const SHELL = /^(?:ba|da|z|k)?sh$/
/** The usual ways in which a script finds its own folder. */
const OWN_FOLDER =
  /\$\(dirname (?:-- )?"?(?:\$0|\$\{0\}|\$\{?BASH_SOURCE(?:\[0\])?\}?|\$\((?:realpath|readlink -f) [^)]*\))"?\)|`dirname "?\$0"?`|\$\{0%\/\*\}/g
const ABSOLUTE_FOLDER =
  /\$\((?:CDPATH=\S* )?(?:cd|realpath) (?:-P |-- )*"?([^"\s)]+)"?([^\s)]*)[^)]*\)/g
const SPACE_IN_PARENTHESES = /(?<=\$\() +| +(?=\))/g
const VARIABLE = /\$(?:(\w+)|\{(\w+)(?::?-([^}]*))?\})/g
const ASSIGNMENT = /^(\w+)=(.*)$/s
/** Words that come before a command, and that only say how or when to run it. The last is a pattern of `case`. */
const LEADING =
  /^(?:exec|nohup|setsid|time|command|export|readonly|local|if|then|else|do|[{(!]|[^(]*\))$/
/** A program that runs the rest of its command, with its own options and numbers. */
const WRAPPER =
  /(?<!\S)(?:stdbuf|nice|ionice|chrt|taskset|timeout)(?: +(?:-\S+|\d[\w,.-]*|L))+(?= )/g

/** `path` is absolute. */
export function isShellFile(path: string): boolean {
  const interpreter = interpreterOf(path)?.[0]
  return interpreter === undefined
    ? /\.(?:ba|z|k)?sh$/.test(path)
    : SHELL.test(basename(interpreter))
}

/** The texts of the shell scripts that a command names. Relative paths start in `folder`. */
export function scriptsNamedIn(command: string, folder: string): string[] {
  const paths = (command.match(/[\w./-]+/g) ?? []).map((word) => resolve(folder, word))
  return paths.filter(isShellFile).map((path) => readManifest('/', path))
}

/** In their order. Variables that the script sets are filled in, and any other stays as it is written. */
export function commandsOfScript(path: string, startedIn: string): ScriptCommand[] {
  const text = readManifest('/', path)
    .replaceAll('\\\n', ' ')
    .replace(/(?:^|\s)#.*/gm, '')
    .replace(SPACE_IN_PARENTHESES, '')
    .replaceAll('$(pwd)', '$${PWD}')
    .replaceAll('$(git rev-parse --show-toplevel)', '$${CHECKOUT_FOLDER}')
    .replace(WRAPPER, '')
    .replace(OWN_FOLDER, '$${SCRIPT_FOLDER}')
    .replace(ABSOLUTE_FOLDER, '$1$2')
  const variables = new Map([
    ['SCRIPT_FOLDER', dirname(path)],
    ['CHECKOUT_FOLDER', checkoutAround(startedIn) ?? startedIn],
  ])
  const commands: ScriptCommand[] = []
  let cwd = startedIn
  const fill = (word: string): string =>
    word.replace(VARIABLE, (written, bare, braced, fallback) =>
      (bare ?? braced) === 'PWD' ? cwd : (variables.get(bare ?? braced) ?? fallback ?? written),
    )
  for (const line of text.split(/\n|;|&&|\|\|?/)) {
    const words = commandWords(line).map(fill)
    const startAt = words.findIndex((word) => !LEADING.test(word) && !ASSIGNMENT.test(word))
    if (startAt < 0) {
      for (const [, name = '', value = ''] of words.map((word) => ASSIGNMENT.exec(word) ?? []))
        variables.set(name, value)
    } else if (words[startAt] === 'cd') cwd = resolve(cwd, words.at(-1) ?? '.')
    // An unknown variable usually holds options, such as `$JAVA_OPTS`.
    else
      commands.push({ cwd, words: words.slice(startAt).filter((word) => !/^\$[^/]*$/.test(word)) })
  }
  return commands
}
