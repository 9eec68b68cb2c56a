/** Removes the type arguments that follow a name. Rust's `<Type as Trait>` keeps its own brackets. */
export function withoutTypeArguments(name: string): string {
  let result = ''
  let depth = 0
  let previous = ''
  for (const character of name) {
    const isArrow = previous === '-'
    if (character === '<' && (depth > 0 || /[\w:]/.test(previous))) depth += 1
    else if (depth === 0) result += character
    else if (character === '>' && !isArrow) depth -= 1
    previous = character
  }
  return result.replace(/::(?=::|$)/g, '')
}
