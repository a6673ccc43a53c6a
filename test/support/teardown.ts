/** The type by which a helper registers its clean-up with a test. ava's `t` has this type, and a benchmark supplies its own object. */
export interface HasTeardown {
  teardown(task: () => void): void;
}
