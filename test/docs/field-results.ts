/** The published field comparison, from docs/field.json. Its charts have all values, so the page omits their tables. */
import { readFileSync } from 'node:fs'
import { renderMarkdown } from '../../analysis/documents/render/markdown.ts'
import { fieldDocument } from '../../analysis/field/field-document.ts'
import { fieldOverview } from '../../analysis/field/field-panels.ts'
import { type Field, parseField, type Variant } from '../../analysis/records/field.ts'
import { generatedPage } from './markdown.ts'

const INTRODUCTION = `These are the results of [\`swimbench field\`](comparing-implementations.md), from [field.json](../field.json).
\`swimbench field --from docs/field.json\` renders the whole report, with a table for every chart.

**swimbench's own agent is not ranked here,** because the stored runs are of an older version of it. The file and the counts of runs below
still include them. To rank today's agent, run \`swimbench field\`.

![Default settings: a bar chart per metric](../images/field-defaults.svg)

![Tuned to detect a killed process in 6 s: a bar chart per metric](../images/field-tuned.svg)`

/** Leaves out our agent, whose stored runs are of an old version. */
function publishedField(): Field {
  const parsed = parseField(readFileSync('docs/field.json', 'utf8'))
  if (!parsed.ok) throw new Error('docs/field.json is not a valid field comparison')
  return { ...parsed.value, entries: parsed.value.entries.filter(({ isOurs }) => !isOurs) }
}

export function fieldChart(variant: Variant): Promise<string> {
  return fieldOverview(publishedField(), variant)
}

export function fieldResults(): string {
  const document = fieldDocument(publishedField(), true)
  const blocks = document.blocks.filter((block) => !('id' in block && block.id === 'defaults'))
  // The first four releases all called themselves 0.1.0.
  const about = document.about.filter((fact) => !fact.startsWith('swimbench '))
  const report = renderMarkdown({ ...document, blocks, about }).trim()
  return generatedPage('Field comparison', [INTRODUCTION, report])
}
