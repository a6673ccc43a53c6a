/** Progress of a verification, which takes hours or days for a log of ten years. */

export type ProgressCallback = (leaves: number) => void;

const INTERVAL_MS = 10_000;

/** Returns a callback for every leaf that reports about every ten seconds, and so never for a short log. */
export function throttleProgress(
  report: ProgressCallback,
  now: () => number = () => performance.now(),
): ProgressCallback {
  let next = now() + INTERVAL_MS;
  return (leaves) => {
    if (now() < next) return;
    next = now() + INTERVAL_MS;
    report(leaves);
  };
}
