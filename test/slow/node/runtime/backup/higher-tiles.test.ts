/** Tests the restore of a log so long that its Merkle tree has a full tile (a block of 256 hashes) above the lowest level. */

import { join } from 'node:path';
import test from 'ava';
import { requireIntact } from '../../../../support/node/runtime/backup-stage.js';
import { flipBit } from '../../../../support/node/store/bit-flips.js';
import { backedUp } from '../../../../support/node/runtime/backed-up.js';

test.serial('a restore recomputes a higher tile, also above a damaged one', async (t) => {
  t.timeout(300_000);
  const stage = await backedUp(t, 256 * 256);
  for (const name of ['tile/1/000', 'tile/0/007']) flipBit(join(stage.to, name), 40);
  const again = stage.configuration('again');
  const { warned } = await stage.restore(again.file);
  t.regex(warned, /^\S+tile\/1\/000 .* recomputed\n\S+tile\/0\/007 .* recomputed$/);
  t.is(await requireIntact(t, stage, again.data), stage.ledger.size);
});
