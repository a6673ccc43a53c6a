/** Shows on standard error how far a task has come that reads the whole log. */

import {
  progressText,
  throttleProgress,
  type Progress,
  type ProgressCallback,
} from '#operations/auditor/progress.js';
import type { Session } from './settings.js';

/** @param what such as `leaves exported` */
export const showProgress = ({ stderr }: Session, progress: Progress, what: string): void =>
  void stderr.write(`taactl: ${progressText(progress, what)}\n`);

export const progressOf = (session: Session, what: string): ProgressCallback =>
  throttleProgress((progress) => showProgress(session, progress, what));
