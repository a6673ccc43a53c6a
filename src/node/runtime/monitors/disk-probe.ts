/** A small synced write to the data directory, by which an idle node finds a hung disk without making a record. */

import { constants } from 'node:fs';
import { writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { asError } from '#base/thrown.js';

export type DiskProbe = (done: (error: Error | null) => void) => void;

/** The file is overwritten in place, which needs no free space. */
const flag = constants.O_WRONLY | constants.O_CREAT | constants.O_DSYNC;

export const diskProbeIn =
  (dataDirectory: string): DiskProbe =>
  (done) =>
    void writeFile(join(dataDirectory, 'disk-probe'), '\n', { flag, mode: 0o600 }).then(
      () => done(null),
      (error: unknown) => done(asError(error)),
    );
