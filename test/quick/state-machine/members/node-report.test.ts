/** Tests how the state machine records each node's daily report about itself. */

import test from 'ava';
import { MAX_LISTED, readNodeReport, type NodeReport } from '#state-machine/members/node-report.js';
import { CborReader } from '#base/cbor-reader.js';
import { taiNs } from '#base/time/types.js';
import { bornAt } from '../../../support/state-machine/cluster.js';
import { raised } from '../../../support/state-machine/people-story.js';
import { sampleNodeReport } from '../../../support/state-machine/sample-node-report.js';

const sample = sampleNodeReport(1_800_000_000);

function recorded(report: NodeReport): NodeReport {
  const [record] = raised(6).propose('n1', { kind: 'nodeReport', report }).records;
  return readNodeReport(new CborReader(record ?? new Map(), 'record'));
}

test('a node’s daily report is recorded unchanged', (t) => {
  t.deepEqual(recorded(sample), sample);
});

test('an oversized daily report is truncated, not lost', (t) => {
  const source = { name: `${'源'.repeat(99)}😀`, address: '源'.repeat(500), authentication: 'none' } as const;
  const { sources } = recorded({
    ...sample,
    sources: Array.from({ length: 100 }, () => ({ ...source, role: 'monitor' })),
  });
  t.is(sources.length, MAX_LISTED);
  t.is(sources[0]?.name, `${'源'.repeat(99)}\ufffd`);
});

test('a cluster at version 5 knows no daily report', (t) => {
  const { accepted, reason } = bornAt(5).propose('n1', { kind: 'nodeReport', report: sample });
  t.deepEqual([accepted, reason], [false, 'MALFORMED']);
});

const safeguards = {
  passphrase: { besideKeys: true, weak: false },
  tlsKey: { digest: new Uint8Array(32), changed: { after: 3, at: 4 } },
  mail: 'tls',
  policyUrl: `https://taa.example.jp/${'x'.repeat(300)}`,
} as const;

test('from version 7 on a daily report states its safeguards, with the whole address of the policy', (t) => {
  const [record] = raised(7).propose('n1', { kind: 'nodeReport', report: { ...sample, safeguards } }).records;
  t.deepEqual(readNodeReport(new CborReader(record ?? new Map(), 'record')).safeguards, safeguards);
});

test('version 6 refuses safeguards and the volume of a backup, as its released program does', (t) => {
  const hash = new Uint8Array(32);
  const backup = { size: 1, root: hash, head: hash, documents: 0, until: taiNs(1n), keys: false };
  const commands = [
    { kind: 'nodeReport', report: { ...sample, safeguards } },
    { kind: 'backupMade', ...backup, sharesVolume: true },
  ] as const;
  const acceptedBy = (version: number) => commands.map((one) => raised(version).propose('n1', one).accepted);
  t.deepEqual(
    [acceptedBy(6), acceptedBy(7)],
    [
      [false, false],
      [true, true],
    ],
  );
});

test('a daily report states the outcomes of backups from version 8 on, and version 7 refuses them', (t) => {
  const backups = [{ kind: 'offsite', until: 1_800_000_000, failed: true }] as const;
  const command = { kind: 'nodeReport', report: { ...sample, backups } } as const;
  t.false(raised(7).propose('n1', command).accepted);
  const [record] = raised(8).propose('n1', command).records;
  t.deepEqual(readNodeReport(new CborReader(record ?? new Map(), 'record')).backups, backups);
});
