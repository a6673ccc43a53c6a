/** What a helper needs of a test: a way to clean up afterwards. ava's `t` is one, and a benchmark supplies its own. */
export interface HasTeardown {
  teardown(task: () => void): void;
}
