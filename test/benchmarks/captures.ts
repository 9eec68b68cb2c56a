/**
 * The cost of `explain` on a capture at 1× and 10× size, side by side with another build if one is named:
 *
 *     npm run build && node test/benchmarks/captures.ts [OTHER_CHECKOUT]
 */
import { spawnSync } from 'node:child_process'
import { appendFileSync, statSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { median } from 'simple-statistics'
import { formatBytes } from '../../analysis/formatting/format.ts'
import { pcap } from '../support/captures.ts'
import { probe } from '../support/gossip-traffic.ts'
import { temporaryFolder } from '../support/temporary-folder.ts'

const [MEMBERS, SECONDS, ROUNDS] = [100, 1000, 3]
const REPORT_USAGE = `data:text/javascript,process.on('exit',()=>console.error(JSON.stringify(process.resourceUsage())))`

/** Every member probes once a second. */
function writeCapture(path: string, seconds: number): void {
  const header = pcap([])
  writeFileSync(path, header)
  for (let second = 1; second <= seconds; second++) {
    const probes = Array.from({ length: MEMBERS }, (_, member) => {
      const target = (member + 1 + (second % (MEMBERS - 1))) % MEMBERS
      return probe(second + member / MEMBERS, member + 1, target + 1, second)
    })
    appendFileSync(path, pcap(probes.flat()).subarray(header.length))
  }
}

function measure(checkout: string, path: string): Record<'wallS' | 'cpuS' | 'rssBytes', number> {
  const args = [
    '--import',
    REPORT_USAGE,
    join(checkout, 'dist/harness/cli/main.js'),
    'explain',
    path,
    '--json',
  ]
  const startMs = performance.now()
  const { status, stdout, stderr } = spawnSync(process.execPath, args, { encoding: 'utf8' })
  const wallS = (performance.now() - startMs) / 1000
  if (status !== 0 || JSON.parse(stdout).members !== MEMBERS) throw new Error(stdout + stderr)
  const usage: NodeJS.ResourceUsage = JSON.parse(stderr.slice(stderr.lastIndexOf('{')))
  return {
    wallS,
    cpuS: (usage.userCPUTime + usage.systemCPUTime) / 1e6,
    rssBytes: usage.maxRSS * 1024,
  }
}

await using folder = await temporaryFolder()
const checkouts = ['.', ...process.argv.slice(2)]
for (const scale of [1, 10]) {
  const path = join(folder.path, 'gossip.pcap')
  const packets = 2 * MEMBERS * SECONDS * scale
  writeCapture(path, SECONDS * scale)
  console.log(`${scale}×: ${packets} packets, ${formatBytes(statSync(path).size)}`)
  const rounds = Array.from({ length: ROUNDS }, () =>
    checkouts.map((checkout) => measure(checkout, path)),
  )
  const typical = (side: number, metric: keyof ReturnType<typeof measure>) =>
    median(rounds.map((round) => round[side]?.[metric] ?? Number.NaN))
  console.table(
    checkouts.map((checkout, side) => ({
      checkout,
      'packets/s': Math.round(packets / typical(side, 'wallS')),
      'time ratio': (typical(side, 'wallS') / typical(0, 'wallS')).toFixed(2),
      'CPU ratio': (typical(side, 'cpuS') / typical(0, 'cpuS')).toFixed(2),
      'peak RSS': formatBytes(typical(side, 'rssBytes')),
    })),
  )
}
