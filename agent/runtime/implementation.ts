/** The name and version of this implementation of SWIM, from the package it is part of. */
import { readFileSync } from 'node:fs'
import { findPackageJSON } from 'node:module'

export type Implementation = { readonly name: string; readonly version: string }

let cachedImplementation: Implementation | undefined

export function implementation(): Implementation {
  cachedImplementation ??= readImplementation()
  return cachedImplementation
}

function readImplementation(): Implementation {
  const manifest = findPackageJSON(import.meta.url)
  if (manifest === undefined) return { name: 'swimbench', version: '0.0.0' }
  const { name, version } = JSON.parse(readFileSync(manifest, 'utf8')) as Implementation
  return { name, version }
}
