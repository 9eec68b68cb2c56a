/**
 * Turns the stack of a perf sample into readable frames. JavaScript frames are named by function regardless of JIT tier.
 * V8's trampolines and bytecode handlers and the kernel's entry code are removed, unless that entry code was running.
 */

import type { PerfFrame } from '../../readers/perf-line.ts'
import { JVM_FILE } from '../../stacks/code-origin.ts'
import {
  javaName,
  type NamedFrame,
  nativeName,
  objectName,
  scriptSymbol,
} from '../../stacks/frame-name.ts'
import { KERNEL_FILE } from '../../stacks/layers.ts'

const UNKNOWN = '[unknown]'
/** V8's entry and exit code for JavaScript, as named in the binary (`Builtins_`) and in the perf map (`Builtin:`). */
const TRAMPOLINE =
  /^Builtins?[_:](?:JS(?:Construct|RunMicrotasks)?Entry|JSEntryTrampoline|JSConstructEntryTrampoline|(?:Interpreter|Baseline)\w+|CEntry_\w+|CallApiCallback\w*|Call(?:Function)?_ReceiverIs\w+|ArgumentsAdaptorTrampoline)$/
const BYTECODE_HANDLER = /^BytecodeHandler:|^Builtins_\w+Handler$/
export const KERNEL_ENTRY =
  /^(?:entry_SYSCALL\w*|do_syscall_64|el0t?_\w+|invoke_syscall\w*|asm_\w+)$/
export const KERNEL_OBJECT = /^\[(?:guest\.)?kernel\b|\.ko(?:\.\w+)?$|(?:^|\/)vmlinu[xz][^/]*$/
/** `int app.Member.probe(int)`, or `app.Member::probe` and `Lapp/Member;.probe(I)V` from perf-map-agent. */
const JAVA_METHOD =
  /^(?:\S+ )?([^\s;]+\.[\w$<>]+)\(.*\)$|^L?([\w$]+[./][\w$./]+)(?:;?::|;\.)([\w$<>]+)(?:\(.*)?$/
const JVM_STUB =
  /^(?:Interpreter|StubRoutines.*|call_stub|[iv]table (?:stub|chunks)|I2C\/C2I adapters.*)$/
const PYTHON_FUNCTION = /^py::([^:]+):(.*)$/
const PERF_MAP = /(?:^|\/)perf-\d+\.map$/

/** Takes frames innermost first, as perf prints them, and returns them outermost first. */
export function nameStack(frames: readonly PerfFrame[]): NamedFrame[] {
  const stack: NamedFrame[] = []
  // Kernel frames are always innermost. A kernel-range address further out is not real code.
  const firstUserIndex = frames.findIndex((frame) => !isKernel(frame))
  let enclosingFrame: PerfFrame | undefined
  for (let index = frames.length - 1; index >= 0; index -= 1) {
    const rawFrame = frames[index]
    if (rawFrame === undefined) continue
    // perf prints no object for an inlined function.
    if (rawFrame.object !== 'inlined') enclosingFrame = rawFrame
    const isInlined = enclosingFrame !== rawFrame && enclosingFrame?.address === rawFrame.address
    const frame = isInlined ? { ...rawFrame, object: enclosingFrame?.object ?? '' } : rawFrame
    const isInKernel = firstUserIndex < 0 || index < firstUserIndex
    const named = isInKernel ? kernelFrame(frame, index === 0) : userFrame(frame, stack.at(-1))
    // Where the kernel hides its names, one frame stands for all of its functions.
    const isRepeated = named?.name === KERNEL_FILE && stack.at(-1)?.name === KERNEL_FILE
    if (named !== undefined && !isRepeated) stack.push(named)
  }
  return stack
}

export function isKernel({ object, isHigh }: PerfFrame): boolean {
  // Loadable modules are printed as `[nf_tables]`.
  return (
    KERNEL_OBJECT.test(object) || (isHigh && object !== '[vsyscall]' && !object.startsWith('/'))
  )
}

function kernelFrame({ symbol }: PerfFrame, isInnermost: boolean): NamedFrame | undefined {
  const name = symbol === UNKNOWN || symbol === '' ? KERNEL_FILE : nativeName(symbol)
  if (!KERNEL_ENTRY.test(name)) return native(name, KERNEL_FILE)
  // Under its own name, its total would lack the stacks from which it was removed.
  return isInnermost ? native('(kernel entry)', KERNEL_FILE) : undefined
}

/** Returns undefined for a frame that adds no information to its caller. */
function userFrame(frame: PerfFrame, caller: NamedFrame | undefined): NamedFrame | undefined {
  const { symbol, object } = frame
  const script = scriptSymbol(symbol)
  if (script !== undefined) return script
  const managedFrame = PERF_MAP.test(object) ? javaOrPythonFrame(symbol) : undefined
  if (managedFrame !== undefined) return managedFrame
  if (TRAMPOLINE.test(symbol)) return undefined
  if (BYTECODE_HANDLER.test(symbol)) {
    // Without --interpreted-frames-native-stack, the stack does not show which function was being interpreted.
    const isNamed = caller?.tier !== undefined || caller?.name === INTERPRETER
    return isNamed ? undefined : native(INTERPRETER, '')
  }
  if (symbol !== UNKNOWN && symbol !== '') {
    return native(nativeName(symbol.replace(/^Builtins?[_:]/, 'Builtins_')), codeObjectName(object))
  }
  // A broken chain of frame pointers ends in an address that belongs to no file.
  const hasNoObject = object === UNKNOWN || object === ''
  if (hasNoObject && (caller === undefined || caller.name === UNKNOWN)) return undefined
  const file = hasNoObject ? '' : codeObjectName(object)
  return caller?.name === UNKNOWN && caller.file === file ? undefined : native(UNKNOWN, file)
}

/** A Java or Python function from a perf map. */
function javaOrPythonFrame(symbol: string): NamedFrame | undefined {
  const [, python, file = ''] = PYTHON_FUNCTION.exec(symbol) ?? []
  if (python !== undefined) return native(python, file)
  if (JVM_STUB.test(symbol)) return native(symbol, JVM_FILE)
  const [isJava, method, type = '', member] = JAVA_METHOD.exec(symbol) ?? []
  if (isJava === undefined) return undefined
  return native(javaName(method ?? `${type.replaceAll('/', '.')}.${member}`), JVM_FILE)
}

const INTERPRETER = '(interpreter)'

export function native(name: string, file: string): NamedFrame {
  return { name, file, line: 0, tier: undefined }
}

/** The object's name, or empty for perf's placeholders and its JIT map, which are not where the code comes from. */
function codeObjectName(object: string): string {
  const name = objectName(object)
  return /^perf-\d+\.map$|^\[?(?:unknown|inlined|JIT)/.test(name) || name === '//anon' ? '' : name
}
