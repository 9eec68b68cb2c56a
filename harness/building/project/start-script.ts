/** Reads the commands that a shell script runs, far enough to see which program it starts. The script itself is not run. */
import { basename, dirname, resolve } from 'node:path'
import { type Command, parse, type SyntaxNode, type Word, type WordPart } from 'unbash'
import { checkoutAround } from '../../machine/files/read.ts'
import { interpreterOf } from '../../subjects/shebang.ts'
import { readManifest } from '../libraries/checkout.ts'

export type ScriptCommand = { readonly cwd: string; readonly words: readonly string[] }

type Shell = { cwd: string; readonly variables: Map<string, string> }

const SHELL = /^(?:ba|da|z|k)?sh$/
const ASSIGNMENT = /^(\w+)=(.*)$/s
/** Words that come before a command, and that only say how to run it. */
const LEADING = /^(?:exec|nohup|setsid|command|export|readonly|local)$/
/** A program that runs the rest of its command, after its own options and numbers. */
const WRAPPER = /^(?:stdbuf|nice|ionice|chrt|taskset|timeout)$/
const WRAPPER_ARGUMENT = /^(?:-.+|\d[\w,.-]*|L)$/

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
  const variables = new Map(['0', 'BASH_SOURCE'].map((name) => [name, path]))
  return commandsOf(parse(readManifest('/', path)), { cwd: startedIn, variables })
}

/** Takes every branch, and every body once. */
function commandsOf(node: SyntaxNode | undefined, shell: Shell): ScriptCommand[] {
  if (node === undefined) return []
  if (node.type === 'Command') return follow(node, shell)
  if (node.type === 'Statement' || node.type === 'Redirected')
    return commandsOf(node.command, shell)
  if (node.type === 'Subshell') return commandsOf(node.body, { ...shell })
  if (node.type === 'Case') return node.items.flatMap((item) => commandsOf(item, shell))
  if (node.type === 'If')
    return [node.clause, node.then, ...node.elif, node.else].flatMap((part) =>
      commandsOf(part, shell),
    )
  if (node.type === 'Elif')
    return [node.clause, node.then].flatMap((part) => commandsOf(part, shell))
  if (node.type === 'While')
    return [node.clause, node.body].flatMap((part) => commandsOf(part, shell))
  if ('commands' in node) return node.commands.flatMap((part) => commandsOf(part, shell))
  return 'body' in node && typeof node.body === 'object' ? commandsOf(node.body, shell) : []
}

/** Applies an assignment or a `cd` to the shell, and returns any other command. */
function follow({ prefix, name, suffix }: Command, shell: Shell): ScriptCommand[] {
  const words = [...prefix, ...(name ? [name] : []), ...suffix].flatMap((part) => {
    if (part.type === 'Word') return filled(part, shell)
    // The rest are redirections.
    if (part.type !== 'Assignment') return []
    return `${part.name}=${part.value.type === 'Word' ? filled(part.value, shell) : ''}`
  })
  const wrapperAt = words.findIndex((word) => WRAPPER.test(word))
  const startAt = words.findIndex(
    (word, at) =>
      ![LEADING, ASSIGNMENT, WRAPPER].some((pattern) => pattern.test(word)) &&
      !(0 <= wrapperAt && wrapperAt < at && WRAPPER_ARGUMENT.test(word)),
  )
  if (startAt < 0) {
    for (const [, variable = '', value = ''] of words.map((word) => ASSIGNMENT.exec(word) ?? []))
      shell.variables.set(variable, value)
  } else if (words[startAt] === 'cd') shell.cwd = resolve(shell.cwd, words.at(-1) ?? '.')
  // An unknown variable usually holds options, such as `$JAVA_OPTS`.
  else
    return [
      { cwd: shell.cwd, words: words.slice(startAt).filter((word) => !/^\$[^/]*$/.test(word)) },
    ]
  return []
}

function filled(word: Word | WordPart, shell: Shell): string {
  const variable = (name: string) => (name === 'PWD' ? shell.cwd : shell.variables.get(name))
  if ('parameter' in word) {
    const value = variable(word.parameter)
    const { operation } = word
    if (operation === undefined) return value ?? word.text
    const isFolder =
      operation.type === 'Remove' && operation.operator === '%' && operation.operand.text === '/*'
    if (value && isFolder) return dirname(value)
    const isDefault = operation.type === 'Default' && operation.operator.endsWith('-')
    return isDefault ? (value ?? filled(operation.operand, shell)) : word.text
  }
  if ('script' in word) return pathFrom(commandsOf(word.script, { ...shell }).at(-1)) ?? word.text
  if (word.type === 'SimpleExpansion') return variable(word.text.slice(1)) ?? word.text
  if (word.type === 'Glob') return word.text
  if ('parts' in word && word.parts) return word.parts.map((part) => filled(part, shell)).join('')
  return 'value' in word ? word.value : word.text
}

/** The output of the commands with which scripts find their own folder. */
function pathFrom(command: ScriptCommand | undefined): string | undefined {
  if (command === undefined) return undefined
  const [program, ...args] = command.words
  const last = args.at(-1) ?? ''
  if (program === 'pwd') return command.cwd
  if (last === '--show-toplevel') return checkoutAround(command.cwd) ?? command.cwd
  if (last === '' || last.includes('$')) return undefined
  if (program === 'dirname') return dirname(last)
  return program === 'realpath' || program === 'readlink' ? resolve(command.cwd, last) : undefined
}
