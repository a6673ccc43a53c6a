/** Finds the cause of a failure in restic's error output. The last line is often a summary or a stack frame, and exit codes differ between versions. */

import { safeText } from '#base/safe-text.js';

/** restic passes on whatever ssh and rclone print, including the server's banner. */
const OF_HELPER = /^(subprocess \S+|rclone): /;
const HELPER_NOT_STARTED = /unable to start the sftp session|error talking HTTP to rclone/;
/** Lines that accompany an error, or a sound run. */
const REMARK =
  /signal \w+ received|context canceled|unable to open cache|old cache directories|operation successful after|not referenced in any index|contained in several indexes|^error for tree \w+:$/;
const RETRY = / returned error, retrying after \S+(?=:)/;
const WRONG_DATA =
  /ciphertext verification failed|invalid data returned|(hash|ID) does not match|unexpected (file size|pack id)|pack \w+: does not exist|not found in (index|repository)|size could not be found/i;
const OUT_OF_REACH =
  /connection (refused|reset|closed|lost)|ssh command exited|timed out|timeout|no route to host|network is unreachable|dial tcp|": EOF|could not resolve|service unavailable|bad gateway|\(50\d\)|executable file not found|ssh: (command )?not found/i;

/** Without the user names, passwords and query strings of URLs, because every member of staff can read the status. */
export const withoutSecrets = (line: string): string =>
  safeText(line.replace(/:\/\/\S*@/g, '://').replace(/\?[^\s"]+/g, ''));

function errorLines(errorText: string): readonly string[] {
  const lines = errorText
    .split(/[\r\n]+/)
    .map((line) => line.trim())
    .filter((line) => line !== '' && !REMARK.test(line));
  const own = lines.filter((line) => !OF_HELPER.test(line));
  const lastWords = lines.findLast((line) => OF_HELPER.test(line));
  // restic itself then knows only that a pipe was closed.
  return lastWords !== undefined && HELPER_NOT_STARTED.test(own[0] ?? '') ? [lastWords] : own;
}

/** The first error, followed by the one that ended restic if that is another. Empty if restic has named none. */
export function resticCause(errorText: string): string {
  const [first = '', ...later] = errorLines(errorText);
  const fatal = later.find((line) => /^Fatal: (?!repository contains errors)/.test(line));
  const isRepetition = fatal?.endsWith(first.split(': ').at(-1) ?? '') ?? true;
  return [first.replace(RETRY, ''), ...(isRepetition ? [] : [fatal ?? ''])]
    .map((line) => withoutSecrets(line).slice(0, 300))
    .join('; then ');
}

/** Only the first error counts: after a listing that has failed, `restic check` calls every pack missing. */
export const namesWrongData = (errorText: string): boolean => WRONG_DATA.test(errorLines(errorText)[0] ?? '');

/** Whether the storage gave no answer, as opposed to a refusal. */
export const isOutOfReach = (cause: string): boolean => OUT_OF_REACH.test(cause);

export const LOCK_REMEDY = 'let these credentials delete under locks/, also in an append-only repository';
export const DELETION_REMEDY =
  'let these credentials delete, or add OFFSITE_OPTIONS=--append-only and prune from another machine (docs/guides/backup.md)';

const REMEDIES: readonly (readonly [cause: RegExp, remedy: string])[] = [
  [/wrong password/, "correct restic's password"],
  [/Host key verification/, "verify the server's host key, and put that key into ~taad/.ssh/known_hosts"],
  [/Permission denied \(/, 'have the server accept the public key in ~taad/.ssh'],
  [
    /certificate signed by unknown authority/,
    "name the storage's CA certificate in SSL_CERT_FILE, which every version of restic reads, unlike RESTIC_CACERT",
  ],
  [/no space left|quota|insufficient storage/i, 'make room on the storage'],
  [/didn't find section/, "name rclone's configuration in RCLONE_CONFIG"],
  [/SSH_FX_FAILURE/, 'check whether the storage is full'],
  [OUT_OF_REACH, 'check the storage and the network'],
  [/Remove\(<lock|error while unlocking/, LOCK_REMEDY],
  [/Remove\(<|unable to remove/, DELETION_REMEDY],
  [/permission denied/, 'give the account taad access to the named file'],
];

export const remedyFor = (cause: string): string =>
  REMEDIES.find(([pattern]) => pattern.test(cause))?.[1] ??
  'check RESTIC_REPOSITORY, its storage and the credentials of that storage';

const MAX_ATTEMPTS = 5;

/** If ssh or rclone fails to connect, restic often exits before it has passed the reason on. Nothing was done then, so it is asked again. */
export async function untilExplained<Result extends { readonly stderr: string }>(
  attempt: () => Promise<Result>,
): Promise<Result> {
  for (let count = 1; ; count++) {
    const result = await attempt();
    const isExplained =
      !HELPER_NOT_STARTED.test(result.stderr) ||
      REMEDIES.some(([pattern]) => pattern.test(resticCause(result.stderr)));
    if (isExplained || count === MAX_ATTEMPTS) return result;
  }
}
