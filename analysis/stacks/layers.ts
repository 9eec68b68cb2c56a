/**
 * The layers that a frame can belong to, each with its matching rule and colours. The colours are Paul Tol's `light`
 * scheme, which colour-blind readers can distinguish under black text, plus a few more. The dark theme uses slightly
 * darker versions.
 */

import { LAYER_NAMES, type Layer } from '../records/layer-names.ts'
import { type Origin, originOf } from './code-origin.ts'

/** A frame's identity. `file` is a script path as `shortFile` returns it, an object's name, or KERNEL_FILE. */
export type FrameIdentity = { readonly name: string; readonly file: string }

/** The placeholder file name for kernel frames. */
export const KERNEL_FILE = '[kernel]'
/** The same for a call that V8 sampled from outside, which includes libc's and koffi's part of it. */
export const SYSTEM_CALL_FILE = '[system call]'
/** The same for the code with which one of swimbench's member programs wraps a library. */
export const MEMBER_PROGRAM_FILE = '[member program]'

const SCRIPT = /^(?:node|wasm|https?|evalmachine|data):|^\[eval|^node_modules\/|\.[cm]?[jt]sx?$/

const NODE_BINARY = /^node(?:js)?$|^libnode\./

type LayerRow = {
  readonly label: string
  readonly light: string
  readonly dark: string
  readonly holds: (frame: FrameIdentity) => boolean
}

const file = (pattern: RegExp) => (frame: FrameIdentity) => pattern.test(frame.file)
const agent = (folders: string) => file(new RegExp(`^agent/(?:${folders})/.*\\.[cm]?[jt]s$`))
const name = (pattern: RegExp) => (frame: FrameIdentity) => pattern.test(frame.name)
const native = (namePattern: RegExp) => (frame: FrameIdentity) =>
  !SCRIPT.test(frame.file) && frame.file !== KERNEL_FILE && namePattern.test(frame.name)
const origin = (expected: Origin) => (frame: FrameIdentity) =>
  originOf(frame.name, frame.file) === expected
const any =
  (...rules: readonly ((frame: FrameIdentity) => boolean)[]) =>
  (frame: FrameIdentity) =>
    rules.some((rule) => rule(frame))

/** A frame belongs to the first matching layer, in the order of `LAYER_NAMES`. */
export const LAYERS: Readonly<Record<Layer, LayerRow>> = {
  protocol: {
    label: 'Protocol',
    light: '#ee8866',
    dark: '#cf6f50',
    holds: agent('protocol'),
  },
  wire: { label: 'Encoding', light: '#eedd88', dark: '#c9b760', holds: agent('wire') },
  transport: {
    label: 'Transport',
    light: '#77aadd',
    dark: '#5c8fc2',
    holds: any(agent('transport'), file(/^node_modules\/(?:koffi|@koromix)\/|^koffi\.node$/)),
  },
  telemetry: {
    label: 'Telemetry',
    light: '#ffaabb',
    dark: '#d17f91',
    holds: any(
      agent('telemetry'),
      file(/^node_modules\/@opentelemetry\//),
      ({ file }) => file === MEMBER_PROGRAM_FILE,
    ),
  },
  runtime: {
    label: 'Runtime',
    light: '#44bb99',
    dark: '#379c7f',
    holds: any(
      agent('process|runtime|bare-rtt'),
      file(/^agent\/(?:main|contract|entry)\.[cm]?[jt]s$/),
    ),
  },
  waiting: {
    label: 'Waiting',
    light: '#dfe2e5',
    dark: '#59626b',
    holds: name(/^\(idle\)$/),
  },
  v8: {
    label: 'V8',
    light: '#aaaa00',
    dark: '#979722',
    holds: any(
      name(/^\((?:garbage collector|interpreter)\)$|^RegExp: /),
      native(/^(?:v8|cppgc|heap::base)::|^Builtins?_/),
      (frame) => NODE_BINARY.test(frame.file) && /^absl::|^Absl/.test(frame.name),
    ),
  },
  kernel: {
    label: 'Kernel',
    light: '#b8a5dc',
    dark: '#9381bd',
    holds: ({ file }) => file === KERNEL_FILE || file === SYSTEM_CALL_FILE,
  },
  node: {
    label: 'Node.js, libuv',
    light: '#99ddff',
    dark: '#71aecb',
    holds: any(
      file(/^node:|^internal\/.*\.js$/),
      native(/^(?:v8impl|node_napi_env\w*)::|^napi_|^uv_/),
      (frame) => frame.file === '' && frame.name.startsWith('node::'),
      file(NODE_BINARY),
    ),
  },
  script: {
    label: 'Other JavaScript',
    light: '#bbcc33',
    dark: '#9dac35',
    holds: file(SCRIPT),
  },
  own: { label: 'Own code', light: '#f5a35c', dark: '#d68a45', holds: origin('own') },
  library: { label: 'Libraries', light: '#7fcf9f', dark: '#5fae80', holds: origin('library') },
  stdlib: {
    label: 'Runtime, stdlib',
    light: '#a3c8ee',
    dark: '#7ba1c9',
    holds: origin('stdlib'),
  },
  // Profilers for Python shorten paths, which hides whose code a file is.
  python: {
    label: 'Python',
    light: '#ffd966',
    dark: '#d4b04a',
    holds: file(/\.py[cx]?$|^<(?:string|stdin)>$/),
  },
  native: { label: 'Other code', light: '#c3b7a6', dark: '#958a7b', holds: () => true },
}

/** Profilers put the object in brackets where a symbol is missing. A script's function may have such a name too. */
export function isUnnamed({ name, file }: FrameIdentity): boolean {
  return (
    name === '[unknown]' ||
    (/^\[(?!Symbol\.).*\]$/.test(name) && (file === '' || file === KERNEL_FILE))
  )
}

export function layerOf(frame: FrameIdentity): Layer {
  return LAYER_NAMES.find((layer) => LAYERS[layer].holds(frame)) ?? 'native'
}
