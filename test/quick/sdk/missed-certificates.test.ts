/** Tests which missed certificates of earlier audits a TSA requests, and how often. */

import test from 'ava';
import { MissedCertificates } from '#sdk/store/missed-certificates.js';

const receipt = Uint8Array.of(1);
const none = new Uint8Array(0);

/** @param has numbers that nodes have a certificate of */
function tsa(has: Set<number>, stored: Set<number> = new Set()) {
  const asked: number[] = [];
  const state = { reachable: true, refused: 0 };
  const missed = new MissedCertificates({
    store: { has: (_device, sequence) => stored.has(sequence) },
    fetch: (_device, sequence) => {
      if (!state.reachable) return Promise.reject(new Error('there is no session'));
      asked.push(sequence);
      if (sequence === state.refused) return Promise.reject(new Error('an unexpected error'));
      return Promise.resolve(has.has(sequence) ? receipt : null);
    },
    keep: (_receipt, _device, sequence) => {
      stored.add(sequence);
      return Promise.resolve();
    },
  });
  const comes = async (sequence: number, device = 'd-1'): Promise<readonly number[]> => {
    asked.length = 0;
    stored.add(sequence);
    await missed.fetchBefore({ device, sequence });
    return [...asked];
  };
  return { missed, stored, state, comes };
}

test('a node that was cut off may issue an audit after its successor: it is asked for until it is there', async (t) => {
  const has = new Set<number>();
  const { stored, comes } = tsa(has);
  await comes(1);
  t.deepEqual(await comes(3), [2]);
  t.deepEqual(await comes(4), [2]);
  has.add(2);
  t.deepEqual(await comes(5), []);
  t.deepEqual(await comes(6), [2]);
  t.deepEqual([...stored].sort(), [1, 2, 3, 4, 5, 6]);
  t.deepEqual(await comes(7), []);
});

test('an audit that failed, which is told without its number, is not asked for with every certificate', async (t) => {
  const { missed, comes } = tsa(new Set());
  await comes(1);
  missed.onOutcome({ sequence: 0, receipt: none });
  const with2: number[] = [];
  for (let sequence = 3; sequence <= 20; sequence += 1)
    if ((await comes(sequence)).includes(2)) with2.push(sequence);
  t.deepEqual(with2, [3, 4, 6]);
});

test('an audit that did not pass is not asked for, nor one that nodes have forgotten', async (t) => {
  const { missed, comes } = tsa(new Set());
  await comes(1);
  missed.onOutcome({ sequence: 2, receipt: none });
  t.deepEqual(await comes(4), [3]);
  missed.onOutcome({ sequence: 3, receipt: none });
  t.deepEqual(await comes(5), []);
  t.deepEqual(await comes(67), [60, 61, 62, 63, 64, 65, 66]);
});

test('a receipt that no node can give does not keep later ones from being fetched', async (t) => {
  const { state, stored, comes } = tsa(new Set([2, 3, 4]));
  state.refused = 2;
  await comes(1);
  t.deepEqual(await comes(5), [2, 3, 4]);
  t.deepEqual([...stored].sort(), [1, 3, 4, 5]);
  t.deepEqual(await comes(6), [2]);
});

test('a failed fetch is retried with the next certificate, and each device has its own numbers', async (t) => {
  const { state, comes } = tsa(new Set([7, 8]), new Set([5, 6]));
  state.reachable = false;
  t.deepEqual(await comes(9), []);
  state.reachable = true;
  t.deepEqual(await comes(10), [3, 4, 7, 8]);
  t.deepEqual(await comes(2, 'd-2'), [1]);
});
