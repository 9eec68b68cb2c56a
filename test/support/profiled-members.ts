/** Small members with a planted busy function, each built the ordinary way for its language. */
import assert from 'node:assert/strict'
import { readFile, writeFile } from 'node:fs/promises'
import { join } from 'node:path'
import { fileURLToPath } from 'node:url'
import { runCommand } from '../../harness/machine/command.ts'
import type { ProfileRecord } from '../../harness/profiles/record-profile.ts'

const SOURCES = fileURLToPath(new URL('../fixtures/profiled/', import.meta.url))

export type ProfiledMember = {
  readonly build: readonly [string, ...string[]]
  /** A script that starts `./member`, if that is not a program itself. */
  readonly wrapper?: string
  readonly planted: string
  /** Its callers, outermost first. */
  readonly callers: readonly string[]
}

export const PROFILED_MEMBERS = {
  c: {
    build: ['gcc', '-O2', '-o', 'member', `${SOURCES}member.c`],
    planted: 'planted_checksum',
    callers: ['main', 'handle_packet'],
  },
  rust: {
    build: ['rustc', '-O', '-o', 'member', `${SOURCES}member.rs`],
    planted: '<member::Packet<u8> as member::Digest>::planted_checksum',
    callers: ['member::main', 'member::handle_packet'],
  },
  go: {
    build: ['go', 'build', '-ldflags=-s -w', '-o', 'member', `${SOURCES}member.go`],
    planted: 'main.(*Digest[go.shape.uint32]).plantedChecksum',
    callers: ['main.main', 'main.(*Member).handlePacket'],
  },
  java: {
    build: ['javac', '-d', '.', `${SOURCES}Member.java`],
    wrapper: '#!/bin/sh\njava -cp "$(dirname "$0")" Member "$@"\n',
    planted: 'Member.plantedChecksum',
    callers: ['Member.main', 'Member.handlePacket'],
  },
} as const satisfies Record<string, ProfiledMember>

/** Returns the member's command. */
export async function buildProfiled(member: ProfiledMember, folder: string): Promise<string> {
  const [compiler, ...args] = member.build
  const { exit, stderr } = await runCommand(compiler, args, { cwd: folder, timeoutMs: 180_000 })
  assert.equal(exit.code, 0, stderr)
  const path = join(folder, 'member')
  if (member.wrapper !== undefined) await writeFile(path, member.wrapper, { mode: 0o755 })
  return `${path} {address} {seeds}`
}

/** Asserts that the planted function is printed, ranks first among the member's own code, and has its callers. */
export async function assertPlantedIsFound(
  { planted, callers }: ProfiledMember,
  out: string,
  terminal: string,
): Promise<ProfileRecord> {
  assert.ok(terminal.includes(` ${planted}`), terminal)
  const id = /results\/([^/\s]+)\/flamegraph\.html/.exec(terminal)?.[1] ?? ''
  const record: ProfileRecord = JSON.parse(
    await readFile(join(out, 'results', id, 'capture.json'), 'utf8'),
  )
  assert.equal(record.profile.views[0]?.ownFunctions?.[0]?.name, planted)
  const stacks = await readFile(join(out, 'traces', id, 'on-cpu.folded'), 'utf8')
  assert.ok(
    stacks.replace(/ \([^()]*\)(?=[; ])/g, '').includes([...callers, planted].join(';')),
    stacks,
  )
  return record
}
