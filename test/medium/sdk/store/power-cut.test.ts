/** Tests that every write or removal which the SDK's store has reported as done survives a power cut. */

import { join } from 'node:path';
import test from 'ava';
import { storeRenewal } from '#platform/files/renewed-certificate.js';
import type { VerifiedCertificate } from '#sdk/core/events.js';
import type { LogView } from '#sdk/core/log-watch.js';
import { replaceFile } from '#sdk/enrolment/files.js';
import { requestEnrolment } from '#sdk/index.js';
import { CertificateStore } from '#sdk/store/certificate-store.js';
import { FailureStore, type StoredFailure } from '#sdk/store/failure-store.js';
import { FaultStore } from '#sdk/store/fault-store.js';
import { LogWatchStore } from '#sdk/store/log-watch-store.js';
import { ProvenLists } from '#sdk/store/proven-lists.js';
import { StopStore } from '#sdk/store/stop-store.js';
import { TokenJournal } from '#sdk/store/token-journal.js';
import { UncheckedTokens } from '#sdk/store/unchecked-tokens.js';
import { NS_PER_S, taiNs } from '#base/time/types.js';
import { directoryFor } from '../../../support/directory-for.js';
import { testCluster } from '../../../support/platform/pki/material.js';
import { lostInPowerCut } from '../../../support/slow-disk.js';

const time = taiNs(1_800_000_037n * NS_PER_S);
const stop = { order: 7, reason: 'the clock is suspect' };
const fault = { at: time, from: time - NS_PER_S, until: time, offset: NS_PER_S };
const tokens = [{ hash: new Uint8Array(32).fill(1), time }];
const root = new Uint8Array(32).fill(2);
const list = { leaf: 3, size: 4, root, time, tokens: () => tokens };
const audit = { device: 'd-1', sequence: 1, serial: 1, measuredAt: time, receipt: Buffer.from('receipt') };
const view: LogView = { ...audit, size: 4, root, recoveries: [] };
const certificate = audit as unknown as VerifiedCertificate;
const failure: StoredFailure = {
  utc: '2027-01-15T08:00:00.000Z',
  node: 'n1',
  sequence: 2,
  verdict: 'fail',
  reason: 'OFFSET_TOO_LARGE',
  lowNs: '600000000',
  highNs: '700000000',
};

const partsOf = (store: string) => ({
  store,
  stops: new StopStore(store, 'taa.test'),
  certificates: new CertificateStore(store),
  failures: new FailureStore(store),
  faults: new FaultStore(store),
  journal: new TokenJournal(store),
  proven: new ProvenLists(store),
  unchecked: new UncheckedTokens(store),
  log: new LogWatchStore(store),
});

type Step = (parts: ReturnType<typeof partsOf>) => unknown;

const changes: Readonly<Record<string, { readonly before?: Step; readonly change: Step }>> = {
  'a stop order': { change: ({ stops }) => stops.store(stop) },
  'the release of a stop': { before: ({ stops }) => stops.store(stop), change: ({ stops }) => stops.clear() },
  'an audit certificate': { change: ({ certificates }) => certificates.store(certificate) },
  'the first failed audit of a day': { change: ({ failures }) => failures.store(failure) },
  'a later failed audit': {
    before: ({ failures }) => failures.store(failure),
    change: ({ failures }) => failures.store(failure),
  },
  'a fault of tokens': { change: ({ faults }) => faults.store([fault]) },
  'the first token of a segment': { change: ({ journal }) => journal.append(1, tokens) },
  'a later token of a segment': {
    change: async ({ journal }) => {
      await journal.append(1, tokens);
      await journal.append(1, tokens);
    },
  },
  'the confirmation of a token': {
    before: ({ journal }) => journal.append(1, tokens),
    change: ({ journal }) => journal.note('confirmed', 1, tokens),
  },
  'the mark of a contradicted token': { change: ({ journal }) => journal.mark(tokens) },
  'the first row of expired tokens': { change: ({ journal }) => journal.listExpired(tokens) },
  'a later row of expired tokens': {
    before: ({ journal }) => journal.listExpired(tokens),
    change: ({ journal }) => journal.listExpired(tokens),
  },
  'the first proven list of a file': { change: ({ proven }) => proven.append(1, [list]) },
  'a later proven list': {
    before: ({ proven }) => proven.append(1, [list]),
    change: ({ proven }) => proven.append(1, [list]),
  },
  'the beginning of the proven lists': { change: ({ proven }) => proven.writeBegin(list) },
  'an unchecked token': { change: ({ unchecked }) => unchecked.add(tokens) },
  'the evidence of a rewritten log': {
    change: ({ log }) => log.storeConflict({ earlier: view, later: view, reason: '', proofs: [] }),
  },
  'the last receipt before a recovery': { change: ({ log }) => log.storeBeforeRecovery(view) },
  'a renewed TLS certificate': {
    change: ({ store }) => storeRenewal(join(store, 'new', 'tls.crt'), testCluster().rootDer),
  },
  'the key of a TSA, with its request': {
    change: ({ store }) => requestEnrolment({ directory: join(store, 'new'), name: 'tsa-1' }),
  },
  'a replaced enrolment file': {
    before: ({ store }) => replaceFile(join(store, 'enrolment.json'), 'old'),
    change: ({ store }) => replaceFile(join(store, 'enrolment.json'), 'new'),
  },
};

for (const [what, { before, change }] of Object.entries(changes))
  test.serial(`the store of a TSA keeps ${what} through a power cut`, async (t) => {
    const parts = partsOf(directoryFor(t));
    t.teardown(() => parts.journal.close());
    await before?.(parts);
    t.deepEqual(await lostInPowerCut(t, parts.store, () => change(parts)), []);
  });
