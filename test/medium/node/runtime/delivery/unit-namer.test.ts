/** Tests that the notices about a stolen time-stamping unit name that unit. */

import { createHash, X509Certificate } from 'node:crypto';
import test from 'ava';
import type { Language } from '#base/language.js';
import { builtinLeapTable } from '#base/time/leap-table.js';
import { recordOf } from '#evidence/log/audit-records.js';
import { createUnit } from '#lab/rfc3161/unit.js';
import { NoticeRenderer } from '#node/core/sessions/notice-renderer.js';
import { createUnitNamer } from '#node/runtime/delivery/unit-namer.js';
import { RpcError } from '#platform/wire/rpc-error.js';
import type { RenderedNotice } from '#reporting/notices/index.js';
import { recordAs } from '#state-machine/records/index.js';
import { AuditedDevice } from '../../../../support/evidence/audited-device.js';
import { faultsInto } from '../../../../support/node/core/contained-faults.js';
import { leafRangesOf } from '../../../../support/node/core/leaf-ranges.js';

const VALIDITY = { notBefore: 1e9, notAfter: 4e9 };
const stolen = createUnit('Stolen', VALIDITY).certificate;
const other = createUnit('Other', VALIDITY).certificate;
const spki = new X509Certificate(stolen).publicKey.export({ type: 'spki', format: 'der' });

const hashOf = (bytes: Uint8Array): string => createHash('sha256').update(bytes).digest('hex');

/** The line about the unit in each notice that has one, by topic. */
async function unitLines(language: Language, missing: 'index' | 'body' | null = null) {
  const tsa = new AuditedDevice();
  tsa.units([other, stolen]);
  const { cluster } = tsa;
  const device = cluster.stateMachine.devices()[0]?.id ?? '';
  const uses = { units: [device], node: null, retired: null };
  tsa.order({ command: 'compromiseKey', spki, since: null, uses, reason: 'stolen' });
  tsa.units([other]);
  const renderer = new NoticeRenderer({
    cluster: 'taa.example',
    faults: faultsInto([]),
    stateMachine: cluster.stateMachine,
    ledger: () => leafRangesOf(cluster.leaves),
    body: (_hash, done) => done(null),
    document: (_hash, done) => done(null),
    leaderHasTime: () => true,
    catchUp: () => ({ hasBodies: true, ledgerComplete: true }),
    leapTable: () => builtinLeapTable,
    contact: undefined,
  });
  const hashes = cluster.leaves.flatMap((leaf) => recordAs('units', recordOf(leaf))?.details ?? []);
  const unitLists = ([wanted]: readonly string[]) =>
    missing === 'index'
      ? Promise.reject(new RpcError('CATCHING_UP'))
      : Promise.resolve(wanted === device ? hashes.map((units) => ({ device, units })) : []);
  const body = async (hash: Uint8Array) => {
    if (missing === 'body') throw new RpcError('NOT_FOUND');
    const list = await tsa.log().body(hash);
    return { salt: list.salt, bytes: list.body };
  };
  renderer.useUnitNames(createUnitNamer({ subscriberIndex: { unitLists }, log: { body } }));
  const lines: Record<string, string> = {};
  for (const leaf of cluster.leaves.keys()) {
    const notice = await new Promise<RenderedNotice | null>((done) =>
      renderer.write(leaf, { language }, done),
    );
    const line = /^(?:Time-stamping unit|タイムスタンプユニット): (.*)$/m.exec(notice?.text ?? '')?.[1];
    if (notice !== null && line !== undefined) lines[notice.topic] = line;
  }
  return lines;
}

test('both notices of a theft name the stolen unit, and no other unit of the TSA', async (t) => {
  const subject = new X509Certificate(stolen).subject.replaceAll('\n', ', ');
  const name = `${subject} (SHA-256 ${hashOf(stolen).slice(0, 16)})`;
  for (const language of ['en', 'ja'] as const)
    t.deepEqual(await unitLines(language), { keyCompromised: name, doubtRaised: name });
});

test('without the index or the list of units, the notices of a theft name the hash of the key', async (t) => {
  const name = `SPKI SHA-256 ${hashOf(spki)}`;
  for (const missing of ['index', 'body'] as const)
    t.deepEqual(await unitLines('en', missing), { keyCompromised: name, doubtRaised: name });
});
