/** Runs a node like `taad --config FILE`, and writes to FILE.reads the number of records that the node has read from its ledger. */

import { openSync, writeSync } from 'node:fs';
import { Ledger } from '#audit/ledger.js';
import { TILE_WIDTH } from '#audit/tiles.js';
import { packageVersion } from '#platform/program/version.js';
import { runNode } from '../../../cmd/taad/run.js';

const configuration = process.argv.at(-1) ?? '';
const file = openSync(`${configuration}.reads`, 'w');
const leaves = Reflect.get(Ledger.prototype, 'leaves');
let records = 0;

Ledger.prototype.leaves = function (start, count, done) {
  // This monitor reads every new record once, at a time of its own.
  const isMonitor = new Error().stack?.includes('record-floods') === true;
  // Each query of the index also gets the last, unfinished bundle, which is in memory.
  if (!isMonitor && start < this.size - (this.size % TILE_WIDTH))
    writeSync(file, String((records += count)), 0);
  leaves.call(this, start, count, done);
};
void runNode(configuration, packageVersion());
