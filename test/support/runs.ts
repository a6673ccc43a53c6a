/**
 * Decides how many seeds or random inputs a property test takes: a tenth in `npm test` and `.ci/run`, and all of them in
 * `npm run test:all` and `.ci/nightly`.
 * The tenth is the beginning of the same sequence, so what fails in the short run fails in the full one.
 *
 * @param quick for a test that needs more than a tenth to reach the cases that it counts
 */
export const runs = (full: number, quick = Math.ceil(full / 10)): number =>
  process.env['TAA_TEST_FULL'] === undefined ? quick : full;
