/**
 * Tests coverage statements, from a device's opting in to the answer that its evidence file gives. test/support/answers/coverage.ts compares
 * such answers with those from brackets in random simulations.
 */

import { readFileSync } from 'node:fs';
import test from 'ava';
import { SUPPORTED_VERSION } from '#state-machine/state.js';
import { verifyCoverage } from '#operations/auditor/coverage/verify.js';
import { restoreStateMachine } from '#state-machine/state-machine.js';
import { nodeVerifier } from '#base/crypto.js';
import { generateKey } from '#platform/pki/signer.js';
import { DAY, durNs, MINUTE, NS_PER_S as S, taiNs } from '#base/time/types.js';
import { trustOfGenesis } from '#evidence/certificate/bundle.js';
import { encodeWithinLimit } from '#reporting/reports/coverage/derive.js';
import { decodeEvidenceFile, encodeEvidenceFile, type EvidenceFile } from '#evidence/coverage/file.js';
import {
  dayOf,
  decodeCoverageStatement,
  encodeCoverageStatement,
  MAX_STATEMENT_BYTES,
  windowOf,
} from '#evidence/coverage/statement.js';
import { verifyGenesis } from '#evidence/genesis.js';
import { readTimeStampToken, type TimeStampToken } from '#evidence/time-stamp-token.js';
import { PooledEvidence } from '#evidence/proof/pool.js';
import { AuditedDevice, LEASE } from '../../../support/evidence/audited-device.js';
import {
  dueStatements,
  evidenceFileOf,
  optIn,
  publishedEvidence,
  waitUntilDue,
} from '../../../support/evidence/coverage.js';
import { fixture } from '../../../support/evidence/fixtures.js';
import { makeToken, unitCertificate, type TokenOptions } from '../../../support/evidence/token-maker.js';

const key = generateKey('ecdsa-p256');

/** A TSA that has opted in, 150 s before the end of a day. Times in the tests are seconds from then. */
function story(version?: number) {
  const tsa = new AuditedDevice(version);
  const start = windowOf(dayOf(tsa.cluster.now) + 1).latest - 150n * S;
  const at = (seconds: number) => taiNs(start + BigInt(seconds) * S);
  const goTo = (seconds: number): void => void (tsa.cluster.now = at(seconds));
  const genTime = (seconds: number): string =>
    new Date(Number(at(seconds - 37) / S) * 1000).toISOString().replace(/[-:T]|\.000/g, '');
  goTo(-10);
  tsa.units([unitCertificate(key)]);
  optIn(tsa);
  const audit = (times: readonly number[], devices = [tsa]): void => {
    for (const seconds of times) {
      goTo(seconds);
      for (const device of devices) device.audit();
    }
  };
  const answers = (
    file: Uint8Array,
    times: readonly number[],
    options: TokenOptions = {},
    signer = key,
  ): string => {
    const pool = new PooledEvidence(tsa.trust, nodeVerifier, taiNs(tsa.cluster.now));
    const added = pool.add(file);
    if (!added.ok) return added.code;
    const tokens = times.map((seconds) =>
      makeToken(signer, { accuracySeconds: 1, genTime: genTime(seconds), ...options }),
    );
    return tokens
      .map((token) => pool.verdictFor(readTimeStampToken(token) as TimeStampToken)?.answer ?? 'unknown')
      .join(' ');
  };
  return { tsa, at, goTo, genTime, audit, answers };
}

const changed = (file: Uint8Array, change: (parts: EvidenceFile) => Partial<EvidenceFile>): Uint8Array =>
  encodeEvidenceFile({ ...decodeEvidenceFile(file), ...change(decodeEvidenceFile(file)) });

test('a statement covers whole moments from the first certificate to the end of the last lease, also across midnight', async (t) => {
  const { tsa, audit, answers } = story();
  audit([0, 60, 120, 180]);
  const file = await publishedEvidence(tsa);
  t.is(answers(file, [2, 60, 149, 150, 151, 358]), 'yes yes yes yes yes yes');
  t.is(answers(file, [-5, 0, 360, 900_000]), 'notShown notShown notShown notShown');
  t.is(answers(file, [90], { accuracySeconds: 3 }), 'notShown');
  t.is(answers(file, [90], { certificate: { serial: 9 } }, generateKey('ecdsa-p256')), 'unknown');
  t.is(answers(file, [90], { withoutCertificate: true }, generateKey('ecdsa-p256')), 'altered');
  tsa.wait(7n * DAY - MINUTE);
  t.is(answers(file, [90]), 'yes');
  tsa.wait(2n * MINUTE);
  t.is(answers(file, [90]), 'provisional');
});

test('a stop that is recorded after later audits ends the covered period, and its reason stays private', async (t) => {
  const { tsa, audit, goTo, answers } = story();
  audit([0]);
  goTo(30);
  const record = tsa.stopUnrecorded('a confidential reason');
  audit([40, 50, 60, 70]);
  record();
  const file = await publishedEvidence(tsa);
  t.is(answers(file, [27, 29, 35, 55]), 'yes notShown notShown notShown');
  t.false(Buffer.from(file).includes('confidential'));
});

/** A derivation reads 256 records of a device on each side of the day. */
const MORE_THAN_ARE_READ = 260;

test('a flood of other records after midnight does not hide the audit that vouches for the end of the day', async (t) => {
  const { tsa, audit, goTo, answers } = story();
  audit([0, 60, 120]);
  goTo(160);
  for (let left = MORE_THAN_ARE_READ; left > 0; left--)
    tsa.order({
      command: 'setDevicePolicy',
      device: tsa.device,
      policy: { interval: durNs(BigInt(30 + (left % 2)) * S) },
    });
  audit([180, 240]);
  t.is(answers(await publishedEvidence(tsa), [130, 148]), 'yes yes');
});

test('a stop ends the covered period, however many audits are recorded before the stop', async (t) => {
  const { tsa, audit, goTo, answers } = story();
  audit([0, 60]);
  goTo(100);
  const record = tsa.stopUnrecorded('a suspicion');
  audit([120, 180]);
  for (let left = MORE_THAN_ARE_READ; left > 0; left--) tsa.voidedAudit();
  record();
  t.is(answers(await publishedEvidence(tsa), [30, 110]), 'yes notShown');
});

test('a later doubt applies to covered tokens within the distance to their audits, until it is withdrawn', async (t) => {
  const { tsa, at, audit, answers } = story();
  audit([200, 260, 320, 380, 440, 500, 560]);
  await publishedEvidence(tsa);
  tsa.order({ command: 'addDoubt', node: 'n1', since: at(259), until: at(261), reason: 'test' });
  t.is(answers(await evidenceFileOf(tsa), [205, 315, 550]), 'inDoubt inDoubt yes');
  tsa.order({
    command: 'withdrawDoubt',
    doubt: tsa.cluster.stateMachine.doubts().doubts[0]?.id ?? 0,
    reason: 'test',
  });
  t.is(answers(await evidenceFileOf(tsa), [205]), 'yes');
});

test('a covered token needs a certificate that was registered and valid, whatever else the file carries', async (t) => {
  const { tsa, audit, genTime, answers } = story();
  const certificate = { serial: 8, notAfter: genTime(50) };
  tsa.units([unitCertificate(key, certificate)]);
  audit([0, 60, 120]);
  const thief = generateKey('ecdsa-p256');
  const file = changed(await publishedEvidence(tsa), ({ certificates }) => ({
    certificates: [...certificates, unitCertificate(thief)],
  }));
  t.is(answers(file, [40, 70], { certificate }), 'yes notShown');
  t.is(answers(file, [70]), 'notShown');
  t.is(answers(file, [40], {}, thief), 'notShown');
});

test('a statement applies a leap second that the verifier does not know', async (t) => {
  const { tsa, audit, answers } = story();
  tsa.taiMinusUtc = 38;
  audit([200]);
  t.is(answers(await publishedEvidence(tsa), [377, 378]), 'yes notShown');
});

for (const hasOptedIn of [true, false])
  test(`a shared unit is ${hasOptedIn ? 'covered with the doubts of both devices' : 'not covered unless both devices have opted in'}`, async (t) => {
    const { tsa, at, audit, answers } = story();
    const other = new AuditedDevice(SUPPORTED_VERSION, LEASE, tsa.keyed, 'tsa2');
    other.units([unitCertificate(key)]);
    if (hasOptedIn) optIn(other);
    audit([0, 60, 120], [tsa, other]);
    tsa.order({ command: 'addDoubt', device: other.device, since: at(80), until: at(100), reason: 'test' });
    const file = await publishedEvidence(tsa);
    t.is(answers(file, [30, 90]), hasOptedIn ? 'yes inDoubt' : 'notShown notShown');
    t.is(Buffer.from(file).includes(other.device), hasOptedIn);
    const stripped = changed(file, ({ doubts }) => ({ doubts: doubts.slice(0, 1) }));
    t.is(answers(stripped, [90]), hasOptedIn ? 'EVIDENCE_NOT_PROVEN' : 'notShown');
  });

test('an evidence file is refused if a statement or its record is changed, a part is missing, or it is of another cluster', async (t) => {
  const { tsa, audit, answers } = story();
  audit([0]);
  const file = await publishedEvidence(tsa);
  const ofNeighbour = await new AuditedDevice(SUPPORTED_VERSION, LEASE, tsa.keyed, 'tsa2').doubtsFile();
  const flipped = (['statement', 'record'] as const).map((part) =>
    changed(file, ({ days }) => ({
      days: days.map((day) => ({
        ...day,
        [part]: { ...day[part], leaf: day[part].leaf.map((byte, i) => byte ^ Number(i === 10)) },
      })),
    })),
  );
  for (const wrong of [
    ...flipped,
    changed(file, () => ({ doubts: [] })),
    changed(file, ({ doubts }) => ({ doubts: [...doubts, new Uint8Array(9)] })),
    changed(file, () => ({ doubts: [ofNeighbour] })),
    changed(file, () => ({ certificates: [] })),
  ])
    t.is(answers(wrong, [30]), 'EVIDENCE_NOT_PROVEN');
  t.is(answers(readFileSync(fixture('formats/coverage/tsa.evidence')), [30]), 'EVIDENCE_NOT_PROVEN');
  t.is(answers(file.slice(0, -1), [30]), 'EVIDENCE_UNREADABLE');
});

/** Statements that claim the whole day. */
const forged = (statements: readonly Uint8Array[]): readonly Uint8Array[] =>
  statements.map(decodeCoverageStatement).map((statement) =>
    encodeCoverageStatement({
      ...statement,
      units: statement.units.map((unit) => ({
        ...unit,
        periods: [{ ...windowOf(statement.day), distance: 0n }],
      })),
    }),
  );

async function dueStory(version?: number) {
  const { tsa, audit } = story(version);
  audit([0]);
  waitUntilDue(tsa);
  const propose = (node: string, statements: readonly Uint8Array[]): unknown => {
    const step = tsa.cluster.propose(node, { kind: 'coverage', statements });
    return step.accepted ? step.records.at(-1)?.get('type') : step.reason;
  };
  const auditedDays = async () => {
    const faults = [];
    for await (const day of verifyCoverage(tsa.log(), tsa.trust)) faults.push(day.faults);
    return faults;
  };
  return { tsa, propose, auditedDays, statements: (await dueStatements(tsa)) ?? [] };
}

test('a day of coverage is recorded once, when two nodes agree, whatever a third one claims', async (t) => {
  const { tsa, propose, auditedDays, statements } = await dueStory();
  const { stateMachine, genesis, deps } = tsa.cluster;
  t.is(propose('n3', []), 'COVERAGE_NOT_DUE');
  t.is(propose('n3', forged(statements)), 'coverageDerived');
  t.is(propose('n3', forged(statements)), undefined);
  t.is(propose('n1', statements), 'coverageDerived');
  t.deepEqual(
    restoreStateMachine(stateMachine.snapshot(), genesis, deps).dueCoverage(),
    stateMachine.dueCoverage(),
  );
  t.is(propose('n2', statements), 'coverageRoot');
  t.is(propose('n3', statements), 'COVERAGE_NOT_DUE');
  t.deepEqual(await auditedDays(), [[]]);
});

test('a raise that changes the form of statements lets the nodes derive an unconfirmed day anew', async (t) => {
  const { tsa, propose, statements } = await dueStory(8);
  propose('n1', statements);
  tsa.raiseVersion(9);
  t.deepEqual(tsa.cluster.stateMachine.dueCoverage()?.derivations, []);
  t.notDeepEqual(await dueStatements(tsa), statements);
});

test('an auditor finds a coverage statement that two nodes have forged', async (t) => {
  const { tsa, propose, auditedDays, statements } = await dueStory();
  for (const node of ['n1', 'n2']) propose(node, forged(statements));
  t.deepEqual(await auditedDays(), [[`the statement of ${tsa.device} does not follow from the log`]]);
});

test('the derivation of a day neither reads nor depends on what was recorded after it was due', async (t) => {
  const { tsa, statements } = await dueStory();
  for (let i = 0; i < 20; i++) tsa.audit();
  tsa.read = 0;
  t.deepEqual(await dueStatements(tsa), statements);
  t.true(tsa.read < 30, `${tsa.read} records`);
});

test('the state holds nothing about coverage once the last device has opted out or was deregistered', (t) => {
  const { tsa } = story();
  const hasCoverage = (): boolean => Buffer.from(tsa.cluster.stateMachine.snapshot()).includes('coverage');
  t.throws(() => optIn(tsa), { message: /COVERAGE_UNCHANGED/ });
  t.true(hasCoverage());
  tsa.order({ command: 'setCoverage', device: tsa.device, choice: 'private', reason: '' });
  t.false(hasCoverage());
  optIn(tsa);
  tsa.order({ command: 'deregisterClient', device: tsa.device, reason: '' });
  t.false(hasCoverage());
  t.throws(() => optIn(new AuditedDevice(7)));
});

test('a day with thousands of gaps keeps its longest periods, and a year of such days takes less than 2 MB', async (t) => {
  const { tsa, statements } = await dueStory();
  const statement = decodeCoverageStatement(statements[0] as Uint8Array);
  const periods = Array.from({ length: 2000 }, (_, i) => {
    const earliest = taiNs(windowOf(statement.day).earliest + BigInt(i) * 40n * S);
    return { earliest, latest: taiNs(earliest + (i === 1999 ? 30n : 10n) * S), distance: MINUTE };
  });
  const [unit] = decodeCoverageStatement(
    encodeWithinLimit({ ...statement, units: statement.units.map((one) => ({ ...one, periods })) }),
  ).units;
  t.true((unit?.periods.length ?? 0) > 200);
  t.deepEqual(unit?.periods.at(-1), periods.at(-1));
  const path = (length: number) => Array.from({ length }, () => new Uint8Array(32));
  const year = changed(await publishedEvidence(tsa), ({ days }) => ({
    days: Array.from({ length: 366 }, () => ({
      record: { leaf: days[0]?.record.leaf as Uint8Array, index: 2 ** 36, path: path(37) },
      statement: { leaf: new Uint8Array(16 + MAX_STATEMENT_BYTES), index: 63, path: path(6) },
    })),
  }));
  t.true(year.length < 2_000_000, `${year.length} bytes`);
});

test('the golden evidence file gives its token a Yes', (t) => {
  const golden = (name: string) => new Uint8Array(readFileSync(fixture(`formats/coverage/${name}`)));
  const token = readTimeStampToken(golden('token.tst')) as TimeStampToken;
  const trust = trustOfGenesis(verifyGenesis(golden('genesis.cbor'), nodeVerifier).genesis);
  const pool = new PooledEvidence(trust, nodeVerifier, taiNs(token.made.latest + 4n * DAY));
  pool.add(golden('tsa.evidence'));
  t.like(pool.verdictFor(token), { answer: 'yes', tsa: 'Test TSU' });
});
