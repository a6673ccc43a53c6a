/** Tests that a stolen unit is named in the report that a subscriber fetches, and in the one that a node attaches to its mail. */

import { createHash } from 'node:crypto';
import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import test from 'ava';
import { hexOf } from '#base/bytes.js';
import { parseMonth } from '#base/time/month.js';
import { createUnit } from '#lab/rfc3161/unit.js';
import type { NodeCore } from '#node/core/node.js';
import { ReportAttachments } from '#node/runtime/delivery/report-attachments.js';
import { ReportRenderer } from '#node/runtime/reporting/report-renderer.js';
import { encodePem } from '#platform/pki/pem.js';
import { spkiOf } from '#platform/pki/signer.js';
import type { RenderedNotice } from '#reporting/notices/index.js';
import { deriveReport } from '#reporting/reports/derive.js';
import { scannedLog } from '#reporting/reports/scan.js';
import type { SubscriberDetails } from '#state-machine/subscribers/details.js';
import { nodeOf } from '../../../support/console/world.js';
import { directoryFor } from '../../../support/directory-for.js';
import { DAY } from '../../../support/evidence/audited-device.js';
import { cluster as pki } from '../../../support/rpc/fake-node.js';
import { MONTH, TwoSubscribers } from '../../../support/rpc/two-subscribers.js';
import { taactl } from '../../../support/taactl/run.js';

const VALIDITY = { notBefore: 1e9, notAfter: 4e9 };
const stolen = createUnit('Stolen', VALIDITY);
const NAME = `CN=Stolen (SHA-256 ${createHash('sha256').update(stolen.certificate).digest('hex').slice(0, 16)})`;

/** The unit is stolen and replaced in the month, and the month's report is on record. */
async function monthOfTheft(): Promise<TwoSubscribers> {
  const world = new TwoSubscribers();
  world.changeClocks('acquiring', 'synchronised');
  world.units([stolen.certificate]);
  world.audit();
  const uses = { units: [world.device], node: null, retired: null };
  world.order({ command: 'compromiseKey', spki: spkiOf(stolen.key), since: null, uses, reason: 'theft' });
  world.units([createUnit('Next', VALIDITY).certificate]);
  world.wait(32n * DAY);
  world.changeClocks('acquiring', 'synchronised');
  world.audit();
  const { leaves } = world.cluster;
  const log = scannedLog(
    (start, count) => Promise.resolve(leaves.slice(start, start + count)),
    leaves.length,
  );
  const derived = await deriveReport(log, { subscriber: 's-1', month: parseMonth(MONTH) ?? 0 });
  if (typeof derived === 'string') throw new Error(derived);
  world.report('s-1', derived.file);
  return world;
}

test.serial(
  'the report that a subscriber fetches names its stolen unit, and so does client show',
  async (t) => {
    const world = await monthOfTheft();
    const { node, servers } = await nodeOf(t, world);
    const status = node.backend.admin.status();
    node.backend.admin.status = () => ({ ...status, laboratory: true });
    node.backend.admin.subscribers = () => [];
    const directory = directoryFor(t);
    const files = {
      ca: encodePem('CERTIFICATE', pki.rootDer),
      cert: encodePem('CERTIFICATE', world.person.chain[0] as Uint8Array),
      key: world.person.key,
      genesis: world.genesisFile,
    };
    const flags = [`--endpoints=n1=127.0.0.1:${servers.ports.clients}`];
    for (const [flag, contents] of Object.entries(files)) {
      writeFileSync(join(directory, flag), contents, { mode: 0o600 });
      flags.push(`--${flag}=${join(directory, flag)}`);
    }
    const page = join(directory, 'report.html');
    const got = await taactl(['report', 'get', 's-1', MONTH, '--format=html', `--out=${page}`, ...flags]);
    t.is(got.code, 0, got.err);
    t.true(readFileSync(page, 'utf8').includes(NAME));
    t.true((await taactl(['client', 'show', world.device, ...flags])).out.includes(NAME));
  },
);

type Done<Value> = (error: null, value: Value) => void;

/** What `ReportAttachments` needs of a node. */
function coreOf(world: TwoSubscribers): NodeCore {
  const { stateMachine, leaves } = world.cluster;
  const readBody = (hash: Uint8Array, done: Done<object>): void =>
    void world
      .log()
      .body(hash)
      .then(({ body }) => done(null, { bytes: body }));
  const get = (hash: Uint8Array, done: Done<object>): void =>
    done(null, { bytes: world.files.get(hexOf(hash)) });
  return {
    stateMachine,
    publication: { newest: () => ({ note: new Uint8Array(1), size: leaves.length }) },
    ledger: {
      leaf: (index: number, done: Done<unknown>) => done(null, leaves[index]),
      inclusionProof: (_index: number, _size: number, done: Done<unknown>) => done(null, []),
    },
    options: { environment: { documents: { get }, storage: { ledger: { readBody } } } },
  } as unknown as NodeCore;
}

test.serial('the report that a node attaches to its mail names the stolen unit', async (t) => {
  const world = await monthOfTheft();
  const { node } = await nodeOf(t, world);
  const { prototype } = ReportRenderer;
  const render = Object.getOwnPropertyDescriptor(prototype, 'render') as TypedPropertyDescriptor<
    ReportRenderer['render']
  >;
  t.teardown(() => void Object.defineProperty(prototype, 'render', render));
  // The text of a PDF file is hard to read back, so the test notes the names that go into it.
  const named: string[] = [];
  prototype.render = function (request, namesOf) {
    return (render.value as ReportRenderer['render']).call(this, request, async (wanted) => {
      const names = await namesOf(wanted);
      named.push(...(names.stolenUnits?.values() ?? []));
      return names;
    });
  };
  const attachments = new ReportAttachments(coreOf(world), 'TAA', () => node.backend.subscriberIndex);
  t.teardown(() => attachments.close());
  const [newest] = world.cluster.stateMachine.notices('s-1', 1);
  const notice = { notice: newest?.leaf, topic: 'reportMade' } as RenderedNotice;
  const files = await attachments.filesOf(notice, { name: 'Example', language: 'en' } as SubscriberDetails);
  t.is(files?.length, 4);
  t.deepEqual(named, [NAME]);
});
