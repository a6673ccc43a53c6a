/** Loaded into a node with `--import`. While the file TAA_TEST_STALL_FILE exists, no sync of the witness file ends, so the node cannot cosign. */

import { existsSync, readlinkSync } from 'node:fs';
import { open, type FileHandle } from 'node:fs/promises';
import { setTimeout as delay } from 'node:timers/promises';

const flag = process.env['TAA_TEST_STALL_FILE'] ?? '';

// Node does not export the class of its file handles.
void open(new URL(import.meta.url)).then((sample) => {
  const prototype = Object.getPrototypeOf(sample) as { datasync: (this: FileHandle) => Promise<void> };
  const { datasync } = prototype;
  prototype.datasync = async function () {
    while (existsSync(flag) && readlinkSync(`/proc/self/fd/${this.fd}`).endsWith('witness')) await delay(100);
    return datasync.call(this);
  };
  return sample.close();
});
