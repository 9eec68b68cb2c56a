/**
 * The author's code is what lies in their repository. A frame is placed there by its script, its shared object, the source of its
 * class or the module of its Go package. Those of a C, C++ or Rust executable keep the origin that `own-code.ts` found in it.
 */
import { readlinkSync } from 'node:fs'
import { basename, dirname, isAbsolute, join, relative } from 'node:path'
import {
  cxxOrigin,
  goPackage,
  JVM_FILE,
  namespacesOf,
  type Origin,
} from '../../../analysis/stacks/code-origin.ts'
import { objectName } from '../../../analysis/stacks/frame-name.ts'
import { regroup } from '../../../analysis/stacks/merge-profiles.ts'
import type { Frame, Profile } from '../../../analysis/stacks/profile.ts'
import { checkoutAround, isWithin } from '../../machine/files/read.ts'
import { readText, unlessGone } from '../../machine/process-info.ts'
import { isPythonEnvironment } from '../../machine/tool-folders.ts'
import { filesIn, findDefinitions } from './find-definitions.ts'

/** Says whether a frame lies in the repository. Undefined for a frame of another language, or if the repository has no code in that language. */
type Test = (frame: Frame) => boolean | undefined

/** Folders in which tools put other people's code. */
const INSTALLED = /(?:^|\/)(?:\.[^/]+|node_modules|site-packages|vendor|_deps|vcpkg_installed)\//
const C_SOURCE = /\.(?:c|cc|cpp|h|hpp)(?::|$)/
const CGO_CALL = 'runtime.cgocall'
const JVM_SOURCE = /\.(?:java|kt|scala)$/

/** Call it while the members run. The result changes nothing if they run outside a git checkout. */
export function repositoryOwners(pids: readonly number[]): (profile: Profile) => Profile {
  const folders = pids.map((pid) => unlessGone('/', () => readlinkSync(`/proc/${pid}/cwd`)))
  const roots = [...new Set(folders.flatMap((folder) => checkoutAround(folder) ?? []))]
  const isInside = (path: string): boolean => roots.some((root) => isAuthorsFile(root, path))
  const objects = pids.flatMap((pid) => readText(`/proc/${pid}/maps`).match(/\/.*\.so\b.*/g) ?? [])
  const ownObjects = new Set([...new Set(objects)].filter(isInside).map(objectName))
  const files = roots.flatMap((root) =>
    filesIn(root, (name) => JVM_SOURCE.test(name) || name === 'go.mod').map((one) =>
      join(root, one),
    ),
  )
  const ofScript: Test = ({ file }) =>
    file.endsWith('.py') && isAbsolute(file) ? isInside(file) : undefined
  const ofSources = [
    classTest(files.filter((path) => JVM_SOURCE.test(path))),
    moduleTest(files.filter((path) => basename(path) === 'go.mod')),
  ]
  return (profile) => {
    // A script may also be measured from another folder than its own.
    const tests = profile.frames.some(ofScript) ? [ofScript, ...ofSources] : ofSources
    const behindCgo = ownFunctionsInGo(profile.frames, roots)
    const originOf = (frame: Frame): Origin | undefined => {
      if (behindCgo.has(frame)) return 'own'
      if (frame.layer === 'stdlib') return undefined
      if (ownObjects.has(frame.file)) return cxxOrigin(namespacesOf(frame.name)?.[0] ?? '')
      const [isOwn] = tests.flatMap((test) => test(frame) ?? [])
      if (isOwn === undefined) return undefined
      return isOwn ? 'own' : 'library'
    }
    return regroup(profile.title, profile.kind, [profile], {
      frame: (frame) => ({ ...frame, layer: originOf(frame) ?? frame.layer }),
    })
  }
}

/** A Go binary also has the C code of its runtime and of its dependencies, so only the sources tell which is the author's. */
function ownFunctionsInGo(frames: readonly Frame[], roots: readonly string[]): Set<Frame> {
  const binaries = new Set(frames.flatMap(({ name, file }) => (name === CGO_CALL ? file : [])))
  const inC = frames.filter(({ name, file }) => binaries.has(file) && /^\w+$/.test(name))
  const names = inC.map(({ name }) => name)
  const places = Object.assign({}, ...roots.map((root) => findDefinitions(names, root)))
  return new Set(inC.filter(({ name }) => C_SOURCE.test(places[name] ?? '')))
}

function isAuthorsFile(root: string, path: string): boolean {
  if (!isWithin(root, path) || INSTALLED.test(relative(root, path))) return false
  for (let folder = dirname(path); folder.length > root.length; folder = dirname(folder))
    if (isPythonEnvironment(folder)) return false
  return true
}

/** By package, because a source file may hold several classes, and Kotlin's folders need not follow its packages. */
function classTest(sources: readonly string[]): Test {
  const packages = new Set(
    sources.map((path) => /^\s*package\s+([\w.]+)/m.exec(readText(path))?.[1] ?? ''),
  )
  return ({ name, file }) =>
    file === JVM_FILE && sources.length > 0
      ? packages.has(name.split('.').slice(0, -2).join('.'))
      : undefined
}

/** Only the packages of other repositories are in doubt. Their paths begin with a host. */
function moduleTest(manifests: readonly string[]): Test {
  const modules = manifests.flatMap(
    (path) => /^module\s+"?([^\s"]+)/m.exec(readText(path))?.[1] ?? [],
  )
  return ({ name, file, layer }) => {
    const path = file === JVM_FILE || layer === 'own' ? undefined : goPackage(name)
    if (path === undefined || modules.length === 0 || !/^[\w-]+\.[\w.-]+\//.test(path))
      return undefined
    return modules.some((module) => `${path}/`.startsWith(`${module}/`))
  }
}
