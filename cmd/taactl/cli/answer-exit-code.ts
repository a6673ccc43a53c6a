/** Maps the verifier's overall answer about documents, a token or a certificate to the exit code of `taactl check` and `taactl cert`. */

import { exitCodes } from '#operations/cluster-client/errors.js';
import type { overallResult } from '#verifier/documents/rows.js';
import type { Session } from './settings.js';

/** @param cannotWait a provisional answer is overdue, or the reader demands a final one */
export const exitCodeOfResult = (
  result: ReturnType<typeof overallResult>,
  cannotWait: boolean,
): Session['exitCode'] =>
  ({
    yes: exitCodes.ok,
    provisional: cannotWait ? exitCodes.notFullyChecked : exitCodes.ok,
    unaudited: exitCodes.notFullyChecked,
    incomplete: exitCodes.notFullyChecked,
    altered: exitCodes.verificationFailed,
  })[result];
