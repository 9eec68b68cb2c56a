/** Decides whether packages that npm has installed can serve another checkout. */
import { jsonObject } from '../../machine/json-object.ts'

/** npm runs these while it installs. They may write anywhere, so an earlier `node_modules` cannot replace them. */
const INSTALL_SCRIPT = /^(?:(?:pre|post)?(?:install|prepare|dependencies)|prepublish)$/
/** swimbench's own `prepare` script does nothing under `npm ci`, and husky only sets up git hooks. */
const HARMLESS = /^(?:node packaging\/prepare\.js|husky(?: install)?)$/

export function hasInstallScript(manifest: string): boolean {
  return Object.entries(jsonObject(manifest)?.['scripts'] ?? {}).some(
    ([name, script]) => INSTALL_SCRIPT.test(name) && !HARMLESS.test(String(script)),
  )
}

/** Whether installing the packages of this package.json only fills `node_modules`. */
export function onlyInstalls(manifest: string): boolean {
  return jsonObject(manifest)?.['workspaces'] === undefined && !hasInstallScript(manifest)
}
