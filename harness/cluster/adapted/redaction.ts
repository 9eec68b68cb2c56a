/** Programs echo their configuration. This masks the secrets that a member was started with in its output. */
import { MASK } from '../../machine/credentials.ts'

/** Shorter values would mask ordinary text. */
const SECRET_CHARS_MIN = 6
const NAME = '(?:pass(?:word|wd|phrase)?|secret|token|key(?:_base)?|credential|encrypt|auth)s?'
const ASSIGNMENT = `${NAME}["']?(?: *[=:] *| +)`
const FORMS = [
  // --token=VALUE, -encrypt VALUE, password: VALUE
  String.raw`${ASSIGNMENT}["']?(?:Bearer |Basic )?(?!-)([^\s"',]+)`,
  // "password": "SEVERAL WORDS"
  String.raw`${ASSIGNMENT}["']([^\n"']+)["']`,
  // A whole variable or argument, or the argument after an option
  String.raw`^(?:[-\w.]*${NAME}=|-[-\w.]*${NAME}\n(?!-))(.+)$`,
  // The password in a URL
  String.raw`://[^\s:/@]*:([^\s@]+)@`,
].map((source) => new RegExp(source, 'gim'))

/** `configuration`: command lines, single arguments, `NAME=value` pairs and the contents of files. */
export function redactor(configuration: readonly string[]): (text: string) => string {
  const all = configuration.join('\n')
  const secrets = FORMS.flatMap((form) => [...all.matchAll(form)])
    .flatMap(([, value = '']) => [value, ...value.split(',')])
    .filter((value) => value.length >= SECRET_CHARS_MIN)
    .sort((a, b) => b.length - a.length)
  return (text) => secrets.reduce((masked, secret) => masked.replaceAll(secret, MASK), text)
}
