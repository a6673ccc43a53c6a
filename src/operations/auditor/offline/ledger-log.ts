/** Implements `Log` for a backup, an archive or a copied data directory, so that commands read these files like a running cluster. */

import type { Ledger } from '#audit/ledger.js';
import { promisifyCall } from '#node/store/index.js';
import type { Log } from '../../cluster-client/log/log.js';
import { withoutIndex } from '../scanning.js';

/** Leaves that are read at once. */
const PAGE = 256;

/**
 * @param beside reads what is stored beside the tree
 * @param explain turns an error of the ledger into the one that the caller gets
 */
export function ledgerLog(
  ledger: Ledger,
  beside: Pick<Log, 'checkpoint' | 'body'>,
  explain: (error: Error) => Error = (error) => error,
): Log {
  const { size } = ledger;
  const ask = <T>(call: (done: (error: Error | null, value?: T) => void) => void): Promise<T> =>
    promisifyCall<T>((done) => call((error, value) => done(error && explain(error), value)));
  const read = (start: number, count: number): Promise<readonly Uint8Array[]> =>
    ask((done) => ledger.leaves(start, Math.min(count, size - start), done));
  return withoutIndex({
    ...beside,
    size: () => Promise.resolve(size),
    page: async (start, count) => (start < size ? await read(start, count) : []),
    leaves: async function* (start, end) {
      for (let index = start; index < end;)
        for (const leaf of await read(index, Math.min(PAGE, end - index))) yield { index: index++, leaf };
    },
    inclusionProof: async (index, of) => ({
      leaf: await ask<Uint8Array>((done) => ledger.leaf(index, done)),
      path: await ask<readonly Uint8Array[]>((done) => ledger.inclusionProof(index, of, done)),
    }),
    consistencyProof: (first, second) => ask((done) => ledger.consistencyProof(first, second, done)),
  });
}
