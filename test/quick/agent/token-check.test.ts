/** Tests how the gate checks the signers of tokens and the responses to its probes, and which results the agent stores and reports. */

import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import test from 'ava';
import { checkTokens } from '#agent/check.js';
import { parseAgentConfig } from '#agent/config.js';
import { tokenFindings } from '#agent/core/findings.js';
import { sumOfWrongTokens, withFault } from '#agent/core/faults.js';
import { statusAt, type Open } from '#agent/core/status.js';
import { SeenTokens } from '#agent/core/seen-tokens.js';
import { TokenCheck } from '#agent/core/token-check.js';
import { readResponse, type Token } from '#agent/core/tokens.js';
import { readUnitFile, tokenFiles } from '#agent/tokens/files.js';
import { TokenMonitor } from '#agent/tokens/monitor.js';
import { hostTimers } from '#agent/tokens/ports.js';
import { nodeVerifier } from '#base/crypto.js';
import { answerTimeStampRequest } from '#lab/rfc3161/responder.js';
import { createUnit, type TimeStampingUnit } from '#lab/rfc3161/unit.js';
import { pemOf } from '#sdk/tls.js';
import { DAY_S, NS_PER_MS, taiNs } from '#base/time/types.js';
import type { TokenFault } from '#evidence/device-reports.js';
import { encodeTimeStampRequest } from '#evidence/token/request.js';
import type { DeviceStateMessage } from '#platform/wire/messages.js';
import { idleClient } from '../../support/agent/simulated-agent.js';
import { NOON_MS, clocksAt, snapshotOf } from '../../support/agent/snapshots.js';
import { directoryFor } from '../../support/directory-for.js';
import { inBer, makeToken, unitCertificate } from '../../support/evidence/token-maker.js';

const NOON_S = NOON_MS / 1000;
const unitFor = (seconds: number): TimeStampingUnit =>
  createUnit('TSU', { notBefore: NOON_S - DAY_S, notAfter: NOON_S + seconds });
const unit = unitFor(99 * DAY_S);
const namesake = unitFor(99 * DAY_S);
const expiring = unitFor(10);
const REQUEST = { digest: new Uint8Array(32), nonce: 5n, wantsCertificate: true };

const openAt = (ms: number): Open => statusAt(snapshotOf(clocksAt(ms)), clocksAt(ms)) as Open;
const responseOf = (signer: TimeStampingUnit, ms: number): Uint8Array =>
  answerTimeStampRequest(encodeTimeStampRequest(REQUEST), signer, BigInt(NOON_MS + ms) * NS_PER_MS, {});
const deviceWith = (...units: readonly TimeStampingUnit[]): DeviceStateMessage => ({
  kind: 'deviceState',
  registered: units.map(({ certificate }) => certificate),
  announced: [],
  signerProblem: '',
  lastFault: taiNs(0n),
  takesReports: true,
});

/** A gate whose first probe was good. */
function gateWith(device: DeviceStateMessage | null, requireRegisteredUnit = false) {
  const check = new TokenCheck({ every: 0n, timeout: 0n, requireRegisteredUnit }, nodeVerifier);
  check.probed(REQUEST, responseOf(unit, -1), openAt(-1), openAt(-1));
  if (device !== null) check.signers.setUnits(device.registered);
  const outcome = (signer: TimeStampingUnit, ms = 0, offsetMs = 0): string => {
    const response = responseOf(signer, ms + offsetMs);
    return (
      check.judge(readResponse(response) as Token, response, openAt(ms), openAt(ms))?.outcome ?? 'granted'
    );
  };
  const findings = (now = NOON_S): readonly string[] =>
    tokenFindings({ device, tsa: check.condition, awaitedUnits: [], unrecordedFaults: 0, now }).map(
      ({ level, code }) => `${level} ${code}`,
    );
  return { check, outcome, findings };
}

test('the first token of an unregistered key is a problem, and passes unless a registered unit is required', (t) => {
  for (const isRequired of [false, true]) {
    const { check, outcome, findings } = gateWith(deviceWith(unit), isRequired);
    t.deepEqual([outcome(unit), findings()], ['granted', []]);
    t.is(outcome(namesake), isRequired ? 'wrongSigner' : 'granted');
    t.deepEqual([outcome(unit, 1_000), findings()], ['granted', ['problem SIGNER_UNREGISTERED']]);
    t.deepEqual(check.condition.sightings[0]?.certificate, namesake.certificate);
    check.signers.setUnits([namesake.certificate]);
    t.deepEqual([findings(), outcome(namesake)], [[], 'granted']);
  }
});

test('a unit counts until its last second, and is forgotten ten minutes after it last signed', (t) => {
  const { outcome, findings } = gateWith(deviceWith(expiring, unit), true);
  t.deepEqual([outcome(expiring, 10_900), outcome(expiring, 11_000)], ['granted', 'wrongSigner']);
  t.deepEqual(findings(), ['problem SIGNER_EXPIRED']);
  outcome(unit, 620_000);
  t.deepEqual(findings(), []);
  t.deepEqual(findings(NOON_S + 80 * DAY_S), ['note UNIT_EXPIRES']);
  t.deepEqual(findings(NOON_S + 100 * DAY_S), ['problem NO_VALID_UNIT']);
});

test('from the order of a termination on, the agent says when its gate will close and what to do before', (t) => {
  const serviceEnd = taiNs((BigInt(Date.UTC(2027, 5, 30, 15)) + 37_000n) * NS_PER_MS);
  const said = (device: DeviceStateMessage, isPlainClock = false): string =>
    tokenFindings({ device, isPlainClock, tsa: null, awaitedUnits: [], unrecordedFaults: 0, now: NOON_S })
      .map(({ level, code, message }) => `${level} ${code}: ${message}`)
      .join();
  t.regex(
    said({ ...deviceWith(unit), serviceEnd }),
    /^note SERVICE_ENDS: .* 2027-06-30T15:00:00Z, .*gate close for good.*in front of this one.*stamped again/,
  );
  t.regex(said({ ...deviceWith(), serviceEnd }, true), /^note SERVICE_ENDS: (?!.*gate).*join another TAA/);
  t.is(said({ ...deviceWith(unit), serviceEnd, serviceEnded: true }), '');
});

test('a certificate that was renewed for the same key passes the gate, and is announced', (t) => {
  const { check, outcome } = gateWith(deviceWith({ ...unit, certificate: unitCertificate(unit.key) }), true);
  t.is(outcome(unit), 'granted');
  t.deepEqual(check.condition.sightings, [{ verdict: 'registered', certificate: unit.certificate }]);
});

test('a wrong signature is not taken for an unregistered unit', (t) => {
  const { outcome, findings } = gateWith(deviceWith(unit));
  outcome({ ...unit, key: namesake.key });
  t.deepEqual(findings(), ['problem SIGNER_UNVERIFIABLE']);
});

test('with nodes that name no units, tokens pass unless a registered unit is required', (t) => {
  t.deepEqual([gateWith(null).outcome(unit), gateWith(null, true).outcome(unit)], ['granted', 'wrongSigner']);
  t.deepEqual(gateWith(null).findings(), ['note UNITS_UNKNOWN']);
});

test('the agent calls a unit unregistered only after a node has listed the registered units', (t) => {
  const noteOf = (device: DeviceStateMessage | null) =>
    tokenFindings({ device, tsa: null, awaitedUnits: ['59b9'], unrecordedFaults: 0, now: NOON_S }).find(
      ({ code }) => code === 'UNIT_AWAITS_APPROVAL',
    )?.message;
  t.is(noteOf(null), 'no node has said yet whether these units are registered: 59b9');
  t.regex(noteOf({ ...deviceWith(unit), takesReports: true }) ?? '', /^not registered yet: 59b9; tell/);
  t.regex(noteOf({ ...deviceWith(unit), takesReports: false }) ?? '', /takes no announcements/);
});

test('an old token closes the gate only if it has the nonce of the probe', (t) => {
  const { check, outcome, findings } = gateWith(deviceWith(unit));
  const old = responseOf(unit, -60_000);
  t.is(outcome(unit, 5, -60_000), 'wrongTime');
  t.is(check.probed({ ...REQUEST, nonce: 6n }, old, openAt(0), openAt(0)), 'unanswered');
  t.deepEqual([outcome(unit), findings()], ['granted', ['problem TSA_CLOCK_UNCONFIRMED']]);
  check.probed(REQUEST, old, openAt(0), openAt(0));
  t.is(outcome(unit, 1_000), 'closedMeanwhile');
});

test('a token is withheld if the gate closed while the TSA made it, even if the gate is open again', (t) => {
  const { check } = gateWith(deviceWith(unit));
  check.probed(REQUEST, responseOf(unit, -60_000), openAt(1_000), openAt(1_000));
  t.true(check.probing.isClosed);
  // The TSA writes whole seconds, so it takes a probe on either side of a tick to confirm its clock.
  for (const ms of [1_900, 2_100]) check.probed(REQUEST, responseOf(unit, ms), openAt(ms), openAt(ms));
  t.false(check.probing.isClosed);
  const response = responseOf(unit, 3_000);
  const judgeAskedAt = (ms: number) =>
    check.judge(readResponse(response) as Token, response, openAt(ms), openAt(3_000));
  t.deepEqual(judgeAskedAt(999), { outcome: 'closedMeanwhile' });
  t.is(judgeAskedAt(2_500), null);
});

test('a cached copy of a token that passed is withheld without a finding, and another old token is a finding', (t) => {
  const { check, outcome, findings } = gateWith(deviceWith(unit));
  const response = responseOf(unit, 0);
  const token = readResponse(response) as Token;
  const outcomeAt = (ms: number) => check.judge(token, response, openAt(ms), openAt(ms))?.outcome;
  t.deepEqual([outcomeAt(0), outcomeAt(100), outcomeAt(30_000)], [undefined, undefined, 'cached']);
  t.deepEqual([findings(), check.takeWrongTokens(true)], [[], null]);
  t.is(outcome(unit, 30_000, -29_000), 'wrongTime');
  t.like(check.takeWrongTokens(true), { count: 1 });
});

test('a token that was wrong the first time is a finding each time', (t) => {
  const { check } = gateWith(deviceWith(unit));
  const response = responseOf(unit, -60_000);
  for (const ms of [0, 1_000]) check.judge(readResponse(response) as Token, response, openAt(ms), openAt(ms));
  t.like(check.takeWrongTokens(true), { count: 2 });
});

test('the gate forgets its oldest tokens first', (t) => {
  const seen = new SeenTokens(3);
  const tokens = [1, 2, 3, 4].map((byte) => Uint8Array.of(byte));
  for (const token of tokens) seen.add(token);
  t.deepEqual(
    tokens.map((token) => seen.has(token)),
    [false, true, true, true],
  );
});

test('the gate verifies one signature a second, also of tokens in BER or without the hash of their certificate', (t) => {
  const forms = [
    responseOf(unit, 0),
    inBer(responseOf(unit, 0).subarray(9), 'indefinite'),
    makeToken(unit.key, { genTime: '20261124120000Z' }),
  ];
  for (const response of forms) {
    const check = new TokenCheck({ every: 0n, timeout: 0n, requireRegisteredUnit: true }, nodeVerifier);
    check.signers.setUnits([unit.certificate]);
    const token = readResponse(response) as Token;
    t.is(check.judge(token, response, openAt(0), openAt(0)), null);
    // Without the bytes, a second verification would fail.
    t.is(check.judge(token, new Uint8Array(0), openAt(0), openAt(0)), null);
  }
});

const faultAt = (at: bigint): TokenFault => ({ at, from: at - 1n, until: at, offset: -7n });

test('faults that cannot be recorded for long are merged, and none is left out', (t) => {
  const faults = Array.from({ length: 50 }, (_, i) => faultAt(BigInt(10 * i + 10)));
  const waiting = faults.reduce<readonly TokenFault[]>(withFault, []);
  t.is(waiting.length, 12);
  t.true(
    faults.every((fault) => waiting.some(({ from, until }) => from <= fault.from && fault.until <= until)),
  );
});

test('a sum of withheld tokens says when the clock was last right only if each part does', (t) => {
  const storedByRelease05 = { at: 10n, from: 10n, until: 10n, offset: -5n, count: 2 };
  const later = {
    at: 30n,
    from: 30n,
    until: 30n,
    offset: 4n,
    count: 1,
    clock: { from: 20n, low: 3n, high: 4n },
  };
  const sum = { at: 30n, from: 10n, until: 30n, offset: -5n, count: 3 };
  t.deepEqual(sumOfWrongTokens(storedByRelease05, later), sum);
  t.deepEqual(sumOfWrongTokens({ ...storedByRelease05, clock: { from: 1n, low: -6n, high: -5n } }, later), {
    ...sum,
    clock: { from: 1n, low: -6n, high: 4n },
  });
});

test('a fault and the closed gate outlast restarts until the TAA has the record', async (t) => {
  const directory = directoryFor(t);
  const config = parseAgentConfig(
    'agent.yaml',
    "gate: { listen: 127.0.0.1:1, tsa: 'http://127.0.0.1:2' }",
    directory,
  );
  const fault = faultAt(openAt(0).time.best);
  const runAgent = async (lastFault: bigint, act?: (monitor: TokenMonitor) => void) => {
    const reported: TokenFault[] = [];
    const client = {
      ...idleClient,
      deviceState: () => ({ ...deviceWith(), lastFault: taiNs(lastFault) }),
      reportTokenFault: (one: TokenFault) => void reported.push(one),
    };
    const log = (): void => undefined;
    const monitor = new TokenMonitor(
      { hasGate: true, hasProbes: true },
      { timers: hostTimers, wallMs: Date.now, log, client, store: tokenFiles(directory, log) },
    );
    monitor.start();
    act?.(monitor);
    await new Promise<void>((resolve) => monitor.stop(resolve));
    return [monitor.status.closed === 'gate', reported];
  };
  const condition = { ...gateWith(null).check.condition, probing: { isClosed: true, trustedAt: 1n } };
  t.deepEqual(await runAgent(0n), [false, []]);
  await runAgent(0n, (monitor) => monitor.gateUpdated({ condition, fault, wrongTokens: null }));
  t.deepEqual(await runAgent(0n), [true, [fault]]);
  t.deepEqual(await runAgent(fault.at), [true, []]);
  t.like(await checkTokens(config), [{ level: 'note' }]);
  const file = join(directory, 'tokens.json');
  writeFileSync(file, readFileSync(file).subarray(0, 9));
  t.like(await checkTokens(config), [{ level: 'problem' }]);
  t.deepEqual(await runAgent(0n), [true, []]);
});

test('an agent that still waits for the lock of its store writes no state, even when it ends', async (t) => {
  const directory = directoryFor(t);
  const log = (): void => undefined;
  const ports = {
    timers: hostTimers,
    wallMs: Date.now,
    log,
    client: idleClient,
    store: tokenFiles(directory, log),
  };
  const monitor = new TokenMonitor({ hasGate: true, hasProbes: true }, ports);
  monitor.gateUpdated({
    condition: gateWith(null).check.condition,
    fault: faultAt(openAt(0).time.best),
    wrongTokens: null,
  });
  await new Promise<void>((resolve) => monitor.stop(resolve));
  t.throws(() => readFileSync(join(directory, 'tokens.json')), { code: 'ENOENT' });
});

test('the file of a unit may be DER, or PEM with its chain, and any other is refused with the cause', (t) => {
  const file = join(directoryFor(t), 'unit.crt');
  const read = (contents: Uint8Array | string) => {
    writeFileSync(file, contents);
    return readUnitFile(file);
  };
  const { certificate, root, key } = createUnit('TSU');
  const chain = `\ufeff${pemOf(root)}${pemOf(certificate)}`.replaceAll('\n', '\r\n');
  for (const form of [certificate, chain, Buffer.from(chain, 'utf16le')])
    t.deepEqual(read(form), [certificate]);
  t.throws(() => read(key.export({ type: 'pkcs8', format: 'pem' })), { message: /holds a private key/ });
  t.throws(() => read(createUnit('TSU', { notBefore: 1e9, notAfter: 1e9 + 1 }).certificate), {
    message: /expired at 2001/,
  });
});
