/** Waits for a condition on a cluster of real processes, for much longer than it should take: the machine may be busy. */

const TIMEOUT_MS = 180_000;
const ASK_AGAIN_MS = 100;

/** @throws if the condition does not hold in time; a check that fails is repeated */
export async function until(what: string, holds: () => boolean | Promise<boolean>): Promise<void> {
  const deadline = performance.now() + TIMEOUT_MS;
  const answered = async (): Promise<boolean> => holds();
  while (!(await answered().catch(() => false))) {
    if (performance.now() > deadline) throw new Error(`waited in vain for ${what}`);
    await new Promise((resolve) => setTimeout(resolve, ASK_AGAIN_MS));
  }
}
