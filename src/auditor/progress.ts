/** Progress of a verification, which takes hours or days for a log of ten years. */

export type TellProgress = (leaves: number) => void;

const EVERY_MS = 10_000;

/** Returns a callback for every leaf that reports about every ten seconds, and so never for a short log. */
export function nowAndThen(tell: TellProgress, now: () => number = () => performance.now()): TellProgress {
  let next = now() + EVERY_MS;
  return (leaves) => {
    if (now() < next) return;
    next = now() + EVERY_MS;
    tell(leaves);
  };
}
