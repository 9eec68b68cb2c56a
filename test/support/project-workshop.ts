/** A user's project in a throwaway repository, with a cache of its own, and the builds of its commits. */
import { execFileSync } from 'node:child_process'
import { mkdirSync, writeFileSync } from 'node:fs'
import { dirname, join } from 'node:path'
import type { TestContext } from 'node:test'
import { buildProject } from '../../harness/building/checkout/build-project.ts'
import { beginCommand } from '../../harness/building/checkout/command-scope.ts'
import { resolveRevision } from '../../harness/building/checkout/revision.ts'
import { findProgram, runCommand } from '../../harness/machine/command.ts'
import { buildPair } from '../../harness/measurements/sides/build-pair.ts'
import { buildSide } from '../../harness/measurements/sides/side.ts'
import { openSubject } from '../../harness/subjects/subject.ts'
import { openedFolder, temporaryFolder } from './temporary-folder.ts'

export type Files = Readonly<Record<string, string>>

const START = 'node member.js {address} {seeds}'

/** The output of a shell command that runs where a side's members do. */
export async function shInSide(tree: string, command: string): Promise<string> {
  const { stdout, stderr } = await runCommand('sh', ['-c', command], { cwd: tree })
  return (stdout + stderr).trim()
}

export function sh(cwd: string, command: string): string {
  return execFileSync('sh', ['-c', command], { cwd, encoding: 'utf8' }).trim()
}

export function write(root: string, files: Files): void {
  for (const [name, text] of Object.entries(files)) {
    mkdirSync(dirname(join(root, name)), { recursive: true })
    writeFileSync(join(root, name), text)
  }
}

export function commit(root: string, files: Files): void {
  write(root, files)
  sh(root, 'git init -q && git add -A && git -c user.name=a -c user.email=a@b.c commit -qm change')
}

export async function workshop(t: TestContext, command?: string, start = START) {
  const folder = await temporaryFolder()
  const { path } = folder
  const variables = { ...process.env }
  const meeting = await openedFolder()
  t.after(async () => {
    for (const name of Object.keys(process.env)) delete process.env[name]
    Object.assign(process.env, variables)
    await running[Symbol.asyncDispose]()
    await folder[Symbol.asyncDispose]()
    await meeting[Symbol.asyncDispose]()
  })
  Object.assign(process.env, {
    XDG_CACHE_HOME: path,
    CARGO_HOME: join(path, 'cargo'),
  })
  let running = beginCommand()
  const root = join(path, 'project')
  const notes: string[] = []
  const building = { signal: t.signal, observer: { note: (text: string) => void notes.push(text) } }
  const commands = { start, build: command }
  const project = {
    ...commands,
    repository: root,
    subfolder: '',
    currentBuild: undefined,
    wantsChecks: false,
  }
  const shop = {
    path,
    root,
    /** A folder in which the test sees what a side writes. */
    shared: meeting.path,
    notes,
    build: async (ref?: string, options = {}) =>
      buildProject(project, await resolveRevision(root, ref), { ...building, ...options }),
    /** The builds of a new command, which compares a commit with the working tree. */
    async sides(ref = 'HEAD', options = {}) {
      await running[Symbol.asyncDispose]()
      running = beginCommand()
      notes.length = 0
      const revisions = {
        base: await resolveRevision(root, ref),
        candidate: await resolveRevision(root, undefined),
      }
      // With `open`, no member is started.
      const pairing = { ...building, project: commands, startsAlone: true, open: openSubject }
      return await buildPair(root, revisions, { ...pairing, ...options }, undefined)
    },
    /** Their checkouts. */
    pair: async (ref = 'HEAD', options = {}) =>
      Object.values(await shop.sides(ref, options)).map(({ source }) => source.tree),
    /** From now on, no view can be mounted. */
    refuseViews() {
      mkdirSync(join(path, 'bin'))
      const script = `#!/bin/sh\ncase "$*" in *--mount*) echo refused >&2; exit 1; esac\nexec ${findProgram('unshare')} "$@"`
      writeFileSync(join(path, 'bin/unshare'), script, { mode: 0o755 })
      process.env['PATH'] = `${path}/bin:${process.env['PATH']}`
    },
    side: async (ref?: string) =>
      buildSide(root, await resolveRevision(root, ref), { ...building, project: commands }),
  }
  return shop
}
