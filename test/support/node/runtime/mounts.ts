import { mkdirSync, mkdtempSync, rmSync, symlinkSync } from 'node:fs';
import type { ExecutionContext } from 'ava';

/** A link into /dev/shm stands for a mount, which would need root. Beneath the mount point is an empty directory. */
export function mountedAt(t: ExecutionContext, mountPoint: string) {
  const volume = mkdtempSync('/dev/shm/taa-volume-');
  t.teardown(() => rmSync(volume, { recursive: true }));
  const mount = (): void => {
    rmSync(mountPoint, { recursive: true, force: true });
    symlinkSync(volume, mountPoint);
  };
  mount();
  const unmount = (): void => {
    rmSync(mountPoint);
    mkdirSync(mountPoint);
  };
  return { mount, unmount };
}
