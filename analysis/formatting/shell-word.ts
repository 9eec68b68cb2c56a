/** Names as a shell takes them: whoever copies a command that we propose must not run what somebody called a member. */

export function shellWord(text: string): string {
  return /^[\w@%+=:,./-]+$/.test(text) ? text : `'${text.replaceAll("'", `'\\''`)}'`
}
