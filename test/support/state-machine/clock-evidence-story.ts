/** Holds the commands that produce the golden files of records about the TAA's clocks: leap seconds, and facts about a clock that became known later. */

import type { Order } from '#state-machine/orders/index.js';
import { CommonViewFiles } from '#state-machine/common-view-files.js';
import { builtinLeapTable, withLeap } from '#base/time/leap-table.js';
import { taiNs } from '#base/time/types.js';
import { concat } from '#base/bytes.js';
import { sha256 } from '#base/crypto.js';
import { circularT, circularTRows, commonViewPair, leapSecondsList } from '../base/time/transfer-files.js';
import { text } from '../evidence/random.js';
import { Cluster, MS, S, START, type Step } from './cluster.js';

export const JULY_2027 = 1_814_400_000n;
const FAR = 1_900_000_000n;
export const withInsertion = withLeap(builtinLeapTable, JULY_2027, 38, FAR, 'IERS Bulletin C 73');

/** An act that names a detached body, with that body. */
export function orderWith(
  cluster: Cluster,
  signer: string,
  act: (details: Uint8Array) => Order,
  body: Uint8Array,
): Step {
  const bodySalt = cluster.random.bytes(16);
  return cluster.order(signer, act(sha256(concat([bodySalt, body]))), { body, bodySalt });
}

export const approve =
  (source: string) =>
  (details: Uint8Array): Order => ({ command: 'approveLeapTable', details, source });

export function clockEvidenceStory(): Cluster {
  const cluster = new Cluster();
  const list = text(leapSecondsList(builtinLeapTable));
  orderWith(cluster, 'ada', approve('IERS Bulletin C 72'), list);
  cluster.order('olga', {
    command: 'enterLeap',
    midnight: JULY_2027,
    change: 0,
    reference: 'IERS Bulletin C 73',
  });
  cluster.order('olga', {
    command: 'enterLeap',
    midnight: JULY_2027,
    change: 1,
    reference: 'IERS Bulletin C 73, read again',
  });
  cluster.propose('n1', {
    kind: 'leapCheck',
    phase: 'dailyCheck',
    midnight: taiNs((JULY_2027 + 37n) * S),
    change: 1,
    list: 'expired',
    indicator: 'silent',
    operator: 'insert',
    table: builtinLeapTable.hash,
    daysLeft: -2,
    clock: {
      earliest: taiNs(START - MS),
      best: taiNs(START),
      latest: taiNs(START + MS),
      epoch: 1,
      samples: 8,
      rhoPpb: 15_000,
      taiMinusUtc: 37,
      leap: 'announced',
      unmonitored: true,
      peers: 'agree',
    },
  });
  orderWith(cluster, 'ada', approve('IERS Bulletin C 73'), text(leapSecondsList(withInsertion)));
  const { own, nict } = commonViewPair();
  orderWith(
    cluster,
    'olga',
    (details) => ({ command: 'importCommonView', of: 'n1', details }),
    CommonViewFiles.encode({ own: text(own), nict: text(nict) }),
  );
  orderWith(
    cluster,
    'olga',
    (details) => ({ command: 'importCircularT', details }),
    text(circularT('present', 456, 61_037, circularTRows)),
  );
  orderWith(cluster, 'olga', (details) => ({ command: 'importCircularT', details }), text('no circular'));
  return cluster;
}
