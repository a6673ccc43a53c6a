/** Reads a text file that `taactl` will sign, such as a notice or a list. If the file is not Unicode, the user must name or confirm its encoding. */

import { safeText } from '#base/safe-text.js';
import { CliError, exitCodes, usageError } from '#operations/cluster-client/errors.js';
import { NamedFileError, readNamedFile, type FileKind } from '#platform/files/named-file.js';
import { decodeWrittenText, EncodingUnknownError } from '#platform/files/written-text.js';
import { optionalString } from '../../shared/options.js';
import { askYesNo, canAsk } from '../order/confirm.js';
import type { GlobalFlags, Session } from './settings.js';

export const encodingOption = optionalString(
  'encoding of a file that is not Unicode, such as shift_jis or windows-1252',
);

export interface EncodingFlags extends GlobalFlags {
  readonly encoding?: string | undefined;
}

/**
 * Without `--encoding`, a person at a terminal may confirm that the file is in Shift_JIS, which Japanese Excel writes by default.
 * @param ask for a dialogue that is reading the terminal already
 * @returns the text with LF as its line ends
 * @throws NamedFileError, CliError
 */
export async function readWrittenFile(
  flags: EncodingFlags,
  session: Session,
  path: string,
  kind: FileKind,
  ask = (question: string): Promise<boolean> => askYesNo(session, question),
): Promise<string> {
  const encoding = flags.encoding === undefined ? undefined : parseEncoding(flags.encoding);
  const bytes = readNamedFile(path, kind);
  try {
    return decodeWrittenText(path, bytes, encoding);
  } catch (error) {
    if (!(error instanceof EncodingUnknownError && canAsk(flags, session))) throw error;
    const text = tryShiftJis(path, bytes);
    if (text === null) throw error;
    if (await ask(shiftJisQuestion(path, text))) return text;
    throw new CliError(exitCodes.notFullyChecked, 'NOT_CONFIRMED', `nothing was signed. ${error.message}`);
  }
}

function parseEncoding(label: string): string {
  try {
    return new TextDecoder(label).encoding;
  } catch (cause) {
    throw usageError(
      `--encoding: there is no encoding ${JSON.stringify(label)}; write e.g. shift_jis (which includes CP932), euc-jp, iso-2022-jp or windows-1252`,
      { cause },
    );
  }
}

function tryShiftJis(path: string, bytes: Uint8Array): string | null {
  try {
    return decodeWrittenText(path, bytes, 'shift_jis');
  } catch (error) {
    if (error instanceof NamedFileError) return null;
    throw error;
  }
}

/** Shows every line that depends on the encoding, because one line can look right while another is garbled. */
function shiftJisQuestion(path: string, text: string): string {
  const shown = text
    .split('\n')
    .flatMap((line, index) => (/\P{ASCII}/u.test(line) ? [`${index + 1}: ${safeText(line)}`] : []));
  return [
    `${safeText(path)} is not Unicode. In Shift_JIS, its lines that are not ASCII read:`,
    ...shown,
    'Is every line right?',
  ].join('\n');
}
