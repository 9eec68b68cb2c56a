/**
 * The types of a package as the compiler resolves them. Aliases, generics and intersections are expanded, so a shape
 * has no file path and no internal name. Types can be recursive, so shapes refer to each other by index.
 */

export type ShapeId = number

/** A property, a parameter or an element of a tuple. */
export type Slot = { readonly type: ShapeId; readonly isOptional: boolean }

export type Signature = {
  readonly parameters: readonly Slot[]
  /** The type of each further argument. */
  readonly rest?: ShapeId
  readonly result: ShapeId
}

export type ObjectShape = {
  readonly kind: 'object'
  readonly fields: Readonly<Record<string, Slot>>
  /** The value type of an index signature. */
  readonly index?: ShapeId
  readonly calls: readonly Signature[]
  readonly constructors: readonly Signature[]
  /** An instance of a class with private members, which a program can pass on but cannot build. */
  readonly isNominal: boolean
}

export type ArrayShape = {
  readonly kind: 'array'
  /** The fixed elements of a tuple. */
  readonly elements: readonly Slot[]
  readonly rest?: ShapeId
  readonly isReadonly: boolean
}

/** A class or interface of the language or of a dependency, such as `Promise`. Its members are not ours to keep. */
export type ExternalShape = {
  readonly kind: 'external'
  readonly name: string
  readonly arguments: readonly ShapeId[]
}

export type Shape =
  | { readonly kind: 'primitive'; readonly name: string; readonly literal?: string }
  | { readonly kind: 'union'; readonly members: readonly ShapeId[] }
  | ArrayShape
  | ExternalShape
  | ObjectShape

/** An export's key is its module and its name, such as `swimbench/analysis findUndecidable`. */
export type Api = {
  readonly values: Readonly<Record<string, ShapeId>>
  readonly types: Readonly<Record<string, ShapeId>>
  readonly shapes: readonly Shape[]
}
