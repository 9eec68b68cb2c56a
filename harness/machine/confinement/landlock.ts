/**
 * Landlock lets a program and its descendants change files only below some paths. It needs neither root nor namespaces.
 *
 * Perl makes the calls, because it starts within two milliseconds, and execs the program with the signals and descriptors that it got.
 */

export const SYS_PRCTL: Readonly<Record<string, number>> = { x64: 157, arm64: 167 }
const [CREATE_RULESET, ADD_RULE, RESTRICT_SELF] = [444, 445, 446]
const [ASK_VERSION, PATH_BENEATH, NO_NEW_PRIVS, O_PATH] = [1, 1, 38, 0o1000_0000]
/** That of Linux 6.2. Earlier versions let a program truncate any file. */
const VERSION_MIN = 3
/** Writing and truncating. A folder also has the rights to create, move and remove. */
const [FILE_RIGHTS, FOLDER_RIGHTS] = [0x4002, 0x7ff2]

/** Its arguments are the paths, `--` and the command. A path that does not exist is skipped. */
const SCRIPT = `
syscall(${CREATE_RULESET}, 0, 0, ${ASK_VERSION}) >= ${VERSION_MIN} or die "the kernel lacks Landlock ${VERSION_MIN}\\n";
$handled = pack 'Q', ${FOLDER_RIGHTS};
$rules = syscall(${CREATE_RULESET}, $handled, 8, 0);
while (($path = shift) ne '--') {
  sysopen $file, $path, ${O_PATH} or next;
  $rule = pack 'Ql', -d $file ? ${FOLDER_RIGHTS} : ${FILE_RIGHTS}, fileno $file;
  syscall(${ADD_RULE}, $rules, ${PATH_BENEATH}, $rule, 0) == 0 or die "Landlock: $path: $!\\n";
}
syscall(${SYS_PRCTL[process.arch] ?? -1}, ${NO_NEW_PRIVS}, 1, 0, 0, 0);
syscall(${RESTRICT_SELF}, $rules, 0) == 0 or die "Landlock: $!\\n";
delete $ENV{PERL_BADLANG};
exec { $ARGV[0] } @ARGV;
warn "$ARGV[0]: $!\\n";
exit 127`

/** Without this, Perl warns about a locale that is not installed. */
export const LANDLOCK_VARIABLES: Readonly<Record<string, string>> = { PERL_BADLANG: '0' }

/** The words to put before a program. No process comes between. */
export function landlockWords(perl: string, writable: readonly string[]): string[] {
  return [perl, '-e', SCRIPT, '--', ...writable, '--']
}
