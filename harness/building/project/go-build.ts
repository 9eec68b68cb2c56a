/** Derives the build of a Go executable from the information that Go embeds in it, or else from the project's main packages. */
import { existsSync } from 'node:fs'
import { basename, dirname, join, relative, resolve } from 'node:path'
import { shellWord } from '../../../analysis/formatting/shell-word.ts'
import { ElfFile } from '../../machine/elf-file.ts'
import { checkoutAround, isWithin } from '../../machine/files/read.ts'
import {
  type GoBuildInfo,
  linkedStrings,
  readGoBuildInfo,
  TRIMPATH,
} from '../../machine/go-build-info.ts'
import { namesIn } from '../../machine/process-info.ts'
import { isFolder } from '../../subjects/project-folder.ts'
import { readManifest } from '../libraries/checkout.ts'

const DEPTH_MAX = 4
const NOT_SOURCE = /^[._]|^(?:vendor|testdata|node_modules)$/
/** The usual tags of a generator or a build script, which an ordinary build leaves out. */
const TOOL_FILE = /^\/\/(?:go:build| \+build) (?:ignore|mage|tools|generate)\b/m
const FLAG = /^build\t(-(?:tags|[a-z]+flags|trimpath|race))=(.*)/

/** The main package is the one that the executable was built from, or else the one named like it, the only one, or the module's root. */
export function goBuild(executable: string, root: string): string | undefined {
  const path = resolve(root, executable)
  using elf = ElfFile.open(path)
  const info = elf && readGoBuildInfo(elf)
  // Without the variables that the author has set, it would be another program.
  const hidden = elf && info?.lines.includes(TRIMPATH) ? linkedStrings(elf) : []
  if (hidden.some((value) => value.length > 1)) return undefined
  const top = checkoutAround(root) ?? root
  const moduleAround = (folder: string): string | undefined => nearestModule(folder, top)
  const isGo = info?.path !== undefined
  // A project in another language may have a tool in Go.
  const home = [dirname(path), root].map(moduleAround).find((one) => one !== undefined)
  if (!isGo && (home === undefined || (elf && !existsSync(join(root, 'go.mod'))))) return undefined
  const all = foldersBelow(root, DEPTH_MAX).filter((one) => isMain(one) && moduleAround(one))
  const near = all.filter((folder) => moduleAround(folder) === home)
  const mains = near.length > 0 ? near : all
  const main =
    all.find((folder) => importPathOf(folder, moduleAround(folder)) === info?.path) ??
    mains.find((folder) => basename(folder) === basename(path) && folder !== root) ??
    mains.find((folder) => folder === dirname(path)) ??
    (mains.length === 1 ? mains[0] : mains.find((folder) => folder === home))
  if (main === undefined) return undefined
  const module = moduleAround(main) ?? root
  const cwd = module.length > root.length ? module : root
  const from = (target: string): string =>
    shellWord(relative(cwd, target).replace(/^(?!\.\.\/)(?=.)/, './') || '.')
  const change = cwd === root ? '' : `cd ${shellWord(relative(root, cwd))} && `
  return `${change}${goCommand(info)} -o ${from(path)} ${from(main)}`
}

/** With the flags that the author used. */
function goCommand(info: GoBuildInfo | undefined): string {
  const lines = info?.lines ?? []
  const flags = lines.flatMap((line) => {
    const [, flag, value = ''] = FLAG.exec(line) ?? []
    if (flag === undefined) return []
    const text = value.replace(/^"(.*)"$/, (_, inner) => inner.replace(/\\(.)/g, '$1'))
    return text === 'true' ? flag : `${flag} ${shellWord(text)}`
  })
  const variables = lines.includes('build\tCGO_ENABLED=0') ? ['CGO_ENABLED=0'] : []
  return [...variables, 'go build', ...flags].join(' ')
}

/** `top` is the last folder that is searched. */
function nearestModule(folder: string, top: string): string | undefined {
  if (!isWithin(top, folder)) return undefined
  if (existsSync(join(folder, 'go.mod'))) return folder
  return folder === top ? undefined : nearestModule(dirname(folder), top)
}

function importPathOf(folder: string, module: string = folder): string {
  const [, name = ''] = /^module\s+"?([^\s"]+)/m.exec(readManifest(module, 'go.mod')) ?? []
  return join(name, relative(module, folder))
}

function foldersBelow(folder: string, depth: number): string[] {
  const children = (depth === 0 ? [] : namesIn(folder))
    .filter((name) => !NOT_SOURCE.test(name))
    .map((name) => join(folder, name))
    .filter(isFolder)
  return [folder, ...children.flatMap((child) => foldersBelow(child, depth - 1))]
}

function isMain(folder: string): boolean {
  return namesIn(folder)
    .filter((name) => name.endsWith('.go') && !name.endsWith('_test.go'))
    .map((name) => readManifest(folder, name))
    .some((source) => /^package main\b/m.test(source) && !TOOL_FILE.test(source))
}
