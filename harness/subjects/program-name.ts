/** Names a program after its command. */
import { basename } from 'node:path'

const INTERPRETER =
  /^(?:env|node(?:js)?|deno|bun|tsx|python[\d.]*|ruby|perl|php|lua|elixir|java|dotnet|(?:ba|da|z)?sh)$/
/** Options whose value is not the program. */
const OPTION_WITH_VALUE = /^(?:-cp|-classpath|--class-path|--import|--require|-r|-X|-W)$/
const INLINE_CODE = /^(?:-[ce]|--eval)$/

/** The executable, or the script, module or class that an interpreter runs: `member.js` for `node ./member.js`. */
export function programName(words: readonly string[]): string {
  const name = basename(words[0] ?? '')
  if (!INTERPRETER.test(name)) return name
  const index = words.findIndex(
    (word, at) =>
      at > 0 &&
      (INLINE_CODE.test(word) ||
        !(/^-|^\w+=|^run$/.test(word) || OPTION_WITH_VALUE.test(words[at - 1] ?? ''))),
  )
  return index < 0 || /^-|\{/.test(words[index] ?? '') ? name : programName(words.slice(index))
}
