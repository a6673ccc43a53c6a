/** Tests that a node fetches and checks the CRLs of the registered units. OpenSSL is the CA, and the CA's web server is on loopback. */

import { once } from 'node:events';
import { writeFileSync } from 'node:fs';
import type { ServerResponse } from 'node:http';
import { join } from 'node:path';
import { setTimeout as delay } from 'node:timers/promises';
import type { ExecutionContext } from 'ava';
import { DAY_S } from '#base/time/types.js';
import { recordOf } from '#evidence/log/audit-records.js';
import type { NodeCore } from '#node/core/node.js';
import type { RevocationConfig } from '#node/runtime/config/revocation.js';
import { FindingBoard, type ActiveFinding } from '#node/runtime/findings/board.js';
import { RevocationMonitor } from '#node/runtime/revocation/monitor.js';
import { directoryFor } from '../../../../support/directory-for.js';
import { AuditedDevice } from '../../../../support/evidence/audited-device.js';
import { startCaServer } from '../../../../support/evidence/ca-server.js';
import { date, Holder, UNIT } from '../../../../support/evidence/openssl-ca.js';
import { httpServer, listen } from '../../../../support/node/runtime/delivery/http-servers.js';
import { opensslTest as test } from '../../../../support/openssl.js';

const START = date('2030-01-01');
const UNIT_ENDS = date('2031-01-01');

async function scene(t: ExecutionContext, settings: Partial<RevocationConfig> = {}, variables = {}) {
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
  const impairments: ReturnType<NodeCore['impairments']>[number][] = [];
  let now = START;
  let kept: readonly ActiveFinding[] = [];
  const start = (changed: Partial<RevocationConfig> = {}) => {
    const findings = new FindingBoard({ notify: () => undefined });
    findings.restore({ kept, save: (all) => (kept = all) });
    const monitor = new RevocationMonitor({
      config: { check: true, issuers: null, privateAddresses: true, ...settings, ...changed },
      node: { stateMachine: tsa.cluster.stateMachine, impairments: () => impairments },
      find: ({ start }) => {
        const leaves = tsa.cluster.leaves.map((leaf, index) => ({ leaf, index })).slice(start);
        return Promise.resolve(leaves.filter(({ leaf }) => recordOf(leaf)?.get('type') === 'units'));
      },
      body: async (hash) => ({ bytes: (await tsa.log().body(hash)).body }),
      findings,
      now: () => now,
      variables,
    });
    t.teardown(() => monitor.close());
    /** @returns the codes that stand after that time */
    const after = async (seconds: number): Promise<readonly string[]> => {
      now += seconds;
      await monitor.check();
      return findings.shown.map(({ subject }) => subject);
    };
    return { findings, monitor, after };
  };
  /** @param reason null for a clean CRL */
  const publish = (reason: string | null | undefined): void => {
    const revoked = reason === null ? [] : [{ holder: unit, at: START, ...(reason && { reason }) }];
    server.files.set('/ca.crl', ca.crl({ from: now, until: now + 30 * DAY_S, revoked }));
  };
  const remove = (): void => tsa.units([ca.issueUnit('Next').certificate]);
  return { server, ca, unit, tsa, impairments, publish, remove, start, ...start() };
}

for (const reason of ['keyCompromise', undefined])
  test(`a removed unit that is revoked for ${reason ?? 'no reason'} raises a finding within an hour, until its theft is reported`, async (t) => {
    const { server, tsa, unit, publish, remove, after, findings, start } = await scene(t);
    publish(null);
    t.deepEqual(await after(0), []);
    remove();
    publish(reason);
    t.deepEqual(await after(60), []);
    t.deepEqual(server.requests, ['GET /ca.crl', 'GET /ca.cer']);
    t.deepEqual(await after(3_600 - 60), ['UNIT_REVOKED']);
    t.regex(findings.shown[0]?.message ?? '', /taactl key compromise [\da-f]{16} --reason TEXT/);
    t.regex(findings.shown[0]?.message ?? '', / of [\w-]+ \(d-[\da-f]+\) as of /);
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
  t.deepEqual(await after(0), ['UNIT_REVOCATION_UNVERIFIED']);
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

const namingCrl = (address: string) => ({ extensions: [...UNIT, `crlDistributionPoints=URI:${address}`] });

const theftOf = (ca: Holder, unit: Holder, others = 0): Uint8Array =>
  ca.crl({
    from: START,
    until: UNIT_ENDS,
    revoked: [{ holder: unit, at: START, reason: 'keyCompromise' }],
    others,
  });

for (const isForged of [false, true])
  test(`a ${isForged ? 'forged' : 'genuine'} CRL that lists a unit without its CA's certificate is an alarm at once, until that certificate decides`, async (t) => {
    const issuers = join(directoryFor(t), 'issuers.pem');
    writeFileSync(issuers, '');
    const { server, ca, tsa, publish, findings, after } = await scene(t, { issuers });
    publish(null);
    const bare = ca.issueUnit('Bare', namingCrl(`${server.address}/bare.crl`));
    tsa.units([bare.certificate]);
    const clean = ca.crl({ from: START, until: UNIT_ENDS });
    server.files.set('/bare.crl', clean);
    t.deepEqual(await after(0), ['UNIT_CRL_UNREAD']);
    t.regex(findings.shown[0]?.message ?? '', /cannot be verified: .*revocation\.issuers/);
    const theft = theftOf(isForged ? new Holder('CA') : ca, bare);
    server.files.set('/bare.crl', theft);
    const both = ['UNIT_CRL_UNREAD', 'UNIT_REVOCATION_UNVERIFIED'];
    t.deepEqual(await after(3_600), both);
    t.false(findings.shown[1]?.isNote);
    t.regex(findings.shown[1]?.message ?? '', /NOT VERIFIED.*keyCompromise.*may be forged.*"CA" is missing/);
    server.files.set('/bare.crl', clean);
    t.deepEqual(await after(3_600), both, 'an unverified list ends nothing');
    writeFileSync(issuers, ca.pem);
    server.files.set('/bare.crl', isForged ? clean : theft);
    t.deepEqual(await after(3_600), isForged ? [] : ['UNIT_REVOKED']);
  });

test('the report of the key ends the alarm of an unverified CRL', async (t) => {
  const { server, tsa, unit, publish, after } = await scene(t);
  server.files.delete('/ca.cer');
  publish('keyCompromise');
  t.deepEqual(await after(0), ['UNIT_REVOCATION_UNVERIFIED']);
  const uses = { units: [tsa.device], node: null, retired: null };
  tsa.order({ command: 'compromiseKey', spki: unit.fields.spki, since: null, uses, reason: 'revoked' });
  t.deepEqual(await after(0), []);
});

for (const [header, condition, value] of [
  ['etag', 'if-none-match', '"first"'],
  ['last-modified', 'if-modified-since', 'Tue, 01 Jan 2030 00:00:00 GMT'],
] as const)
  test(`two units cost one request an hour, by ${header}, and a false "not modified" lasts less than a day`, async (t) => {
    const { ca, tsa, after } = await scene(t);
    let crl = ca.crl({ from: START, until: UNIT_ENDS });
    const statuses: number[] = [];
    const { origin } = await listen(t, undefined, ({ headers }, response) => {
      const status = headers[condition] === value ? 304 : 200;
      statuses.push(status);
      response.writeHead(status, { [header]: value }).end(crl);
    });
    const first = ca.issueUnit('First', namingCrl(origin));
    tsa.units([first.certificate, ca.issueUnit('Second', namingCrl(origin)).certificate, ca.certificate]);
    for (const seconds of [0, 3_599, 1, 3_600]) await after(seconds);
    t.deepEqual(statuses, [200, 304, 304]);
    crl = theftOf(ca, first);
    t.deepEqual(await after(DAY_S - 3 * 3_600), ['UNIT_REVOKED']);
  });

test('a new unit of a known CA, and a reload, do not wait for the hour', async (t) => {
  const { ca, tsa, monitor, findings, after } = await scene(t);
  let crl: Uint8Array = new Uint8Array(0);
  const { origin } = await listen(t, undefined, ({ headers }, response) => {
    response.writeHead('if-none-match' in headers ? 304 : 200, { etag: '"same"' }).end(crl);
  });
  const first = ca.issueUnit('First', namingCrl(origin));
  const second = ca.issueUnit('Second', namingCrl(origin));
  crl = theftOf(ca, second);
  tsa.units([first.certificate, ca.certificate]);
  t.deepEqual(await after(0), []);
  tsa.units([second.certificate, ca.certificate]);
  t.deepEqual(await after(30), ['UNIT_REVOKED']);
  crl = theftOf(ca, first);
  await monitor.checkAll();
  t.is(findings.active('UNIT_REVOKED').length, 2);
});

test('a node asks the proxy in http_proxy', async (t) => {
  const proxy = await httpServer(t, () => [502]);
  const { server, after } = await scene(t, {}, { http_proxy: proxy.origin });
  await after(0);
  t.is(proxy.requests[0]?.url, `${server.address}/ca.crl`);
  t.deepEqual(server.requests, []);
});

test('a silent address delays no alarm: neither of another unit, nor of a later check, nor from an earlier address', async (t) => {
  const { server, ca, tsa, publish, findings, monitor, after } = await scene(t);
  const held: ServerResponse[] = [];
  const silent = await listen(t, undefined, (_request, response) => held.push(response));
  const slow = ca.issueUnit('Slow', namingCrl(`${server.address}/slow.crl,URI:${silent.origin}`));
  server.files.set('/slow.crl', theftOf(ca, slow));
  tsa.units([slow.certificate, ca.certificate]);
  publish(null);
  const first = monitor.check();
  await once(silent.server, 'request');
  t.is(findings.active('UNIT_REVOKED').length, 1);
  publish('keyCompromise');
  // The other unit's first reading may not be over yet.
  while (findings.active('UNIT_REVOKED').length < 2) await Promise.all([after(3_600), delay(100)]);
  t.deepEqual(
    held.map(({ closed }) => closed),
    [false],
  );
  monitor.close();
  await first;
});

test('a hold at one address yields only to a later CRL at another', async (t) => {
  const { server, ca, tsa, after } = await scene(t);
  const unit = ca.issueUnit('Held', namingCrl(`${server.address}/a.crl,URI:${server.address}/b.crl`));
  tsa.units([unit.certificate, ca.certificate]);
  const revoked = [{ holder: unit, at: START, reason: 'holdInstruction,holdInstructionReject' }];
  server.files.set('/a.crl', ca.crl({ from: START, until: UNIT_ENDS, revoked }));
  server.files.set('/b.crl', ca.crl({ from: START - 1, until: UNIT_ENDS }));
  t.deepEqual(await after(0), ['UNIT_REVOKED']);
  server.files.set('/b.crl', ca.crl({ from: START + 1, until: UNIT_ENDS }));
  t.deepEqual(await after(3_600), []);
});

test('a CRL of more than a megabyte is read', async (t) => {
  const { server, ca, unit, after } = await scene(t);
  const crl = theftOf(ca, unit, 30_000);
  t.true(crl.length > 1_000_000);
  server.files.set('/ca.crl', crl);
  t.deepEqual(await after(0), ['UNIT_REVOKED']);
});

test("a node reads at most 256 kB at the address of a unit's issuer", async (t) => {
  const { server, ca, publish, findings, after } = await scene(t);
  publish(null);
  server.files.set('/ca.cer', Buffer.from(ca.pem.padEnd(256_001, '\n')));
  t.deepEqual(await after(0), []);
  t.deepEqual(await after(7 * DAY_S), ['UNIT_CRL_UNREAD']);
  t.regex(findings.shown[0]?.message ?? '', /ca\.cer: the file is larger than 256000 bytes/);
});

test('a node that is behind reads no CRL, and a suspended one does', async (t) => {
  const { impairments, publish, after } = await scene(t);
  publish('keyCompromise');
  impairments.push('SERVICE_SUSPENDED', 'CATCHING_UP');
  t.deepEqual(await after(0), []);
  impairments.pop();
  t.deepEqual(await after(0), ['UNIT_REVOKED']);
});
