/**
 * The page functions of 0.1.0 take no scripts, and analysis/ cannot read files, so packaging/build.ts
 * embeds the compiled scripts of analysis/browser/ in this module. From unbuilt source those pages are static.
 */
import type { PageAssets } from '../../documents/page-assets.ts'

export const PAGE_SCRIPTS: Omit<PageAssets, 'echarts'> = { reportScript: '', flameGraphScript: '' }
