/**
 * YAML as `gcloud logging read`, `aws --output yaml` and `kubectl -o yaml` print it, one document or list item at a
 * time.
 */
import { FAILSAFE_SCHEMA, load } from 'js-yaml'
import { emitDocument } from './document-entries.ts'
import { type EntrySink, type Framer, KUBERNETES_OBJECT } from './framer.ts'
import { byLine } from './lines.ts'

const DOCUMENT_CHARS_MAX = 2 ** 22
const KEY = String.raw`['"]?[@\w./-]{1,64}['"]?:(?= |\n)`
/** A marker or a list, and two keys. A log can have `---` or a colon, but not this shape. A prompt can come first. */
const START = new RegExp(
  String.raw`^(?:(?:[$#\x60].*)?\n){0,3}(?:---\n(?:- )?${KEY}.*|(?:---\n)?(?:${KEY}.*\n){0,3}- (?:- )?${KEY}.*|apiVersion: .*)\n(?: {2}.*\n){0,20}? {0,4}${KEY}`,
)
/** Aliases could expand without limit, and no export has them. */
const ANCHOR = /(?:^|: |- ) *&\S+(?: *$| [[{])/m

export function yamlDocuments(head: string, sink: EntrySink): Framer | undefined {
  if (!START.test(head)) return undefined
  let text = ''
  let firstLine = 1
  // Tracked separately, because inspecting `text` would copy the string once per line.
  let isListItem = false
  const flush = (): void => {
    if (text.length > DOCUMENT_CHARS_MAX) sink.skip('too-long')
    else if (text.trim() !== '') {
      const document = parseYaml(text)
      if (typeof document === 'object') emitDocument(document, firstLine, sink)
      else {
        sink.skip('malformed')
        const lines = KUBERNETES_OBJECT.test(text) ? [] : text.split('\n')
        for (const [at, line] of lines.entries()) sink.entry(line, firstLine + at)
      }
    }
    text = ''
    isListItem = false
  }
  return byLine((line, number) => {
    const isBreak = /^(?:---|\.\.\.|[$\x60].*)\s*$/.test(line)
    if (isBreak || line.startsWith('- ') || (isListItem && /^\S/.test(line))) flush()
    if (text === '') {
      firstLine = number
      isListItem = line.startsWith('- ')
    }
    if (!isBreak && text.length <= DOCUMENT_CHARS_MAX) text += `${line}\n`
  }, flush)
}

function parseYaml(text: string): unknown {
  try {
    return ANCHOR.test(text) ? undefined : load(text, { schema: FAILSAFE_SCHEMA })
  } catch {
    return undefined
  }
}
