/**
 * Simplifies the function and file names that V8, perf and C++ demanglers produce. It removes JIT tier prefixes,
 * parameters, compiler suffixes and machine-specific directories.
 */
import { goPackage } from './code-origin.ts'
import type { Tier } from './profile.ts'

const WINDOWS_PATH = /^(?:[a-z]:|\\)\\|(?:^|\\)node_modules\\/i

/** `agent/protocol/probing.ts`, `node_modules/koffi/index.js`, `node:internal/timers`, `libc.so.6`. */
export function shortFile(file: string): string {
  const given = file.replace(/^file:\/\//, '').replace(/[?#].*$/s, '')
  const path = WINDOWS_PATH.test(given) ? given.replaceAll('\\', '/') : given
  const modules = path.lastIndexOf('node_modules/')
  // Strip the package prefix, so that agent frames are the same for an installed swimbench and a source checkout.
  if (modules >= 0)
    return path.slice(modules).replace(/^node_modules\/swimbench\/(?:dist\/)?(?=agent\/)/, '')
  const agentPath =
    /(?:^|\/)(agent\/(?:(?:protocol|wire|transport|telemetry|runtime|process|bare-rtt)\/|[\w-]+\.[cm]?[jt]s$).*)$/s
  return agentPath.exec(path)?.[1] ?? path
}

/** The last part of a shared object's path: `libc.so.6`, `node`, `koffi.node`. */
export function objectName(path: string): string {
  const bare = path.replace(/ \(deleted\)$/, '')
  return bare.slice(bare.lastIndexOf('/') + 1)
}

export const ANONYMOUS = '(anonymous)'

/** How V8 marks tiers in the names that it gives to perf. */
const TIERS: Readonly<Record<string, Tier>> = {
  '~': 'interpreted',
  '^': 'baseline',
  '+': 'maglev',
  '*': 'turbofan',
}

export type NamedFrame = {
  readonly name: string
  readonly file: string
  readonly line: number
  readonly tier: Tier | undefined
}

/**
 * Parses `JS:+'#turn file:///srv/agent/transport/linux/native-loop.ts:128:8`. An `o` before the tier marks a loop that was
 * optimized while it ran. Returns undefined for other symbols.
 */
export function scriptSymbol(symbol: string): NamedFrame | undefined {
  const tagged =
    /^(?:JS|LazyCompile|Function|Script|Eval|InterpretedFunction|Callback|RegExp|wasm|Wasm):(?:o(?=[+*]))?([~^+*]?)'?(.*)$/s.exec(
      symbol,
    )
  if (tagged === null) return undefined
  const [, mark = '', rest = ''] = tagged
  const tier = TIERS[mark]
  if (symbol.startsWith('RegExp:')) return { name: `RegExp: ${rest}`, file: '', line: 0, tier }
  return { ...located(rest), tier }
}

/**
 * The start of the file after a function's name: a URL scheme, an absolute path, or a last word with a script
 * extension.
 */
const FILE_START =
  /(?:^| )(?=(?:file|node|https?|wasm|data|evalmachine):|\/)|(?:^| )(?=\S+\.[cm]?[jt]sx?$)/

/** Parses `name file:line:column`, in which all parts but one may be missing. */
export function located(text: string): { name: string; file: string; line: number } {
  const [, nameAndFile = '', line = '0'] = /^(.*?)(?::(\d+))?(?::\d+)?$/s.exec(text) ?? []
  const start = FILE_START.exec(nameAndFile)
  if (start === null) return { name: text.trim() || ANONYMOUS, file: '', line: 0 }
  const name = nameAndFile.slice(0, start.index).trim() || ANONYMOUS
  return { name, file: shortFile(nameAndFile.slice(start.index).trim()), line: Number(line) }
}

/** Parses `file:name:line`, as Austin and Pyroscope's Node.js profiler name a function. V8's own entries have no file. */
export function colonSeparated(text: string): ReturnType<typeof located> | undefined {
  // Austin gives the line that was running, which would divide a function.
  const [, module, inPython] = /^(.*\.py[cwx]?|<[^:]+>):([^:]+):-?\d{1,9}$/s.exec(text) ?? []
  if (module !== undefined && inPython !== undefined && !/^\d+$/.test(inPython))
    return { name: inPython, file: module, line: 0 }
  const [, file, name, line] =
    /^(|node:[\w/]+|[^:]*\.[cm]?[jt]sx?|file:[^:]*):(.*):(\d{1,9})$/s.exec(text) ?? []
  if (file === undefined || name === undefined || /^\d+$/.test(name)) return undefined
  return { name: name || ANONYMOUS, file: shortFile(file), line: file === '' ? 0 : Number(line) }
}

/**
 * A C, C++, Rust or Go function's whole name, with its type arguments, but without parameters, hashes,
 * versions and the compiler's clone suffixes.
 */
export function nativeName(symbol: string): string {
  const unversioned = symbol.replace(/\+0x[0-9a-f]+$/, '').replace(/@@?[A-Z][\w.]*$/, '')
  const plain = withoutClones(unversioned.replace(/ \[clone [^\]]*\]/g, ''))
  // Go puts the receiver of a method in parentheses: `main.(*Server).Serve`.
  if (goPackage(plain) !== undefined) return plain.replace(/\.abi(?:0|internal)$/, '')
  const name = rustName(plain).replaceAll('(anonymous namespace)::', '')
  return name.includes('(') ? withoutParameters(name) || name : name
}

const RUST_ESCAPES: ReadonlyMap<string, string> = new Map(
  Object.entries({ SP: '@', BP: '*', RF: '&', LT: '<', GT: '>', LP: '(', RP: ')', C: ',' }),
)

/** A C++ demangler leaves the hash and the escapes of Rust's legacy mangling. */
function rustName(name: string): string {
  if (name.startsWith('_ZN')) return name
  const bare = name.replace(/::h[0-9a-f]{16}$/, '').replace(/(?<=\w)\[[0-9a-f]{4,16}\](?=::)/g, '')
  if (!/\$(?:LT|u[0-9a-f]{2})\$/.test(bare)) return bare
  return bare
    .replace(/(^|::)_\$/g, '$1$$')
    .replaceAll('..', '::')
    .replace(/\$(?:u([0-9a-f]{2})|([A-Z]{1,2}))\$/g, (all, code?: string, letters = '') =>
      code ? String.fromCharCode(Number.parseInt(code, 16)) : (RUST_ESCAPES.get(letters) ?? all),
    )
}

/** Removes the address from the class of a lambda, which differs from one JVM to the next. */
export function javaName(method: string): string {
  return method.replace(/(\$\$Lambda|\$D?MH)(?:\$\d+)?[./]0x[0-9a-f]+/, '$1')
}

const CLONES: ReadonlySet<string> = new Set('isra part constprop cold llvm lto_priv'.split(' '))

/** Removes clone suffixes: `f.part.0.cold` is a piece that the compiler split off from `f`. */
function withoutClones(symbol: string): string {
  const parts = symbol.split('.')
  let end = parts.length
  for (let at = end - 1; at > 0; at--) {
    const part = parts[at] ?? ''
    if (CLONES.has(part)) end = at
    else if (!/^\d+$/.test(part)) break
  }
  return parts.slice(0, end).join('.')
}

/** Drops parentheses outside type arguments. `operator<`, `operator()` and `->` are not brackets. */
function withoutParameters(text: string): string {
  let result = ''
  let [angles, parentheses] = [0, 0]
  for (const [token] of text.matchAll(/\boperator(?:\(\)|[<>=+\-*/!&|^%~[\],]*)|->|\w+|./gs)) {
    if (angles === 0 && token === '(') parentheses += 1
    else if (parentheses > 0) parentheses -= Number(token === ')')
    else {
      angles = Math.max(0, angles + Number(token === '<') - Number(token === '>'))
      result += token
    }
  }
  return result.trim().replace(/ const(?=$|::)/g, '')
}
