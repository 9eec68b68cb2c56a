/** Asks the compiler for the type of everything that a built package exports. */
import assert from 'node:assert/strict'
import { readFileSync, writeFileSync } from 'node:fs'
import { join, resolve } from 'node:path'
import type { ParameterDeclaration } from 'typescript/unstable/ast'
import * as ts from 'typescript/unstable/sync'
import { temporaryFolder } from '../../support/temporary-folder.ts'
import type { Api, ArrayShape, ObjectShape, Shape, ShapeId, Signature, Slot } from './shape.ts'

const COMPILER_OPTIONS = {
  module: 'nodenext',
  target: 'esnext',
  lib: ['esnext'],
  strict: true,
  types: ['node'],
  typeRoots: [join(import.meta.dirname, '../../../node_modules/@types')],
}

/** `root` is the folder with the package's `package.json`. */
export async function readApi(root: string): Promise<Api> {
  const modules = declarationFiles(root)
  await using folder = await temporaryFolder()
  const config = join(folder.path, 'tsconfig.json')
  const files = [...modules.values()]
  writeFileSync(config, JSON.stringify({ compilerOptions: COMPILER_OPTIONS, files }))
  const compiler = new ts.API({ cwd: folder.path })
  try {
    const project = compiler.updateSnapshot({ openProjects: [config] }).getProject(config)
    return readExports(project ?? assert.fail(`the compiler did not open ${config}`), modules)
  } finally {
    compiler.close()
  }
}

/** The declaration file of each module that users can import. */
function declarationFiles(root: string): Map<string, string> {
  const { name, exports } = JSON.parse(readFileSync(join(root, 'package.json'), 'utf8'))
  const files = new Map<string, string>()
  for (const [subpath, { types }] of Object.entries<{ types?: string }>(exports)) {
    if (types !== undefined) files.set(join(name, subpath), resolve(root, types))
  }
  return files
}

function readExports({ program, checker }: ts.Project, modules: ReadonlyMap<string, string>): Api {
  const table = new ShapeTable(checker)
  const values: Record<string, ShapeId> = {}
  const types: Record<string, ShapeId> = {}
  for (const [specifier, path] of modules) {
    const file = program.getSourceFile(path)
    const module = file && checker.getSymbolAtLocation(file)
    assert.ok(module, `${path} is missing. Run: npm run build`)
    for (const exported of checker.getExportsOfModule(module)) {
      const key = `${specifier} ${exported.name}`
      const symbol =
        exported.flags & ts.SymbolFlags.Alias ? checker.getAliasedSymbol(exported) : exported
      if (symbol.flags & ts.SymbolFlags.Value)
        values[key] = table.idOf(checker.getTypeOfSymbol(symbol))
      // A program gets an instance of a class from its constructor, which is a value.
      if (symbol.flags & (ts.SymbolFlags.TypeAlias | ts.SymbolFlags.Interface))
        types[key] = table.idOf(checker.getDeclaredTypeOfSymbol(symbol))
    }
  }
  return { values, types, shapes: table.shapes }
}

class ShapeTable {
  readonly shapes: Shape[] = []
  readonly #ids = new Map<number, ShapeId>()
  readonly #checker: ts.Checker

  constructor(checker: ts.Checker) {
    this.#checker = checker
  }

  idOf(type: ts.Type | undefined): ShapeId {
    // An unresolved type acts as `any`, which would pass every comparison.
    assert.ok(type !== undefined && !type.isErrorType(), 'a declaration has an unresolved type')
    const known = this.#ids.get(type.id)
    if (known !== undefined) return known
    // The index is taken first, because the type may refer to itself.
    const id = this.#ids.size
    this.#ids.set(type.id, id)
    this.shapes[id] = this.#shapeOf(type)
    return id
  }

  #shapeOf(type: ts.Type): Shape {
    const checker = this.#checker
    if (type.isUnionType())
      return { kind: 'union', members: type.getTypes().map((member) => this.idOf(member)) }
    if (type.isLiteralType())
      return { kind: 'primitive', name: typeof type.value, literal: String(type.value) }
    if (type.flags & ts.TypeFlags.StringLike) return { kind: 'primitive', name: 'string' }
    if (type.flags & ts.TypeFlags.ESSymbolLike) return { kind: 'primitive', name: 'symbol' }
    if (type.isIntrinsicType()) return { kind: 'primitive', name: type.intrinsicName }
    // A type parameter, or a type that depends on one, stands for its constraint.
    if (type.flags & ts.TypeFlags.Instantiable) {
      const constraint = checker.getBaseConstraintOfType(type)
      return this.#shapeOf(
        constraint && constraint !== type ? constraint : checker.getUnknownType(),
      )
    }
    if (type.isIntersectionType()) {
      const primitive = type.getTypes().find(({ flags }) => flags & ts.TypeFlags.Primitive)
      return primitive ? this.#shapeOf(primitive) : this.#objectOf(type)
    }
    if (type.isTypeReference() && (checker.isArrayType(type) || checker.isTupleType(type)))
      return this.#arrayOf(type)
    const symbol = type.getSymbol()
    const isNamed = symbol && symbol.flags & (ts.SymbolFlags.Class | ts.SymbolFlags.Interface)
    if (!isNamed || !isExternal(symbol)) return this.#objectOf(type)
    return { kind: 'external', name: symbol.name, arguments: this.#argumentsOf(type) }
  }

  #argumentsOf(type: ts.Type): ShapeId[] {
    if (!type.isTypeReference()) return []
    return this.#checker.getTypeArguments(type).map((argument) => this.idOf(argument))
  }

  #arrayOf(type: ts.TypeReference): ArrayShape {
    const items = this.#argumentsOf(type)
    const target = type.getTarget()
    if (!target.isTupleType()) {
      const isReadonly = type.getSymbol()?.name === 'ReadonlyArray'
      return { kind: 'array', elements: [], rest: items[0], isReadonly }
    }
    const elements = items.slice(0, target.fixedLength).map((item, index) => ({
      type: item,
      isOptional: target.elementFlags[index] === ts.ElementFlags.Optional,
    }))
    return { kind: 'array', elements, rest: items[elements.length], isReadonly: target.readonly }
  }

  #objectOf(type: ts.Type): ObjectShape {
    const checker = this.#checker
    const fields: Record<string, Slot> = {}
    const properties = checker.getPropertiesOfType(type)
    for (const property of properties) {
      const isInherited = property.flags & ts.SymbolFlags.Method && isExternal(property)
      if (isInherited || isPrivate(property)) continue
      // The name of a symbol key ends with a number that differs between compilations.
      fields[property.name.replace(/@\d+$/, '')] = {
        type: this.idOf(checker.getTypeOfSymbol(property)),
        isOptional: (property.flags & ts.SymbolFlags.Optional) !== 0,
      }
    }
    const [index] = checker.getIndexInfosOfType(type)
    const signatures = (kind: ts.SignatureKind): Signature[] =>
      checker.getSignaturesOfType(type, kind).map((signature) => this.#signatureOf(signature))
    return {
      kind: 'object',
      fields,
      index: index && this.idOf(index.valueType),
      calls: signatures(ts.SignatureKind.Call),
      constructors: signatures(ts.SignatureKind.Construct),
      isNominal: properties.some(isPrivate),
    }
  }

  #signatureOf(signature: ts.Signature): Signature {
    const checker = this.#checker
    const result = this.idOf(checker.getReturnTypeOfSignature(signature))
    const parameters = signature.getParameters().map((parameter): Slot => {
      const declaration = parameter.valueDeclaration?.resolve() as ParameterDeclaration | undefined
      return {
        type: this.idOf(checker.getTypeOfSymbol(parameter)),
        isOptional: declaration?.questionToken !== undefined,
      }
    })
    const spread = signature.hasRestParameter ? parameters.pop() : undefined
    const list = spread && this.shapes[spread.type]
    if (list?.kind !== 'array') return { parameters, rest: spread?.type, result }
    return { parameters: [...parameters, ...list.elements], rest: list.rest, result }
  }
}

function isExternal({ declarations }: ts.Symbol): boolean {
  return declarations.some(({ path }) => path.includes('/node_modules/'))
}

function isPrivate({ name }: ts.Symbol): boolean {
  return name.includes('#')
}
