/** Shows on standard error the progress of a task that reads the whole log. */

import { messageOf } from '#base/thrown.js';
import { safeText } from '#base/safe-text.js';
import type { ScanObserver } from '#operations/auditor/evidence/unit-directory.js';
import {
  progressText,
  throttleProgress,
  type Progress,
  type ProgressCallback,
} from '#operations/auditor/progress.js';
import { warnerOf, type Session } from './settings.js';

/** @param what such as `leaves exported` */
export const showProgress = ({ stderr }: Session, progress: Progress, what: string): void =>
  void stderr.write(`taactl: ${progressText(progress, what)}\n`);

export const progressOf = (session: Session, what: string): ProgressCallback =>
  throttleProgress((progress) => showProgress(session, progress, what));

/** Reports on the search for removed units in the copy of a log at `path`. */
export function unitScanReporter(session: Session, path: string): ScanObserver {
  const warn = (text: string): void => warnerOf(session)(safeText(text));
  return {
    onStart: () =>
      warn(
        `reading the whole log in ${path}, because a stamp may come from a removed unit; this can take long`,
      ),
    onProgress: progressOf(session, 'records read'),
    onFailure: (error) =>
      warn(
        `the log in ${path} cannot be read to its end, so stamps of removed units cannot be judged: ${messageOf(error)}`,
      ),
  };
}
