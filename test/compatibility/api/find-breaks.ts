/**
 * Finds the changes of types that break a program for an earlier release.
 *
 * Assignability is the wrong test for that. It accepts the removal of an optional field, and it rejects a union that
 * gained a member, which docs/reference/compatibility.md allows. So the two APIs are walked side by side, and the rules
 * depend on whether the program reads a value, such as a result, or writes it, such as an argument:
 *
 * - Either way, every field, parameter and member of a union stays.
 * - A value that it reads does not become optional, null or another kind of value.
 * - A value that it writes needs nothing more than before.
 */
import type {
  Api,
  ArrayShape,
  ExternalShape,
  ObjectShape,
  Shape,
  ShapeId,
  Signature,
  Slot,
} from './shape.ts'

type Use = 'read' | 'write'

/** Many paths lead to one type. `origin` names the released shape and its changed part, so that a break is reported once. */
type Break = { readonly path: string; readonly problem: string; readonly origin?: string }

/** Each break as a line, such as `swimbench run(0).nodes is missing`. `(0)` is the first argument, and `()` the result. */
export function findBreaks(released: Api, current: Api): string[] {
  const comparison = new ApiComparison(released, current)
  const breaksOf = (kind: 'values' | 'types', use: Use): Break[] =>
    Object.entries(released[kind]).flatMap(([name, before]) => {
      const after = current[kind][name]
      if (after === undefined) return at(name, broken('is missing'))
      return at(name, comparison.types(before, after, use))
    })
  // A program can both read and build the values of a type that it can name.
  const breaks = [
    ...breaksOf('types', 'read'),
    ...breaksOf('types', 'write'),
    ...breaksOf('values', 'read'),
  ]
  return [...new Set(distinct(breaks).map(({ path, problem }) => `${path} ${problem}`))]
}

class ApiComparison {
  readonly #released: Api
  readonly #current: Api
  readonly #results = new Map<string, Break[]>()

  constructor(released: Api, current: Api) {
    this.#released = released
    this.#current = current
  }

  types(before: ShapeId, after: ShapeId, use: Use): Break[] {
    const key = `${before} ${after} ${use}`
    const known = this.#results.get(key)
    if (known !== undefined) return known
    // A recursive type comes back to this pair, and has nothing to add there.
    this.#results.set(key, [])
    const breaks = distinct(
      this.#unions(membersOf(this.#released, before), membersOf(this.#current, after), use).map(
        (one) => ({ origin: `${before} ${one.path}`, ...one }),
      ),
    )
    this.#results.set(key, breaks)
    return breaks
  }

  /** Every type counts as a union, usually of one member. */
  #unions(before: readonly Shape[], after: readonly Shape[], use: Use): Break[] {
    const receiver = use === 'read' ? before : after
    if (has(after, 'any') || has(receiver, 'unknown')) return []
    if (receiver.length === 1 && has(receiver, 'void')) return []
    // The value of a constant, such as a limit or a message, is no part of its type.
    if (use === 'read' && isConstant(before) && isConstant(after))
      return gainedMembers(before, after)
    const lost = before.flatMap((member) => {
      // A program that handled an absent value still works if it is always present.
      if (use === 'read' && (has([member], 'null') || has([member], 'undefined'))) return []
      const candidates = after.filter(
        (other) =>
          corresponds(member, other, use) &&
          (before.length === 1 || this.#haveSameTags(member, other)),
      )
      const attempts = candidates.map((other) => this.#members(member, other, use))
      return fewest(attempts) ?? broken(`can no longer be ${this.#describe(member)}`)
    })
    return use === 'read' && lost.length === 0 ? gainedMembers(before, after) : lost
  }

  #haveSameTags(before: Shape, after: Shape): boolean {
    if (before.kind !== 'object' || after.kind !== 'object') return true
    const tags = tagsOf(this.#current, after)
    return [...tagsOf(this.#released, before)].every(
      ([name, literal]) => (tags.get(name) ?? literal) === literal,
    )
  }

  #describe(member: Shape): string {
    if (member.kind === 'primitive') return member.literal ?? member.name
    const [tag] = member.kind === 'object' ? tagsOf(this.#released, member) : []
    return tag === undefined ? kindOf(member) : `{ ${tag.join(': ')} }`
  }

  #members(before: Shape, after: Shape, use: Use): Break[] {
    if (before.kind === 'object' && after.kind === 'object')
      return this.#objects(before, after, before.isNominal ? 'read' : use)
    if (before.kind === 'array' && after.kind === 'array') return this.#arrays(before, after, use)
    if (before.kind === 'external' && after.kind === 'external')
      return this.#typeArguments(before, after, use)
    return []
  }

  #typeArguments(before: ExternalShape, after: ExternalShape, use: Use): Break[] {
    return before.arguments.flatMap((type, index) =>
      at(`<${index}>`, this.#slots(optional(type), optional(after.arguments[index]), use)),
    )
  }

  #objects(before: ObjectShape, after: ObjectShape, use: Use): Break[] {
    const fields = Object.keys({ ...before.fields, ...after.fields }).flatMap((name) =>
      at(
        `.${name}`,
        this.#slots(fieldOf(before, name), fieldOf(after, name) ?? optional(after.index), use),
      ),
    )
    return [
      ...fields,
      ...at('[key]', this.#slots(optional(before.index), optional(after.index), use)),
      ...this.#overloads(before.calls, after.calls, use),
      ...this.#overloads(before.constructors, after.constructors, use),
    ]
  }

  #arrays(before: ArrayShape, after: ArrayShape, use: Use): Break[] {
    const elements = positions(before.elements, after.elements).flatMap((index) => {
      const element = after.elements[index] ?? optional(after.rest)
      return at(`[${index}]`, this.#slots(before.elements[index], element, use))
    })
    return [...elements, ...at('[]', this.#slots(optional(before.rest), optional(after.rest), use))]
  }

  #overloads(before: readonly Signature[], after: readonly Signature[], use: Use): Break[] {
    return before.flatMap((signature) => {
      const attempts = after.map((other) => this.#signatures(signature, other, use))
      return fewest(attempts) ?? broken('can no longer be called')
    })
  }

  #signatures(before: Signature, after: Signature, use: Use): Break[] {
    // A program writes the arguments of our functions, and reads those of its own callbacks.
    const argumentUse = use === 'read' ? 'write' : 'read'
    const parameters = positions(before.parameters, after.parameters).flatMap((index) => {
      const parameter = after.parameters[index] ?? optional(after.rest)
      return at(`(${index})`, this.#slots(before.parameters[index], parameter, argumentUse))
    })
    return [
      ...parameters,
      ...at('(...)', this.#slots(optional(before.rest), optional(after.rest), argumentUse)),
      ...at('()', this.types(before.result, after.result, use)),
    ]
  }

  #slots(before: Slot | undefined, after: Slot | undefined, use: Use): Break[] {
    if (after === undefined) return before === undefined ? [] : broken('is missing')
    const wasRequired = before?.isOptional === false
    if (use === 'write' && !wasRequired && !after.isOptional) return broken('is now required')
    if (before === undefined) return []
    const isAny = has(membersOf(this.#current, after.type), 'any')
    if (use === 'read' && wasRequired && after.isOptional && !isAny)
      return broken('is now optional')
    // A break of the slot's own type belongs to the slot, because many unrelated slots share a type such as `number`.
    return this.types(before.type, after.type, use).map(({ origin, ...one }) =>
      /\.|\(/.test(one.path) ? { origin, ...one } : one,
    )
  }
}

/** A union that a program reads may gain members of the kinds that it had, with the fields that all of them had. */
function gainedMembers(before: readonly Shape[], after: readonly Shape[]): Break[] {
  const objects = before.filter((member) => member.kind === 'object')
  const sharedFields = Object.keys(objects[0]?.fields ?? {}).filter((name) =>
    objects.every((object) => fieldOf(object, name) !== undefined),
  )
  return after.flatMap((member) => {
    if (!before.some((other) => fits(member, other))) return broken(`can now be ${kindOf(member)}`)
    if (member.kind !== 'object' || member.index !== undefined) return []
    const lacking = sharedFields.filter((name) => fieldOf(member, name) === undefined)
    return lacking.flatMap((name) => at(`.${name}`, broken('is missing')))
  })
}

function corresponds(before: Shape, after: Shape, use: Use): boolean {
  if (before.kind === 'primitive' && after.kind === 'primitive')
    return before.name === after.name && [undefined, before.literal].includes(after.literal)
  return use === 'read' ? fits(after, before) : fits(before, after)
}

function isConstant([first, ...others]: readonly Shape[]): boolean {
  return others.length === 0 && first?.kind === 'primitive' && first.literal !== undefined
}

function membersOf(api: Api, id: ShapeId): Shape[] {
  const shape = api.shapes[id] as Shape
  if (shape.kind === 'union') return shape.members.flatMap((member) => membersOf(api, member))
  return has([shape], 'never') ? [] : [shape]
}

/** The fields that have one possible value, which tell the members of a union apart. */
function tagsOf(api: Api, { fields }: ObjectShape): Map<string, string> {
  const tags = new Map<string, string>()
  for (const [name, { type }] of Object.entries(fields)) {
    const shape = api.shapes[type]
    if (shape?.kind === 'primitive' && shape.literal !== undefined) tags.set(name, shape.literal)
  }
  return tags
}

function kindOf(shape: Shape): string {
  if (shape.kind === 'array') return shape.isReadonly ? 'ReadonlyArray' : 'Array'
  return 'name' in shape ? shape.name : shape.kind
}

/** Whether a value of one kind can be given where another is expected, as a `Map` can for a `ReadonlyMap`. */
function fits(given: Shape, expected: Shape): boolean {
  return [kindOf(given), `Readonly${kindOf(given)}`].includes(kindOf(expected))
}

function has(members: readonly Shape[], primitive: string): boolean {
  return members.some((member) => member.kind === 'primitive' && member.name === primitive)
}

function fieldOf({ fields }: ObjectShape, name: string): Slot | undefined {
  return Object.hasOwn(fields, name) ? fields[name] : undefined
}

function optional(type: ShapeId | undefined): Slot | undefined {
  return type === undefined ? undefined : { type, isOptional: true }
}

function positions(before: readonly Slot[], after: readonly Slot[]): number[] {
  return [...(before.length > after.length ? before : after).keys()]
}

function broken(problem: string): Break[] {
  return [{ path: '', problem }]
}

function at(step: string, breaks: readonly Break[]): Break[] {
  return breaks.map((one) => ({ ...one, path: step + one.path }))
}

function fewest(attempts: readonly Break[][]): Break[] | undefined {
  return attempts.toSorted((one, other) => one.length - other.length)[0]
}

/** Keeps the shortest path to each break. */
function distinct(breaks: readonly Break[]): Break[] {
  const groups = Map.groupBy(breaks, ({ origin, path, problem }) => `${origin ?? path} ${problem}`)
  return [...groups.values()].map((paths) =>
    paths.reduce((best, one) => (one.path.length < best.path.length ? one : best)),
  )
}
