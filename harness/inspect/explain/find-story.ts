/** What somebody wants explained: a run, captures of a network, or logs. */
import { existsSync, readdirSync, statSync } from 'node:fs'
import { basename, join } from 'node:path'
import type { Story } from '../../../analysis/figures/explaining/explain.ts'
import { plural } from '../../../analysis/figures/format.ts'
import { mergeLogs } from '../../../analysis/readers/member-log/merge-logs.ts'
import { isPacketFile } from '../../../analysis/readers/packet-file/packet-file.ts'
import { UserError } from '../../machine/errors.ts'
import { readAccusers, readUnanswered } from '../../records/read-rows.ts'
import { readRunData } from '../../records/read-run.ts'
import { resolveRun } from '../../records/store/store.ts'
import { commandOfRun } from '../../records/store/survey-store.ts'
import { readLogs } from './read-logs.ts'
import { readPackets } from './read-packets.ts'
import { headOf } from './unzipped.ts'

export type StoryOptions = {
  readonly resultsDir: string
  /** Of encrypted clusters. */
  readonly keys: readonly Uint8Array[]
}

export async function findStory(
  names: readonly string[],
  { resultsDir, keys }: StoryOptions,
): Promise<Story> {
  const [name = 'latest', ...others] = names
  const files = names.filter((one) => existsSync(one) && statSync(one).isFile())
  if (files.length === 0 || basename(name) === 'record.json') {
    refuseOther(name)
    if (others.length === 0) return ofRun(name, resultsDir)
    throw new UserError('only one run can be explained at a time', {
      suggestion: 'Name one run, or any number of logs or captures.',
      exitCode: 2,
    })
  }
  const missing = names.find((one) => !files.includes(one))
  if (missing !== undefined) throw new UserError(`there is no file ${missing}`, { exitCode: 2 })
  const captures = []
  for (const file of files) if (isPacketFile(await headOf(file))) captures.push(file)
  if (captures.length === 0) return ofLogs(files)
  if (captures.length < files.length) {
    throw new UserError('captures and logs cannot be explained together', {
      suggestion: 'Name either; captures know more.',
      exitCode: 2,
    })
  }
  return readPackets(captures, keys)
}

/** A file that is not there, or a folder of logs: neither is a run. */
function refuseOther(name: string): void {
  const isFolder = existsSync(name) && statSync(name).isDirectory()
  const inside = isFolder ? readdirSync(name, { withFileTypes: true }) : []
  const hasFiles = inside.length > 0 && inside.every((one) => one.isFile())
  if (hasFiles && !existsSync(join(name, 'record.json'))) {
    throw new UserError(`${name} is the folder of no run`, {
      suggestion: `Of logs or captures name the files: ${join(name, '*')}`,
      exitCode: 2,
    })
  }
  if (!existsSync(name) && /\.\w+$/.test(name)) {
    throw new UserError(`there is no file ${name}`, { exitCode: 2 })
  }
}

async function ofRun(name: string, resultsDir: string): Promise<Story> {
  const { id, folder, record } = await resolveRun(name, resultsDir)
  const { probes, views, problems } = await readRunData(folder)
  const unanswered = await readUnanswered(folder)
  const accusers = await readAccusers(folder)
  if (views.length === 0 && record.falsePositives.suspicions !== 0) {
    throw new UserError(`nothing is left of what the members of ${id} thought of each other`, {
      suggestion:
        record.world === 'simulated'
          ? `The same run with all of it: ${await commandOfRun(folder, record)}`
          : problems.join('; '),
    })
  }
  const { probeIntervalS } = record.implementation.settings
  const table = probes !== undefined && typeof probeIntervalS === 'number' && probes.length > 0
  return {
    label: id,
    changes: views,
    ...(table && { probes: { table: probes, intervalS: probeIntervalS } }),
    unanswered: unanswered.rows && { pings: unanswered.rows, seesArrivals: true },
    accusers: accusers.rows,
    beganAtS: Date.parse(record.startedAt) / 1000,
    doubts: [...problems, ...unanswered.problems, ...accusers.problems],
  }
}

async function ofLogs(files: readonly string[]): Promise<Story> {
  const logs = await readLogs(files)
  const { aheadS, ...merged } = mergeLogs(logs)
  const inAll = (count: 'told' | 'untimed' | 'unclear') =>
    logs.reduce((sum, { log }) => sum + log[count], 0)
  if (inAll('told') === 0) {
    const these = files.length === 1 ? 'this log' : 'these logs'
    throw new UserError(`there is nothing about members in ${these}`, {
      suggestion:
        'Logs of Serf, Consul, Nomad, Docker, MetalLB, Loki and swim-rs can be read, from the level info on; Alertmanager tells it at debug.',
    })
  }
  const silent = logs.filter(({ log }) => !log.hasInfo).map(({ name }) => name)
  if (silent.length === logs.length) {
    throw new UserError(
      'these logs have no line of the level info, which tells who suspects whom',
      {
        suggestion: 'Have the members log it: log_level = "info" in Consul and Nomad.',
      },
    )
  }
  const doubts = [...aheadS].map(([name, seconds]) => {
    const way = seconds > 0 ? 'ahead' : 'behind'
    return `the clock of ${name} is ${Math.abs(seconds).toFixed(0)} s ${way}; its times were moved`
  })
  if (silent.length > 0) {
    doubts.push(
      `whom ${silent.join(', ')} suspected is not told: there is no line of the level info`,
    )
  }
  const untimed = inAll('untimed')
  if (untimed > 0)
    doubts.push(`${plural(untimed, 'line')} about members have no time that can be read`)
  const unclear = inAll('unclear')
  if (unclear > 0) {
    doubts.push(
      `${plural(unclear, 'time')} somebody was gone, and the log does not say whether dead or with a goodbye`,
    )
  }
  for (const { name, log } of logs) {
    if (log.isShortened) doubts.push(`the log of ${name} is long: only its last part is explained`)
  }
  const witnesses = new Set(logs.map(({ name }) => name))
  return { label: plural(logs.length, 'log'), ...merged, witnesses, doubts }
}
