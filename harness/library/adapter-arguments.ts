/** Lets the library take adapter objects where the command line takes an implementation's name. */
import { registerAdapter } from '../cluster/implementations/user/find-adapter.ts'

/** Replaces an adapter object, or those in an array, by a name that is valid until `scope` is disposed of. */
export function adapterNames(value: unknown, scope: DisposableStack): unknown {
  if (Array.isArray(value)) return value.map((one) => adapterNames(one, scope))
  return typeof value === 'object' && value !== null ? scope.use(registerAdapter(value)).key : value
}
