import test from 'ava';
import { headlineOf, viewRecord } from '#operations/auditor/record-view.js';
import { Cluster, factsOf, S } from '../../../support/state-machine/cluster.js';

test('the line about a measurement begins with the name of the TSA and the verdict', (t) => {
  const cluster = new Cluster();
  const device = cluster.device('tsa-1');
  const lineOf = (request: number, offset: bigint, names: ReadonlyMap<string, string>): string => {
    const { leaf } = cluster.measure('n1', factsOf(device, 'tsa-1', request, offset));
    return headlineOf(viewRecord(cluster.leaves[leaf ?? 0] as Uint8Array) ?? {}, names);
  };
  t.regex(lineOf(1, 0n, new Map([[device, 'tsa-1']])), /^tsa-1: pass, audit 1, -2\.\d+ ms to \+2\.\d+ ms$/);
  t.regex(lineOf(2, S, new Map()), /^d-\w+: fail, audit 2, .*\+1002\.\d+ ms$/);
});
