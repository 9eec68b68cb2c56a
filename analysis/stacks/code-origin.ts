/**
 * Classifies a frame as the program's own code, a library or the language runtime. The evidence is its object, its source
 * path, or a package path that only a standard library can have. Without such evidence the origin stays unknown.
 * Readers that know more, such as the main module of a Go binary, set a frame's layer themselves.
 */

import { GO_PACKAGES } from '../records/go-packages.ts'
import type { Layer } from '../records/layer-names.ts'
import { withoutTypeArguments } from '../records/type-arguments.ts'

export type Origin = Extract<Layer, 'own' | 'library' | 'stdlib'>

/** The placeholder file name for JVM methods. */
export const JVM_FILE = '[jvm]'

const words = (text: string): ReadonlySet<string> => new Set(text.split(' '))

const SYSTEM_OBJECT =
  /^\[(?:vdso|vsyscall)\]$|^(?:ld|libc|libm|libdl|librt|libpthread|libresolv|libgcc_s|libstdc\+\+|libc\+\+(?:abi)?|libj(?:vm|ava|li|image)|libnio|libnet|libzip|libextnet)[-.]|^(?:lib)?python[\d.]*(?:\.so|$)|\.cpython-/
const SHARED_OBJECT = /\.so(?:\.\d[\w.]*)?$|\.(?:node|dylib|dll)$/
const SOURCE_FILE =
  /[/\\:]|\.(?:[chms]|cc|[ch]pp|[ch]xx|rs|go|rb|php|cs|lua|swift|zig|exs?|erl|hs|ml|jl)$/i
const DEPENDENCY_PATH =
  /@v\d|(?:^|\/)(?:vendor|third_party|gems|\.cargo\/(?:registry|git)|pkg\/mod)\/|^external\//
/** The last alternative is Go's assembly, whose functions may have no package in their names. */
const STANDARD_PATH =
  /^\/rustc\/|^\/usr\/include\/c\+\+\/|(?:^|\/src\/)(?:runtime|internal\/bytealg|crypto|math|hash)\/(?:\w+\/)*\w+\.s$/
/** Start-up code, and the parts of libc that profiles of statically linked programs show most. */
const C_RUNTIME =
  /^_(?:_|start$|init$|fini$|exit$|(?:dl|IO|int|nl|itoa|Unwind|cgo|rt0)_)|@plt$|^(?:mem(?:cpy|move|set|cmp|chr)|str(?:len|n?cmp|chr)|[mc]alloc|realloc|c?free|syscall|clone3?|start_thread|clock_gettime|p?poll|epoll_p?wait|send(?:to|msg)|recv(?:from|msg)|pthread_\w+)$/
const GO_ASSEMBLY =
  /^(?:gogo|gcWriteBarrier|gosave_\w+|callRet|(?:aeshash|cmp|memeq|count|index|indexbyte)body)$/
const GO_STANDARD = new Set([
  ...GO_PACKAGES,
  ...words('debug embed go image index plugin structs type'),
])
/** Top-level Rust crates and C++ namespaces. */
const STANDARD_NAMESPACES = words('std core alloc hashbrown compiler_builtins __rustc __gnu_cxx')
const CXX_LIBRARIES = words('boost asio absl folly fmt spdlog google grpc nlohmann')
const JAVA_STANDARD = /^(?:javax?|jdk|sun|com\.sun|kotlin|scala|clojure)\./
const JAVA_LIBRARY =
  /^(?:reactor|kotlinx|akka|okhttp3|okio|ch\.qos|com\.(?:google|fasterxml|lmax|typesafe|esotericsoftware)|io\.(?:netty|grpc|vertx|micrometer|prometheus|opentelemetry|reactivex|aeron)|org\.(?:slf4j|apache\.(?:logging|log4j|commons)|springframework|reactivestreams|eclipse|jctools|agrona|bouncycastle))\./

/** Returns undefined if the origin cannot be determined. `file` is an object's name, a source file or empty. */
export function originOf(name: string, file: string): Origin | undefined {
  if (file === JVM_FILE || /\.(?:java|kt|scala)$/.test(file)) return javaOrigin(name)
  if (/\.py$|^<frozen /.test(file)) return pythonOrigin(file)
  if (file === '<string>' || file === '<stdin>') return undefined
  if (SYSTEM_OBJECT.test(file)) return 'stdlib'
  if (SHARED_OBJECT.test(file)) return isInStandardNamespace(name) ? 'stdlib' : 'library'
  if (/^[[(]/.test(name)) return undefined
  if (file === '' || SOURCE_FILE.test(file)) return originOfPath(file) ?? originOfName(name)
  // The rest is in an executable, into which libraries may have been linked.
  const path = goPackage(name)
  if (path !== undefined) return goOrigin(path, file)
  const namespaces = namespacesOf(name)
  if (namespaces !== undefined) return namespaceOrigin(namespaces, file)
  if (C_RUNTIME.test(name) || GO_ASSEMBLY.test(name)) return 'stdlib'
  // These prefixes are those of reserved names, Rust's closures, and allocators.
  return /^(?:[_{]|(?:je|tc|mi)_)/.test(name) ? undefined : 'own'
}

/** Undefined unless a source file's path shows that it is part of a dependency or of a standard library. */
export function originOfPath(path: string): Origin | undefined {
  if (STANDARD_PATH.test(path)) return 'stdlib'
  return DEPENDENCY_PATH.test(path) ? 'library' : undefined
}

/** Without an object, as in other tools' folded stacks, only names that fit no other language can be classified. */
function originOfName(wholeName: string): Origin | undefined {
  if (isInStandardNamespace(wholeName)) return 'stdlib'
  const name = beforeTypeArguments(wholeName)
  const dotted = name.replaceAll('/', '.')
  if (JAVA_STANDARD.test(dotted)) return 'stdlib'
  if (JAVA_LIBRARY.test(dotted)) return 'library'
  // These are Java packages and files. Likewise `time.sleep` and `os.walk` are no Go, which exports capitalized names.
  if (
    /^(?:io|net)\.(?:[a-z]\w*\.)+[A-Z]|\.[a-z]{1,3}(?::|$)/.test(dotted) &&
    !/^runtime\./.test(name)
  )
    return undefined
  const path = goPackage(name) ?? ''
  if (path === 'main') return 'own'
  const isGo =
    path === 'runtime' ||
    path.includes('/') ||
    /^\w+\.(?:[A-Z(]|\w+\[(?:go\.shape|\.\.\.))/.test(wholeName)
  return isGo && GO_STANDARD.has(path.split('/', 1).join()) ? 'stdlib' : undefined
}

function isInStandardNamespace(name: string): boolean {
  const namespaces = namespacesOf(name) ?? []
  return namespaces.length > 0 && namespaces.every(isStandardNamespace)
}

/**
 * A type argument does not say whose function it is: `slices.Clone[memberlist.Node]` is not memberlist's. This cuts the
 * name at the first one. The bracket that opens Rust's `<Type as Trait>` is none.
 */
export function beforeTypeArguments(name: string): string {
  const at = name.search(/(?<=[\w:])[[<]/)
  return at < 0 ? name : name.slice(0, at)
}

/** Rust's symbols have the type arguments of a function, as in `send::<u8>::{closure#0}`. Other names stay as they are. */
export function withoutTurbofish(name: string): string {
  return name.includes('::<') ? withoutTypeArguments(name) : name
}

/** The import path in a Go function's name: `net/http` for `net/http.(*conn).serve`. */
export function goPackage(name: string): string | undefined {
  if (name.includes('::')) return undefined
  return /^(?:(?:[\w.~%-]+\/)*[\w~%-]+(?=\.[\w(.])|(?:type|go)(?=:))/.exec(name)?.[0]
}

/** `http.Serve` for `net/http.Serve`. A module's path ends in its major version from 2 on, which is not the package's name. */
export function withoutImportPath(name: string): string {
  return name
    .replace(/^([\w.~%/-]+)\/v(?:[2-9]|\d{2,})(?=\.[\w(])/, '$1')
    .replace(/^(?:[\w.~%-]+\/)+/, '')
}

/** `executable` may be empty. A package of another repository may still be the main module, as etcd's are. */
export function goOrigin(path: string, executable: string): Origin | undefined {
  const [first = '', , repository = ''] = path.split('/')
  if (GO_STANDARD.has(first)) return 'stdlib'
  return !first.includes('.') || isNamedAfter(executable, repository) ? 'own' : undefined
}

/**
 * The crate or namespace that a name starts with. `<Type as Trait>::method` also has the trait's, because
 * either crate may hold the implementation. Undefined for an unqualified name.
 */
export function namespacesOf(name: string): string[] | undefined {
  if (!name.includes('::')) return undefined
  const leading = /^[<&*[(]*(?:(?:mut|const|dyn|void|bool|int|auto) )?(\w+)::/.exec(name)?.[1]
  const trait = name.startsWith('<') ? traitNamespace(name) : undefined
  return [leading, trait].filter((one) => one !== undefined)
}

/** The type arguments of `<Type as Trait>` may have that form too, so only the outermost brackets count. */
function traitNamespace(name: string): string | undefined {
  const opening = name.search(/[^<]/)
  let [depth, outermost] = [0, opening]
  for (const [token, namespace] of name.matchAll(/->|[<>]| as (\w+)::/g)) {
    if (namespace !== undefined && depth <= outermost) return namespace
    if (token === '<') depth += 1
    if (token === '>') outermost = Math.min(outermost, --depth)
  }
  return undefined
}

export function isStandardNamespace(namespace: string): boolean {
  return STANDARD_NAMESPACES.has(namespace)
}

/** Rust crates are in lower case, so any other namespace is a C++ class. A crate may be the program's or a dependency. */
function namespaceOrigin(namespaces: readonly string[], file: string): Origin | undefined {
  const nonStandard = namespaces.filter((one) => !isStandardNamespace(one))
  if (nonStandard.length === 0) return 'stdlib'
  return nonStandard.some((one) => /[A-Z]/.test(one) || isNamedAfter(file, one)) ? 'own' : undefined
}

/** For programs known not to be Rust, where a namespace is the program's own unless it is well known. */
export function cxxOrigin(namespace: string): Origin {
  if (isStandardNamespace(namespace)) return 'stdlib'
  return CXX_LIBRARIES.has(namespace) ? 'library' : 'own'
}

/** `foca-member` is named after `foca` and `foca_member`. */
export function isNamedAfter(executable: string, name: string): boolean {
  const padded = (text: string) => `_${text.replaceAll('-', '_')}_`
  return name !== '' && padded(executable).includes(padded(name))
}

/** A method has no path, so only a class without a package is known to be the program's. */
function javaOrigin(name: string): Origin | undefined {
  // Stubs such as `Interpreter` have no class.
  if (JAVA_STANDARD.test(name) || !name.includes('.')) return 'stdlib'
  if (JAVA_LIBRARY.test(name)) return 'library'
  return /^[A-Z][\w$]*\.[^.]+$/.test(name) ? 'own' : undefined
}

function pythonOrigin(file: string): Origin | undefined {
  if (!/^[/<]/.test(file)) return undefined
  if (/\/(?:site|dist)-packages\//.test(file)) return 'library'
  return /^<frozen |\/lib(?:64)?\/python[\d.]+\//.test(file) ? 'stdlib' : 'own'
}
