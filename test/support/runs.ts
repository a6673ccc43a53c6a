/** Whether this is `npm run test:all` or `.ci/nightly`. */
export const isFullRun = (): boolean => process.env['TAA_TEST_FULL'] !== undefined;

/**
 * Decides how many seeds or random inputs a property test takes: a tenth in `npm test` and `.ci/run`, and all of them in
 * `npm run test:all` and `.ci/nightly`.
 * The tenth is the beginning of the same sequence, so what fails in the short run fails in the full one.
 *
 * @param quick for a test that needs more than a tenth to reach the cases that it counts
 */
export const runs = (full: number, quick = Math.ceil(full / 10)): number => (isFullRun() ? full : quick);

/**
 * All of the cases in the full run, and every `step`-th one in the short run.
 *
 * @param turn shifts the choice, so that the passes of an outer loop together meet every case
 */
export const sampled = <T>(cases: readonly T[], step: number, turn = 0): readonly T[] =>
  cases.filter((_, at) => at % runs(1, step) === turn % runs(1, step));
