/** Finds out from an executable which of its statically linked functions are the program's own. */

import {
  cxxOrigin,
  goPackage,
  isNamedAfter,
  isStandardNamespace,
  JVM_FILE,
  namespacesOf,
  type Origin,
} from '../../../analysis/stacks/code-origin.ts'
import { MEMBER_PROGRAM_FILE } from '../../../analysis/stacks/layers.ts'
import { regroup } from '../../../analysis/stacks/merge-profiles.ts'
import type { Frame, Profile } from '../../../analysis/stacks/profile.ts'
import type { ElfFile } from '../../machine/elf-file.ts'
import { type GoBuildInfo, readGoBuildInfo } from '../../machine/go-build-info.ts'
import { isGoBinary } from './go-table.ts'

/** Classifies a frame by the origin of its code. Undefined keeps the layer that was guessed from the frame's name. */
export type OriginRule = (frame: Pick<Frame, 'name' | 'file' | 'layer'>) => Origin | undefined

export function originRule(elf: ElfFile): OriginRule {
  if (isGoBinary(elf)) return goRule(readGoBuildInfo(elf))
  const strings = elf.section('.rodata').toString('latin1')
  if (/\/rustc\/[0-9a-f]{40}|library\/core\/src\//.test(strings))
    return rustRule(strings, elf.section('.strtab').toString('latin1'))
  return ({ name }) => {
    const [namespace] = namespacesOf(name) ?? []
    return namespace === undefined ? undefined : cxxOrigin(namespace)
  }
}

/**
 * Marks crates, npm packages and Java packages that are named after the subject as its own code, even in a shared object
 * such as a Python extension. So is the Java package of a `main` method, up to its second part.
 */
export function withSubjectAsOwn(profile: Profile, subject: string): Profile {
  const roots = profile.frames.flatMap(({ name, file }) =>
    file === JVM_FILE && name.endsWith('.main') ? (/^(?:[a-z]\w*\.){1,2}/.exec(name) ?? []) : [],
  )
  const isOwn = ({ name, file, layer }: Frame) => {
    if (layer === 'script') return file.startsWith(`node_modules/${subject}/`)
    if (file === JVM_FILE && layer === 'native')
      return name.split('.').includes(subject) || roots.some((root) => name.startsWith(root))
    const isOpen = layer === 'library' || layer === 'native'
    return isOpen && namespacesOf(name)?.some((crate) => isNamedAfter(crate, subject))
  }
  if (!profile.frames.some(isOwn)) return profile
  return regroup(profile.title, profile.kind, [profile], {
    frame: (frame) => (isOwn(frame) ? { ...frame, layer: 'own' } : frame),
  })
}

/** The functions of the member programs that swimbench builds around libraries, in Go, Rust and Java. */
const MEMBER_PROGRAM = /^main\.|^<?(?:foca|chitchat)_member::|^ScalecubeMember[.$]/

/** For a built-in library's member: sets apart our own code, which reads commands and prints events. */
export function withMemberProgramApart(profile: Profile): Profile {
  return regroup(profile.title, profile.kind, [profile], {
    frame: (frame) =>
      MEMBER_PROGRAM.test(frame.name)
        ? { name: frame.name, file: MEMBER_PROGRAM_FILE, line: 0 }
        : frame,
  })
}

const CGO_STUB = /\._C2?func_/

/** Classifies the functions of a Go binary's main module as the program's own code. */
export function goRule(info: Pick<GoBuildInfo, 'path' | 'module'>): OriginRule {
  const module = info.module ?? /^(?:[^/]+\/){2}[^/]+/.exec(info.path ?? '')?.[0]
  return ({ name, layer }) => {
    const path = goPackage(name)
    if (path === undefined) return layer === 'own' ? 'stdlib' : undefined
    if (CGO_STUB.test(name)) return 'stdlib'
    if (module === undefined) return undefined
    if (`${path}/`.startsWith(`${module}/`)) return 'own'
    return layer === 'native' ? 'library' : undefined
  }
}

/**
 * A Rust binary holds the source path of every possible panic, even when stripped of debug information. Cargo
 * passes relative paths for the crates of the workspace, and registry paths with a version for dependencies.
 */
export function rustRule(strings: string, symbols = ''): OriginRule {
  const dependencies = new Set(
    [...strings.matchAll(/\/([\w-]+?)-\d+\.\d+\.\d+[^/]{0,40}\/src\//g)].map(([, name = '']) =>
      name.replaceAll('-', '_'),
    ),
  )
  const modules = new Set(
    [...strings.matchAll(/(?<!\/)src\/(\w+)(?:\/|\.rs)/g)].map(([, name]) => name),
  )
  // A small dependency that cannot panic leaves no path, so it looks like a library that is only `src/lib.rs`.
  // If another crate has the package's modules, neither guess is safe.
  const rootCrates = [...cratesWithModules(symbols, modules)].filter(
    (crate) => !dependencies.has(crate),
  )
  const isLikelyRoot = (crate: string): boolean =>
    rootCrates.length === 0 || rootCrates.includes(crate)
  const folders = new Set(
    strings.match(/[\w-]{1,64}(?=\/src\/)/g)?.map((name) => name.replaceAll('-', '_')),
  )
  const prefixOf = (name: string) => name.split('_', 1).join().toLowerCase()
  const prefixes = new Set([...dependencies].map(prefixOf))
  const originOfCrate = (crate: string, name: string): Origin | undefined => {
    if (dependencies.has(crate)) return 'library'
    const item = new RegExp(`\\b${crate}::(\\w+)(::[a-zA-Z<])?`).exec(name)
    if (item?.[1] === 'main' || [...folders].some((folder) => folder.endsWith(crate))) return 'own'
    const isModule = item?.[2] !== undefined && /^[a-z]/.test(item[1] ?? '')
    if (isModule) return modules.has(item[1]) ? 'own' : 'library'
    if (!modules.has('lib') && !modules.has('main')) return 'library'
    return isLikelyRoot(crate) ? 'own' : undefined
  }
  return ({ name, file, layer }) => {
    const crates = namespacesOf(name)?.filter((crate) => !isStandardNamespace(crate))
    if (crates === undefined) {
      // The compiler generates `main`. C functions from a crate such as zstd-sys start with that crate's prefix.
      if (name === 'main') return 'stdlib'
      return layer === 'own' && prefixes.has(prefixOf(name)) ? 'library' : undefined
    }
    if (crates.length === 0) return 'stdlib'
    const origins = crates.map((crate) =>
      isNamedAfter(file, crate) ? 'own' : originOfCrate(crate, name),
    )
    if (origins.includes('own')) return 'own'
    return origins.includes(undefined) ? undefined : 'library'
  }
}

/**
 * The crates that have one of these modules. In a mangled path, each part follows its length. The crate comes after `_ZN`, or in the
 * v0 scheme after `Cs` and its hash.
 */
function cratesWithModules(symbols: string, modules: ReadonlySet<string | undefined>): Set<string> {
  const crates = new Set<string>()
  for (const [, length, path = ''] of symbols.matchAll(
    /(?:_ZN|Cs[^\W_]{1,11}_)(\d{1,2})(?=(\w{1,200}))/g,
  )) {
    const crate = path.slice(0, Number(length))
    const [, nextLength, rest = ''] = /^(\d+)(\w+)/.exec(path.slice(crate.length)) ?? []
    const module = rest.slice(0, Number(nextLength))
    // `main` is the function, which says nothing about the package's library.
    if (module !== 'main' && modules.has(module) && !isStandardNamespace(crate)) crates.add(crate)
  }
  return crates
}
