/** Tests that a node fetches and checks the CRLs of the registered units. OpenSSL is the CA, and the CA's web server is on loopback. */

import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import type { ExecutionContext } from 'ava';
import { DAY_S } from '#base/time/types.js';
import { recordOf } from '#evidence/log/audit-records.js';
import type { RevocationConfig } from '#node/runtime/config/revocation.js';
import { FindingBoard, type ActiveFinding } from '#node/runtime/findings/board.js';
import { RevocationMonitor } from '#node/runtime/revocation/monitor.js';
import { directoryFor } from '../../../../support/directory-for.js';
import { AuditedDevice } from '../../../../support/evidence/audited-device.js';
import { startCaServer } from '../../../../support/evidence/ca-server.js';
import { date, Holder, UNIT } from '../../../../support/evidence/openssl-ca.js';
import { opensslTest as test } from '../../../../support/openssl.js';

const START = date('2030-01-01');
const UNIT_ENDS = date('2031-01-01');

async function scene(t: ExecutionContext, settings: Partial<RevocationConfig> = {}) {
  const server = await startCaServer(t);
  const ca = new Holder('CA');
  const addresses = [
    `crlDistributionPoints=URI:${server.address}/ca.crl`,
    `authorityInfoAccess=caIssuers;URI:${server.address}/ca.cer`,
  ];
  const unit = ca.issueUnit('Unit', { extensions: [...UNIT, ...addresses], until: UNIT_ENDS });
  server.files.set('/ca.cer', ca.certificate);
  const tsa = new AuditedDevice();
  tsa.units([unit.certificate]);
  let now = START;
  let kept: readonly ActiveFinding[] = [];
  const start = (changed: Partial<RevocationConfig> = {}) => {
    const findings = new FindingBoard({ notify: () => undefined });
    findings.restore({ kept, save: (all) => (kept = all) });
    const monitor = new RevocationMonitor({
      config: { check: true, issuers: null, privateAddresses: true, ...settings, ...changed },
      node: { stateMachine: tsa.cluster.stateMachine, impairments: () => [] },
      find: ({ start }) => {
        const leaves = tsa.cluster.leaves.map((leaf, index) => ({ leaf, index })).slice(start);
        return Promise.resolve(leaves.filter(({ leaf }) => recordOf(leaf)?.get('type') === 'units'));
      },
      body: async (hash) => ({ bytes: (await tsa.log().body(hash)).body }),
      findings,
      now: () => now,
    });
    t.teardown(() => monitor.close());
    /** @returns the codes that stand after that time */
    const after = async (seconds: number): Promise<readonly string[]> => {
      now += seconds;
      await monitor.check();
      return findings.shown.map(({ subject }) => subject);
    };
    return { findings, after };
  };
  /** @param reason null for a clean CRL */
  const publish = (reason: string | null | undefined): void => {
    const revoked = reason === null ? [] : [{ holder: unit, at: START, ...(reason && { reason }) }];
    server.files.set('/ca.crl', ca.crl({ from: now, until: now + 30 * DAY_S, revoked }));
  };
  const remove = (): void => tsa.units([ca.issueUnit('Next').certificate]);
  return { server, ca, unit, tsa, publish, remove, start, ...start() };
}

for (const reason of ['keyCompromise', undefined])
  test(`a removed unit that is revoked for ${reason ?? 'no reason'} raises a finding within a day, until its theft is reported`, async (t) => {
    const { server, tsa, unit, publish, remove, after, findings, start } = await scene(t);
    publish(null);
    t.deepEqual(await after(0), []);
    remove();
    publish(reason);
    t.deepEqual(await after(60), []);
    t.deepEqual(server.requests, ['GET /ca.cer', 'GET /ca.crl']);
    t.deepEqual(await after(DAY_S - 120), ['UNIT_REVOKED']);
    t.regex(findings.shown[0]?.message ?? '', /taactl key compromise [\da-f]{16} --reason TEXT/);
    publish(null);
    const restarted = start();
    t.deepEqual(await restarted.after(DAY_S), ['UNIT_REVOKED'], 'a clean CRL ends nothing');
    t.deepEqual(await restarted.after(UNIT_ENDS - START), ['UNIT_REVOKED']);
    const uses = { units: [tsa.device], node: null, retired: null };
    tsa.order({ command: 'compromiseKey', spki: unit.fields.spki, since: null, uses, reason: 'revoked' });
    t.deepEqual(await restarted.after(0), []);
  });

test('another reason names no theft, and its finding ends when the unit is removed', async (t) => {
  const { publish, remove, after, findings } = await scene(t);
  publish('superseded');
  t.deepEqual(await after(0), ['UNIT_REVOKED']);
  t.notRegex(findings.shown[0]?.message ?? '', /compromise/);
  remove();
  t.deepEqual(await after(0), []);
  t.deepEqual(await after(DAY_S), []);
});

test('the finding of a hold ends with the hold', async (t) => {
  const { publish, after } = await scene(t);
  publish('holdInstruction,holdInstructionReject');
  t.deepEqual(await after(0), ['UNIT_REVOKED']);
  publish(null);
  t.deepEqual(await after(DAY_S), []);
});

test('a dismissed revocation comes back only as a compromise', async (t) => {
  const { publish, after, findings } = await scene(t);
  publish('superseded');
  await after(0);
  findings.dismiss(findings.dismissible('UNIT_REVOKED'), 'admin', 'the subscriber is moving');
  t.deepEqual(await after(DAY_S), ['UNIT_REVOCATION_DISMISSED']);
  publish('keyCompromise');
  t.deepEqual(await after(DAY_S), ['UNIT_REVOKED']);
});

test('a CRL that is missing or of another key is only a note, and only after a week', async (t) => {
  const { server, unit, publish, after, findings } = await scene(t);
  t.deepEqual(await after(0), []);
  const forged = new Holder('CA').crl({
    from: START,
    until: UNIT_ENDS,
    revoked: [{ holder: unit, at: START }],
  });
  server.files.set('/ca.crl', forged);
  t.deepEqual(await after(7 * DAY_S - 3_600), []);
  t.deepEqual(await after(3_600), ['UNIT_CRL_UNREAD']);
  t.true(findings.shown[0]?.isNote);
  publish(null);
  t.deepEqual(await after(3_600), []);
});

test('the certificate of a CA that publishes none comes from the setting', async (t) => {
  const { server, ca, publish, after, start } = await scene(t);
  server.files.delete('/ca.cer');
  publish('keyCompromise');
  t.deepEqual(await after(0), []);
  const issuers = join(directoryFor(t), 'issuers.pem');
  writeFileSync(issuers, ca.pem);
  t.deepEqual(await start({ issuers }).after(0), ['UNIT_REVOKED']);
});

test('a node asks no private address by default, nothing if it is switched off, and nothing about an ended unit', async (t) => {
  const { server, publish, after, findings, start } = await scene(t, { privateAddresses: false });
  publish('keyCompromise');
  await after(0);
  t.deepEqual(await after(7 * DAY_S), ['UNIT_CRL_UNREAD']);
  t.regex(findings.shown[0]?.message ?? '', /revocation\.privateAddresses/);
  t.deepEqual(await start({ check: false, privateAddresses: true }).after(DAY_S), []);
  t.deepEqual(await start({ privateAddresses: true }).after(UNIT_ENDS - START), []);
  t.deepEqual(server.requests, []);
});
