/** Reads a Cargo.toml. */
import { parse } from 'smol-toml'
import { isObject } from '../../../analysis/readers/logs/fields.ts'
import { readManifest } from './checkout.ts'

export type Table = Record<string, unknown>

/** A manifest that is missing or not valid TOML is empty. Cargo reports the mistake when it builds. */
export function readCargoManifest(folder: string): Table {
  return parseToml(readManifest(folder, 'Cargo.toml'))
}

/** Empty if the text is not valid TOML. */
export function parseToml(text: string): Table {
  try {
    return parse(text)
  } catch {
    return {}
  }
}

export function packageName(manifest: Table): string | undefined {
  return textIn(manifest['package'], 'name')
}

/** The executable that `cargo run` starts. */
export function defaultBinary(manifest: Table): string | undefined {
  const [firstBinary] = [manifest['bin']].flat()
  return (
    textIn(manifest['package'], 'default-run') ??
    textIn(firstBinary, 'name') ??
    packageName(manifest)
  )
}

function textIn(table: unknown, key: string): string | undefined {
  const value = tableOf(table)[key]
  return typeof value === 'string' ? value : undefined
}

export function tableOf(value: unknown): Table {
  return isObject(value) ? value : {}
}
