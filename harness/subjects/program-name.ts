/** Names a program after its command. */
import { basename } from 'node:path'

const INTERPRETER =
  /^(?:env|node(?:js)?|deno|bun|tsx|python[\d.]*|ruby|perl|php|lua|elixir|java|dotnet|(?:ba|da|z)?sh)$/
const LAUNCHER = /^(?:npx|npm|pnpm|yarn|go|cargo|make|mvnw?|gradlew?|mix)$/
const NAMED_PROGRAM = /(?:-Dexec\.mainClass=(?:\w+\.)*|--(?:bin|example)[ =])([\w-]+)/
const OWN_NODE = /^(?!\/).*(?<!bin)\/node$/
const SHELL = /^(?:ba|da|z)?sh$/
/** Options whose value is not the program. */
const OPTION_WITH_VALUE =
  /^(?:-[rXW]|-cp|-classpath|--(?:(?:class|(?:upgrade-)?module)-path|add-(?:opens|exports|modules|reads)|patch-module|limit-modules|enable-native-access|source|import|require|(?:experimental-)?loader|conditions|env-file|title|config|unset|chdir))$/
/** The same, for letters that take no value in other interpreters. */
const OWN_OPTION_WITH_VALUE =
  /^(?:java -p|node -C|env -[uC]|ruby -I|perl -I|php -d|\w*sh -[a-z]*o)$/
const INLINE_CODE = /^(?:-[ce]|--eval)$/
/** An option, a variable, a file of arguments, or a subcommand. */
const NOT_A_PROGRAM = /^[-@]|^\w+=|^run$/

/** The executable, or the script, module or class that an interpreter runs: `member.js` for `node ./member.js`. */
export function programName(words: readonly string[]): string {
  const name = basename(words[0] ?? '')
  if (!INTERPRETER.test(name)) return name
  const isValue = (option = ''): boolean =>
    OPTION_WITH_VALUE.test(option) || OWN_OPTION_WITH_VALUE.test(`${name} ${option}`)
  const index = words.findIndex(
    (word, at) =>
      at > 0 && (INLINE_CODE.test(word) || !(NOT_A_PROGRAM.test(word) || isValue(words[at - 1]))),
  )
  const isUnnamed = index < 0 || /^-|\{/.test(words[index] ?? '') || isShellScript(words, index)
  return isUnnamed ? name : programName(words.slice(index))
}

/**
 * The program that a launcher starts, as in `npx tsx member.ts` or `mvn exec:java -Dexec.mainClass=a.Main`. If the command does not
 * name it, it is called after the project's folder. Undefined for any other command.
 */
export function launchedName(words: readonly string[], folder: string): string | undefined {
  const launcher = programName(words)
  // A project's own executable may be called like an interpreter.
  const own = words.find((word) => !/^env$|=/.test(word)) ?? ''
  if (OWN_NODE.test(own) && launcher !== 'node' && !/\.[cm]?[jt]s$/.test(launcher)) return 'node'
  if (!LAUNCHER.test(launcher)) return undefined
  const rest = words.slice(words.findIndex((word) => basename(word) === launcher) + 1)
  const at = rest.findIndex((word) => !word.startsWith('-'))
  if (launcher === 'npx' && at >= 0) return programName(rest.slice(at))
  return NAMED_PROGRAM.exec(rest.join(' '))?.[1] ?? basename(folder)
}

/** Whether the word is an interpreter or a launcher, which may find the program in the working directory. */
export function isRunner(word: string): boolean {
  const name = basename(word)
  if (name === 'env' || SHELL.test(name) || OWN_NODE.test(word)) return false
  return INTERPRETER.test(name) || LAUNCHER.test(name)
}

/** Whether the word at `index` is the script of `sh -c`. */
export function isShellScript(words: readonly string[], index: number): boolean {
  const hasShell = words.slice(0, index).some((word) => SHELL.test(basename(word)))
  return hasShell && /^-[a-z]*c$/.test(words[index - 1] ?? '') && /\s/.test(words[index] ?? '')
}
