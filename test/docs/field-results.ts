/** The published field comparison, from docs/field.json. Its charts have all values, so the page omits their tables. */
import { readFileSync } from 'node:fs'
import { fieldDocument } from '../../analysis/field/field-document.ts'
import { renderMarkdown } from '../../analysis/index.ts'
import { parseField } from '../../analysis/records/field.ts'
import { generatedPage } from './markdown.ts'

const INTRODUCTION = `These are the results of [\`swimbench field\`](comparing-implementations.md), from [field.json](../field.json).
\`swimbench field --from docs/field.json\` renders the whole report, with a table for every chart.

**The rows for swimbench's own agent are from a commit before release 0.4.0.** The agent has changed since, so they do not rank today's agent.
Run \`swimbench field\` for that.

![Default settings: a bar chart per metric](../images/field-defaults.svg)

![Tuned to detect a killed process in 6 s: a bar chart per metric](../images/field-tuned.svg)`

export function fieldResults(): string {
  const parsed = parseField(readFileSync('docs/field.json', 'utf8'))
  if (!parsed.ok) throw new Error('docs/field.json is not a valid field comparison')
  const document = fieldDocument(parsed.value, true)
  const blocks = document.blocks.filter((block) => !('id' in block && block.id === 'defaults'))
  // The first four releases all called themselves 0.1.0. The list of versions has the commit.
  const about = document.about.filter((fact) => !fact.startsWith('swimbench '))
  const report = renderMarkdown({ ...document, blocks, about }).trim()
  return generatedPage('Field comparison', [INTRODUCTION, report])
}
