/**
 * Recognizes a new function that has only old code, because it was renamed or extracted. Its branches keep their conditions and
 * their statements, so one that does not run hides no change. All lines are without comments and spaces.
 */

/** `blocks` has the line that opens each block around it, the outermost first. */
type Statement = { readonly text: string; readonly blocks: readonly string[] }

const ONLY_BRACES = /^(?:\}?else)?[{}]*;?$/
/** A variable that waits for its value, such as `addr := ""` or `let addr;`. */
const DECLARATION = /^(?:\w+:=(?:""|0|false)|(?:var|let)[\w.:*]+;?)$/
const ASSIGNED_VALUE = /^\w+:?=(?!=)(.+)/

/** Whether `body` has all the `removed` statements and no others, in the same blocks. It may return what they assigned. */
export function isSameCode(removed: readonly string[], body: readonly string[]): boolean {
  const [before, after] = [statementsOf(removed), statementsOf(body)]
  return (
    before.length === after.length &&
    before.every((old, index) => isSameStatement(old, after[index] as Statement))
  )
}

function isSameStatement(old: Statement, now: Statement): boolean {
  const [, value] = ASSIGNED_VALUE.exec(old.text) ?? []
  const isReturned = value !== undefined && now.text === `return${value}`
  // A branch that returns makes the `else` around the next one unnecessary.
  const placeOf = ({ blocks }: Statement): string =>
    blocks.filter((opening) => !(isReturned && ONLY_BRACES.test(opening))).join('\n')
  return (isReturned || now.text === old.text) && placeOf(now) === placeOf(old)
}

function statementsOf(lines: readonly string[]): Statement[] {
  const statements: Statement[] = []
  const blocks: string[] = []
  for (const text of lines) {
    if (!ONLY_BRACES.test(text) && !DECLARATION.test(text))
      statements.push({ text, blocks: [...blocks] })
    for (const brace of text.match(/[{}]/g) ?? []) {
      if (brace === '{') blocks.push(text)
      else blocks.pop()
    }
  }
  return statements
}
