/**
 * Finds the source files of functions by their names. A release build has no debug information, and a JVM's samples have no paths,
 * so the project's sources are searched. A function that several files may define gets no place.
 */
import { readdirSync, statSync } from 'node:fs'
import { extname, join } from 'node:path'
import { beforeTypeArguments, withoutTurbofish } from '../../../analysis/stacks/code-origin.ts'
import { readText, unlessGone } from '../../machine/process-info.ts'

/** A result type, the name, and an opening that no semicolon ends. */
const likeC = (name: string): string =>
  String.raw`^(?!\s*(?:return|else|new|throw|\*))[\w\s<>[\],.*&:?@]*[\w>\])][\s*&:]+${name}\s*\([^;{]*(?:\{.*)?$|^${name}\(`

/** A declared function, an assigned one, or a method. */
const likeJavaScript = (name: string): string =>
  String.raw`\bfunction\*? ${name}\b|\b(?:const|let) ${name} = (?:async )?(?:\(|function|\w+ =>)|\b${name}(?: =|:) (?:async )?function\b|^\s*(?:(?:async|static|private|protected|public) )*${name} ?\([^()]*\).*\{$|^\s*(?:(?:async|static|private|protected|public) )+${name}\($`

/** The pattern of a definition's first line, by file extension. */
const DEFINITIONS: Readonly<Record<string, (name: string) => string>> = {
  '.c': likeC,
  '.cc': likeC,
  '.cpp': likeC,
  '.h': likeC,
  '.hpp': likeC,
  '.java': likeC,
  '.go': (name) => String.raw`^func (?:\(.*?\) )?${name}\b`,
  '.js': likeJavaScript,
  '.cjs': likeJavaScript,
  '.mjs': likeJavaScript,
  '.ts': likeJavaScript,
  '.kt': (name) => String.raw`\bfun ${name}\b`,
  '.py': (name) => String.raw`^\s*(?:async )?def ${name}\b`,
  '.rs': (name) => String.raw`\bfn ${name}\b`,
  '.scala': (name) => String.raw`\bdef ${name}\b`,
}
const TYPE = /^\s*(?:(?:pub|public|private|static|final|abstract) )*(?:impl|trait|class|object)\b/
const ATTRIBUTE = /__attribute__\(\(.*?\)\)/
const NOT_SOURCES = /^\.|^(?:node_modules|dist|target|vendor|venv|site-packages|results|traces)$/
/** The folder may be a home folder, which is too large to read. */
const LIMITS = { entries: 20_000, files: 3000, fileBytes: 1024 ** 2, lineChars: 300 }
/** Rust's, Go's and Java's closures are found by the function around them. */
const CLOSURE = /(?:::\{\{?[\w#]+\}?\}|\.(?:func|gowrap)\d+(?:\.\d+)*)+$|lambda\$|\$\d+$/g

type Definition = { readonly path: string; readonly line: number; readonly fit: number }

/** `src/node.rs:88` by name, relative to `folder`. */
export function findDefinitions(names: readonly string[], folder: string): Record<string, string> {
  if (names.length === 0) return {}
  const files = filesIn(folder, (name) => extname(name) in DEFINITIONS).map((path) => ({
    path,
    text: readText(join(folder, path)),
  }))
  return Object.fromEntries(
    [...new Set(names)].flatMap((name) => {
      const place = placeOf(definitionsOf(name, files))
      return place === undefined ? [] : [[name, place]]
    }),
  )
}

function placeOf(definitions: readonly Definition[]): string | undefined {
  const bestFit = Math.max(...definitions.map(({ fit }) => fit))
  const [first, ...others] = definitions.filter(({ fit }) => fit === bestFit)
  if (first === undefined || others.some(({ path }) => path !== first.path)) return undefined
  return others.length === 0 ? `${first.path}:${first.line}` : first.path
}

/** `fit` counts the modules and types of the qualified name that are in the file's path, the latest type or the definition's line. */
function definitionsOf(
  qualified: string,
  files: readonly { readonly path: string; readonly text: string }[],
): Definition[] {
  const plain = qualified.startsWith('<')
    ? withoutTurbofish(qualified)
    : beforeTypeArguments(qualified)
  const qualifiers = wordsOf(plain.replace(CLOSURE, '').replace(/\.(?:isra|part|constprop).*/, ''))
  const name = qualifiers.pop()
  if (name === undefined) return []
  return files.flatMap(({ path, text }) => {
    const patternOf = DEFINITIONS[extname(path)]
    if (patternOf === undefined || !text.includes(name)) return []
    const pattern = new RegExp(patternOf(name))
    let type = ''
    return text.split(/\r?\n/).flatMap((line, at) => {
      if (TYPE.test(line)) type = line
      if (
        line.length > LIMITS.lineChars ||
        !line.includes(name) ||
        !pattern.test(line.replace(ATTRIBUTE, ''))
      )
        return []
      const words = wordsOf(`${path} ${type} ${line.slice(0, line.indexOf(name))}`)
      return {
        path,
        line: at + 1,
        fit: [...new Set(qualifiers)].filter((one) => words.includes(one)).length,
      }
    })
  })
}

function wordsOf(text: string): string[] {
  return text.match(/\w+/g) ?? []
}

/** The shallowest come first. Links are not followed. */
export function filesIn(root: string, isWanted: (name: string) => boolean): string[] {
  const [folders, files]: [string[], string[]] = [[''], []]
  let entries = 0
  for (const folder of folders) {
    const list = unlessGone([], () => readdirSync(join(root, folder), { withFileTypes: true }))
    for (const entry of list.filter(({ name }) => !NOT_SOURCES.test(name))) {
      const path = join(folder, entry.name)
      if (entry.isDirectory()) folders.push(path)
      else if (entry.isFile() && isWanted(entry.name)) files.push(path)
    }
    entries += list.length
    // In a part of the sources, a namesake could pass for the only definition.
    if (entries > LIMITS.entries || files.length > LIMITS.files) return []
  }
  const sizeOf = (path: string): number => unlessGone(0, () => statSync(join(root, path)).size)
  return files.filter((path) => sizeOf(path) <= LIMITS.fileBytes)
}
