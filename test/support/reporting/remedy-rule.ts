/**
 * Checks that the advice which the product prints is safe to paste. The first command in the advice must change nothing. A command that
 * changes something must come after the condition under which to run it, in the same sentence.
 */

const COMMAND =
  /(?<![\w./-])(?:(?:taactl|systemctl|chronyc) [a-z]+|taad (?:backup|build-rocksdb|fill-safe|move-ledger|recover|restore|--check-config)|journalctl|df)\b|(?<=`)(?:taad|taa-agent|rm|mv) /g;

/** Any other command counts as one that changes something. `notice test` sends a mail to the staff, and records nothing. */
const READS = [
  /^taactl (status|doctor(?! --dismiss)|expiry(?! upload)|notice test|audit (tail|verify)|recovery review|(cert|report) (get|verify))/,
  /^taactl \w+ [\w-]+ --dry-run/,
  /^taactl \w+ (list|show|history|status|sources|leap(?! approve| enter))/,
  /^(journalctl|df|systemctl (status|list-timers)|chronyc (tracking|sources|waitsync)|taad --check-config)\b/,
];

const conditions = { en: /\b(If|Once|When|After|Unless)\b/i, ja: /場合|たら|なら|れば|てから/ };
const SENTENCE_END = /\. |。/;

export type Language = keyof typeof conditions;

export function faultsIn(remedy: string, language: Language): readonly string[] {
  return [...remedy.matchAll(COMMAND)].flatMap(({ index }, position) => {
    const rest = remedy.slice(index);
    if (READS.some((pattern) => pattern.test(rest))) return [];
    const command = rest.split(' ', 3).join(' ');
    if (position === 0) return `its first command changes something: ${command}`;
    const lead = remedy.slice(0, index).split(SENTENCE_END).at(-1) ?? '';
    return conditions[language].test(lead) ? [] : `no condition comes before ${command}`;
  });
}
