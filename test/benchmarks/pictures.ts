/**
 * Takes the manual's pictures of a run's report and of flame graphs, and prints the run's summary. The machine should
 * be idle: `npm run build && node test/benchmarks/pictures.ts [NAME...]`. `npm run bench -- film` records the animation.
 * The package contains the manual, so reduce a new picture to a palette: `pngquant --nofs --ext .png --force FILE`.
 */
import { execFileSync } from 'node:child_process'
import { globSync } from 'node:fs'
import { join, resolve } from 'node:path'
import { pathToFileURL } from 'node:url'
import { launchChromium } from '../support/chromium.ts'
import { temporaryFolder } from '../support/temporary-folder.ts'

const PICTURES = [
  { name: 'report', args: ['run', 'memberlist'] },
  { name: 'flamegraph', args: ['flamegraph', 'memberlist', '--updates', '50'] },
  {
    name: 'rollout-flamegraph',
    args: ['flamegraph', 'serf', '--peers', '5000', '--scenario', 'churn'],
  },
]

const wanted = process.argv.slice(2)
for (const { name, args } of PICTURES) {
  if (wanted.length > 0 && !wanted.includes(name)) continue
  await using folder = await temporaryFolder()
  const cli = resolve('dist/harness/cli/main.js')
  execFileSync(process.execPath, [cli, ...args], { cwd: folder.path, stdio: 'inherit' })
  const [file = ''] = globSync(
    join(folder.path, `results/*/${args[0] === 'run' ? 'report' : 'flamegraph'}.html`),
  )
  await using browser = await launchChromium()
  const page = await browser.newPage({ viewport: { width: 1280, height: 800 } })
  await page.goto(pathToFileURL(file).href, { waitUntil: 'networkidle' })
  await page.screenshot({ path: `docs/images/${name}.png` })
}
