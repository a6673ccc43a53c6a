function cpuMicroseconds(work: () => unknown): number {
  const before = process.cpuUsage();
  work();
  return process.cpuUsage(before).user;
}

/** About a tenth of a second on a small server. */
const reference = (): unknown => new Set(Array.from({ length: 200_000 }, (_, i) => `key${i}`));

/**
 * The processor time of the work as a multiple of that of a fixed task, so that the speed and the load of the machine cancel
 * out. It tells linear from quadratic work, with a limit far from both; finer measurements belong in the benchmarks.
 */
export const relativeCost = (work: () => unknown): number =>
  cpuMicroseconds(work) / cpuMicroseconds(reference);
