/** Reports the progress and the remaining time of the verification of an audit log, which takes hours for a log of ten years. */

/** Called for every leaf, with the number of leaves up to it and the size of the log. */
export type ProgressCallback = (leaves: number, total: number) => void;

export interface Progress {
  readonly leaves: number;
  readonly total: number;
  /** At the average speed of this run, which may not have begun at the first leaf. */
  readonly secondsLeft: number;
}

const INTERVAL_MS = 10_000;

/** Returns a callback for every leaf that reports about every ten seconds, and so never for a short log. */
export function throttleProgress(
  report: (progress: Progress) => void,
  now: () => number = () => performance.now(),
): ProgressCallback {
  let first: { readonly leaves: number; readonly at: number } | null = null;
  let reported = 0;
  return (leaves, size) => {
    const at = now();
    if (first === null) {
      first = { leaves, at };
      reported = at;
    }
    if (at < reported + INTERVAL_MS) return;
    reported = at;
    // A data directory can hold more leaves than its ledger snapshot counts.
    const total = Math.max(size, leaves);
    report({
      leaves,
      total,
      secondsLeft: ((total - leaves) * (at - first.at)) / (leaves - first.leaves) / 1000,
    });
  };
}

/** `120000 of 600000 leaves verified (20 %), about 2 h 5 min left` */
export function progressText({ leaves, total, secondsLeft }: Progress, what = 'leaves verified'): string {
  const minutes = Math.round(secondsLeft / 60);
  const left =
    secondsLeft < 90
      ? `${Math.ceil(secondsLeft)} s`
      : minutes < 60
        ? `${minutes} min`
        : `${Math.floor(minutes / 60)} h ${minutes % 60} min`;
  return `${leaves} of ${total} ${what} (${Math.floor((100 * leaves) / total)} %), about ${left} left`;
}
