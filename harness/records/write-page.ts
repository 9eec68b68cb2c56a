/** Writes a report as a page that needs nothing beside it. */
import { basename, dirname } from 'node:path'
import type { Document } from '../../analysis/reports/document.ts'
import { renderPage } from '../../analysis/reports/render/page.ts'
import { writeWhole } from '../machine/files/write.ts'
import { readPageAssets } from './page-assets.ts'

export async function writePage(path: string, document: Document): Promise<void> {
  await writeWhole(dirname(path), basename(path), renderPage(document, readPageAssets()))
}
