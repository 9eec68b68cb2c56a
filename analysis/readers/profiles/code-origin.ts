/**
 * Classifies a frame as the program's own code, a library or the language runtime, using only its name and file.
 * Readers that know more, such as the main module of a Go binary, set a frame's layer themselves.
 */
import type { Layer } from '../../records/layer-names.ts'

export type Origin = Extract<Layer, 'own' | 'library' | 'stdlib'>

/** The placeholder file name for JVM methods. */
export const JVM_FILE = '[jvm]'

const words = (text: string): ReadonlySet<string> => new Set(text.split(' '))

const SYSTEM_OBJECT =
  /^\[(?:vdso|vsyscall)\]$|^(?:ld|libc|libm|libdl|librt|libpthread|libresolv|libgcc_s|libstdc\+\+|libc\+\+(?:abi)?|libj(?:vm|ava|li|image)|libnio|libnet|libzip|libextnet)[-.]|^(?:lib)?python[\d.]*(?:\.so|$)|\.cpython-/
const SHARED_OBJECT = /\.so(?:\.\d+)*$|\.(?:node|dylib)$/
/** Start-up code, and the parts of libc that profiles of statically linked programs show most. */
const C_RUNTIME =
  /^_|@plt$|^(?:mem(?:cpy|move|set|cmp|chr)|str(?:len|n?cmp|chr)|[mc]alloc|realloc|c?free|syscall|clone3?|start_thread|clock_gettime|p?poll|epoll_p?wait|send(?:to|msg)|recv(?:from|msg)|pthread_\w+)$/
const GO_ASSEMBLY =
  /^(?:gogo|gcWriteBarrier|gosave_\w+|callRet|(?:aeshash|cmp|memeq|count|index|indexbyte)body)$/
const GO_STANDARD = words(
  'archive bufio bytes cmp compress container context crypto database debug embed encoding errors expvar flag fmt go hash html image index internal io iter log maps math mime net os path plugin reflect regexp runtime slices sort strconv strings structs sync syscall testing text time type unicode unique vendor weak',
)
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
  if (SYSTEM_OBJECT.test(file)) return 'stdlib'
  if (SHARED_OBJECT.test(file))
    return namespacesOf(name)?.every(isStandardNamespace) ? 'stdlib' : 'library'
  if (/^[[(]/.test(name)) return undefined
  if (file === '') return originOfName(name)
  const path = goPackage(name)
  if (path !== undefined) return goOrigin(path, file)
  const namespaces = namespacesOf(name)
  if (namespaces !== undefined) return namespaceOrigin(namespaces, file)
  return C_RUNTIME.test(name) || GO_ASSEMBLY.test(name) ? 'stdlib' : 'own'
}

/** Without a file, as in other tools' folded stacks, only well-known names can be classified. */
function originOfName(name: string): Origin | undefined {
  const dotted = name.replaceAll('/', '.')
  if (JAVA_STANDARD.test(dotted)) return 'stdlib'
  if (JAVA_LIBRARY.test(dotted)) return 'library'
  if (/^(?:io|net)\.(?:[a-z]\w*\.)+[A-Z]/.test(dotted)) return undefined
  const [first = ''] = goPackage(name)?.split('/') ?? []
  if (first === 'main') return 'own'
  return GO_STANDARD.has(first) || namespacesOf(name)?.every(isStandardNamespace)
    ? 'stdlib'
    : undefined
}

/** The import path in a Go function's name: `net/http` for `net/http.(*conn).serve`. */
export function goPackage(name: string): string | undefined {
  if (name.includes('::')) return undefined
  return /^(?:(?:[\w.~%-]+\/)*[\w~%-]+(?=\.[\w(.])|(?:type|go)(?=:))/.exec(name)?.[0]
}

function goOrigin(path: string, file: string): Origin {
  const [first = '', , repository = ''] = path.split('/')
  if (GO_STANDARD.has(first)) return 'stdlib'
  return !first.includes('.') || isNamedAfter(file, repository) ? 'own' : 'library'
}

/**
 * The crate or namespace that a name starts with. `<Type as Trait>::method` also has the trait's, because
 * either crate may hold the implementation. Undefined for an unqualified name.
 */
export function namespacesOf(name: string): string[] | undefined {
  if (!name.includes('::')) return undefined
  const leading = /^[<&*[(]*(?:(?:mut|const|dyn|void|bool|int|auto) )?(\w+)::/.exec(name)?.[1]
  const trait = name.startsWith('<') ? / as (\w+)::/.exec(name)?.[1] : undefined
  return [leading, trait].filter((one) => one !== undefined)
}

export function isStandardNamespace(namespace: string): boolean {
  return STANDARD_NAMESPACES.has(namespace)
}

/** Rust crates are in lower case, so any other namespace is a C++ class of the program. */
function namespaceOrigin(namespaces: readonly string[], file: string): Origin {
  const nonStandard = namespaces.filter((one) => !isStandardNamespace(one))
  if (nonStandard.length === 0) return 'stdlib'
  return nonStandard.some((one) => /[A-Z]/.test(one) || isNamedAfter(file, one)) ? 'own' : 'library'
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

function javaOrigin(name: string): Origin {
  // Stubs such as `Interpreter` have no class.
  if (JAVA_STANDARD.test(name) || !name.includes('.')) return 'stdlib'
  return JAVA_LIBRARY.test(name) ? 'library' : 'own'
}

function pythonOrigin(file: string): Origin | undefined {
  if (!/^[/<]/.test(file)) return undefined
  if (/\/(?:site|dist)-packages\//.test(file)) return 'library'
  return /^<frozen |\/lib(?:64)?\/python[\d.]+\//.test(file) ? 'stdlib' : 'own'
}
