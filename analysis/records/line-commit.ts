/** A commit as histories and bisections list it. */

/** A commit in the first-parent history. */
export type LineCommit = {
  readonly sha: string
  readonly subject: string
  readonly committedAt: string
}
