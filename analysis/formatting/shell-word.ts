/** Quotes text as one shell word, so that a member's name cannot inject code into a command that a report suggests. */

export function shellWord(text: string): string {
  return /^[\w@%+=:,./-]+$/.test(text) ? text : `'${text.replaceAll("'", `'\\''`)}'`
}
