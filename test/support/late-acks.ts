/** Builds the members of test/fixtures/late-acks, and reads when their plants ran. */
import { execFileSync } from 'node:child_process'
import { copyFileSync, readdirSync, readFileSync } from 'node:fs'
import { join } from 'node:path'

const SOURCES = join(import.meta.dirname, '../fixtures/late-acks')
export const LANGUAGES = ['c', 'go', 'node', 'python', 'jvm']

/** One late ack, with the times of its plant on CLOCK_MONOTONIC. */
export type Planted = { readonly address: string; readonly fromS: number; readonly toS: number }

/** Returns the member's command, without its arguments. */
export function buildMember(language: string, folder: string): string[] {
  const program = join(folder, `member-${language}`)
  const copy = (name: string): string => {
    copyFileSync(join(SOURCES, name), join(folder, name))
    return join(folder, name)
  }
  switch (language) {
    case 'c':
      execFileSync('cc', ['-O1', '-g', '-pthread', '-o', program, copy('member.c')])
      return [program]
    case 'go':
      execFileSync('go', ['build', '-o', program, copy('member.go')])
      return [program]
    case 'node':
      return [process.execPath, copy('member.mjs')]
    case 'python':
      return ['python3', copy('member.py')]
    case 'jvm':
      execFileSync('javac', [copy('Member.java')])
      return ['java', '-cp', folder, 'Member']
    default:
      throw new Error(`There is no member in ${language}. Choose from ${LANGUAGES.join(', ')}.`)
  }
}

export function readTruth(folder: string): Planted[] {
  return readdirSync(folder)
    .flatMap((file) => [
      ...readFileSync(join(folder, file), 'utf8').matchAll(/(\d+) (\d+) (.+)\n/g),
    ])
    .map(([, fromNs, toNs, address = '']) => ({
      address,
      fromS: Number(fromNs) / 1e9,
      toS: Number(toNs) / 1e9,
    }))
}
