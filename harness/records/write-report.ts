/** Writes reports as HTML and Markdown, and copies them to the paths that the user specified. */

import { basename, dirname, join } from 'node:path'
import type { Document, Link } from '../../analysis/reports/document.ts'
import { renderMarkdown } from '../../analysis/reports/render/markdown.ts'
import { renderPage } from '../../analysis/reports/render/page.ts'
import { writeWhole } from '../machine/files/write.ts'
import { readPageAssets } from './page-assets.ts'

/** The paths to which the report is copied, by format; `-` is stdout. */
export type Destinations = { readonly [Format in 'html' | 'markdown' | 'csv']?: string | undefined }

export type WrittenReport = {
  readonly document: Document
  readonly files: readonly Link[]
  readonly page: string
  /** Replaces the terminal report on stdout. */
  readonly output: string | undefined
}

/** `path` is undefined if the file was not requested, and `-` for stdout. */
type Output = {
  readonly label: string
  readonly content: string
  readonly path?: string | undefined
}

/** Renders a self-contained HTML page. */
export function pageOf(document: Document): string {
  return renderPage(document, readPageAssets())
}

export async function writePage(path: string, document: Document): Promise<void> {
  await writeWhole(dirname(path), basename(path), pageOf(document))
}

/** Each of `extraFiles` is written to `name` in the folder, and copied to its `path`. */
export async function writeReport(
  document: Document,
  folder: string,
  { html, markdown }: Destinations,
  extraFiles: readonly (Output & { readonly name: string })[] = [],
): Promise<WrittenReport> {
  const outputs = [
    { label: 'report', name: 'report.html', content: pageOf(document), path: html },
    { label: 'Markdown', name: 'report.md', content: renderMarkdown(document), path: markdown },
    ...extraFiles,
  ]
  const inFolder = outputs.map((file) => ({ ...file, path: join(folder, file.name) }))
  return {
    ...(await writeOutputs([...inFolder, ...outputs])),
    document,
    page: join(folder, 'report.html'),
  }
}

export async function writeOutputs(
  outputs: readonly Output[],
): Promise<Pick<WrittenReport, 'files' | 'output'>> {
  const files: Link[] = []
  const printed: string[] = []
  for (const { label, path, content } of outputs) {
    if (path === '-') printed.push(content)
    else if (path !== undefined) {
      await writeWhole(dirname(path), basename(path), content)
      files.push({ label, path })
    }
  }
  return { files, output: printed.length === 0 ? undefined : printed.join('\n') }
}
