/** Converts the values that all OTLP/JSON signals share into the SDK's types. */
import type { Attributes, HrTime } from '@opentelemetry/api'
import type { InstrumentationScope } from '@opentelemetry/core'
import { type Resource, resourceFromAttributes } from '@opentelemetry/resources'

/** OTLP/JSON allows a 64-bit integer as a number or as a string. */
export type Int64 = number | string

type AnyValue = {
  readonly stringValue?: string
  readonly boolValue?: boolean
  readonly intValue?: Int64
  readonly doubleValue?: number
  readonly bytesValue?: string
  readonly arrayValue?: { readonly values?: readonly AnyValue[] }
  readonly kvlistValue?: { readonly values?: readonly KeyValue[] }
}
type KeyValue = { readonly key: string; readonly value?: AnyValue }

export type WithAttributes = {
  readonly attributes?: readonly KeyValue[] | undefined
  readonly droppedAttributesCount?: number
}
export type WithResource = { readonly resource?: WithAttributes; readonly schemaUrl?: string }
export type WithScope = {
  readonly scope?: { readonly name?: string; readonly version?: string }
  readonly schemaUrl?: string
}

export function attributesOf({ attributes }: WithAttributes): Attributes {
  const entries = (attributes ?? []).map(({ key, value }) => [key, plainValue(value ?? {})])
  return Object.fromEntries(entries)
}

function plainValue(value: AnyValue): unknown {
  if (value.arrayValue) return (value.arrayValue.values ?? []).map(plainValue)
  if (value.kvlistValue) return attributesOf({ attributes: value.kvlistValue.values })
  if (value.bytesValue) return Buffer.from(value.bytesValue, 'base64')
  const number = value.intValue ?? value.doubleValue ?? undefined
  return number === undefined ? (value.stringValue ?? value.boolValue) : Number(number)
}

export function timeOf(unixNano: Int64 | bigint | undefined): HrTime {
  const ns = BigInt(unixNano ?? 0)
  return [Number(ns / 1_000_000_000n), Number(ns % 1_000_000_000n)]
}

export function resourceOf({ resource, schemaUrl }: WithResource): Resource {
  return resourceFromAttributes(attributesOf(resource ?? {}), schemaUrl ? { schemaUrl } : {})
}

export function scopeOf({ scope, schemaUrl }: WithScope): InstrumentationScope {
  return {
    name: scope?.name ?? '',
    ...(scope?.version && { version: scope.version }),
    ...(schemaUrl && { schemaUrl }),
  }
}
