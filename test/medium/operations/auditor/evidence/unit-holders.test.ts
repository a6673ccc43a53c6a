/**
 * Tests that `taactl check` and `cert get` choose the same devices for a token, and that neither says No about a token that another
 * device may have made.
 */

import { readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import test, { type ExecutionContext } from 'ava';
import { DAY, MINUTE, taiNs } from '#base/time/types.js';
import { parseCertificate } from '#base/x509.js';
import { createUnit } from '#lab/rfc3161/unit.js';
import { RpcError } from '#platform/wire/rpc-error.js';
import { directoryFor } from '../../../../support/directory-for.js';
import { AuditedDevice } from '../../../../support/evidence/audited-device.js';
import { LongLog } from '../../../../support/evidence/long-log.js';
import { taactl } from '../../../../support/taactl/run.js';

const otherUnit = (): Uint8Array => createUnit('Other TSA').certificate;

/** The subscriber's device, and a second device of the same or of another subscriber. */
class Story {
  readonly own = new LongLog();
  readonly second: AuditedDevice;
  /** The certificate of the unit that signs the token. */
  readonly unit = this.own.unit.certificate;
  readonly folder: string;
  readonly #t: ExecutionContext;

  constructor(t: ExecutionContext, subscriberOfSecond = 'rival') {
    this.#t = t;
    this.folder = directoryFor(t);
    this.second = new AuditedDevice(undefined, undefined, this.own.keyed, 'second', subscriberOfSecond);
  }

  get token(): string {
    return join(this.folder, 'in', 'a.tsr');
  }

  audits(): void {
    for (let n = 0; n < 2; n++) {
      this.own.audits(1);
      this.second.audit();
    }
  }

  /** Lets the unit serve this device for a while, and then replaces the unit. */
  useAndRemove(device: AuditedDevice): void {
    device.units([this.unit]);
    this.audits();
    device.units([otherUnit()]);
  }

  stamp(): void {
    this.own.wait(MINUTE / 4n);
    this.own.stamp(join(this.folder, 'in'), 'a');
    this.own.wait(MINUTE / 4n);
  }

  /** Serves the log once its answers are final. */
  listen(): ReturnType<LongLog['listen']> {
    this.audits();
    this.own.wait(3n * DAY);
    this.audits();
    return this.own.listen(this.#t, this.folder);
  }

  /** The answer, which must be the same from both commands. `cert get` writes files unless there is no evidence. */
  async answer(flags: readonly string[]): Promise<unknown> {
    const checked = await taactl(['check', this.token, '-o', 'json', ...flags]);
    const { rows } = checked.json() as { rows: readonly { answer: string }[] };
    const out = directoryFor(this.#t);
    const got = await taactl([
      'cert',
      'get',
      '--token',
      this.token,
      '--out',
      join(out, 'a'),
      '-o',
      'json',
      ...flags,
    ]);
    const answer = got.err.startsWith('taactl: NOT_FOUND') ? 'noEvidence' : got.json()['answer'];
    this.#t.is(answer, rows[0]?.answer);
    this.#t.is(readdirSync(out).length === 0, answer === 'noEvidence');
    return answer;
  }

  async answers(): Promise<{ staff: unknown; subscriber: unknown }> {
    const { auditor, subscriber } = await this.listen();
    return { staff: await this.answer(auditor), subscriber: await this.answer(subscriber) };
  }
}

test('the former owner of a unit gets No evidence for a token of the new owner, and no No for a device that it names', async (t) => {
  const story = new Story(t);
  const { own, second, unit } = story;
  story.useAndRemove(own);
  second.units([unit]);
  story.audits();
  story.stamp();
  const { auditor, subscriber } = await story.listen();
  t.is(await story.answer(auditor), 'yes');
  t.is(await story.answer(subscriber), 'noEvidence');

  await taactl(['check', story.token, '--save-proof', ...subscriber]);
  t.deepEqual(readdirSync(join(story.folder, 'in')).sort(), ['a.tsr', 'a.txt']);
  const named = await taactl([
    'cert',
    'get',
    own.device,
    '--token',
    story.token,
    '-o',
    'json',
    ...subscriber,
  ]);
  t.like(named.json(), { answer: 'notShown', moment: { signer: { because: 'ANOTHER_SIGNER' } } });
});

test('the new owner of a unit gets No evidence for a token from before the move', async (t) => {
  const story = new Story(t);
  const { own, second, unit } = story;
  own.units([otherUnit()]);
  second.units([unit]);
  story.audits();
  story.stamp();
  story.audits();
  second.units([otherUnit()]);
  own.units([unit]);
  t.deepEqual(await story.answers(), { staff: 'yes', subscriber: 'noEvidence' });
});

test('the stop of a device without units says nothing about the tokens of a unit that the device got later', async (t) => {
  const story = new Story(t);
  const { own, second, unit } = story;
  second.units([unit]);
  story.audits();
  own.order({ command: 'stopClient', device: own.device, reason: 'not ready' });
  story.stamp();
  own.order({ command: 'releaseClient', device: own.device, reason: 'ready' });
  story.audits();
  second.units([otherUnit()]);
  own.units([unit]);
  t.deepEqual(await story.answers(), { staff: 'yes', subscriber: 'noEvidence' });
});

test('staff get a No for a token of a unit that no device had any more', async (t) => {
  const story = new Story(t);
  story.useAndRemove(story.own);
  story.audits();
  story.stamp();
  t.deepEqual(await story.answers(), { staff: 'no', subscriber: 'noEvidence' });
});

test("staff get no No if the list of the unit's new owner is erased", async (t) => {
  const story = new Story(t);
  const { own, second, unit } = story;
  story.useAndRemove(own);
  second.units([unit, otherUnit()]);
  story.audits();
  story.stamp();
  const erased = Buffer.from(own.cluster.stateMachine.device(second.device)?.standing?.units ?? []);
  const { backend, auditor } = await story.listen();
  const body = backend.log.body.bind(backend.log);
  backend.log.body = (hash) => (erased.equals(hash) ? Promise.reject(new RpcError('NOT_FOUND')) : body(hash));
  t.is(await story.answer(auditor), 'notShown');
});

test('a subscriber is told that its TSAs lacked the unit, in words that do not show whether another subscriber had it', async (t) => {
  const told = async (hasMoved: boolean) => {
    const story = new Story(t);
    story.useAndRemove(story.own);
    if (hasMoved) story.second.units([story.unit]);
    story.audits();
    story.stamp();
    new LongLog().stamp(story.folder, 'foreign', story.own.cluster.now);
    const { subscriber } = await story.listen();
    const reasons = async (token: string) => {
      const checked = await taactl(['check', token, '-o', 'json', ...subscriber]);
      const { rows } = checked.json() as { rows: readonly { reason: string }[] };
      const { err } = await taactl(['cert', 'get', '--token', token, ...subscriber]);
      return [String(rows[0]?.reason), err];
    };
    return { own: await reasons(story.token), foreign: await reasons(join(story.folder, 'foreign.tsr')) };
  };
  const { own, foreign } = await told(false);
  for (const reason of own)
    t.regex(reason, /none of your TSAs had that (unit|signing key) at the token's time/);
  for (const reason of foreign) t.notRegex(reason, /your TSAs/);
  t.deepEqual((await told(true)).own, own);
});

test('a token from before the first unit was registered is Not shown, also for the subscriber', async (t) => {
  const story = new Story(t);
  story.audits();
  story.stamp();
  story.audits();
  story.own.units([story.unit]);
  t.deepEqual(await story.answers(), { staff: 'notShown', subscriber: 'notShown' });
});

test('a subscriber keeps the No for a token that its unit made after its certificate had expired', async (t) => {
  const story = new Story(t);
  const expired = createUnit('Expired TSA', { notBefore: 0, notAfter: 1_000 });
  Object.assign(story.own, { unit: expired });
  story.own.units([expired.certificate]);
  story.audits();
  story.stamp();
  t.deepEqual(await story.answers(), { staff: 'no', subscriber: 'no' });
});

test('a subscriber gets In doubt for a token of its stolen and removed unit, even from the time of a stop', async (t) => {
  const story = new Story(t);
  const { own, unit } = story;
  own.units([unit]);
  story.audits();
  const { spki } = parseCertificate(unit);
  const uses = { units: [own.device], node: null, retired: null };
  own.order({ command: 'compromiseKey', spki, since: taiNs(own.cluster.now), uses, reason: 'stolen' });
  own.units([otherUnit()]);
  story.audits();
  own.order({ command: 'stopClient', device: own.device, reason: 'theft' });
  story.stamp();
  own.order({ command: 'releaseClient', device: own.device, reason: 'new unit' });
  t.deepEqual(await story.answers(), { staff: 'no', subscriber: 'inDoubt' });
});

test('the former owner of a unit gets no No for a recorded token of the new owner after the unit is reported stolen', async (t) => {
  const story = new Story(t);
  const { own, second, unit } = story;
  own.registerUnit(true);
  story.audits();
  own.units([otherUnit()]);
  second.interlock = own.interlock;
  second.units([unit]);
  for (let minute = 0; minute < 6; minute++) {
    own.wait(MINUTE);
    second.audit();
  }
  story.stamp();
  second.recordTokens([readFileSync(story.token)], 'confirmed');
  story.audits();
  const uses = { units: [own.device, second.device].sort(), node: null, retired: null };
  own.order({
    command: 'compromiseKey',
    spki: parseCertificate(unit).spki,
    since: null,
    uses,
    reason: 'stolen',
  });
  t.deepEqual(await story.answers(), { staff: 'yes', subscriber: 'inDoubt' });
});

test('a token from the moment of a move is judged by the device that got the unit, whichever device is listed first', async (t) => {
  for (const movesToSecond of [true, false]) {
    const story = new Story(t, 's-1');
    const from = movesToSecond ? story.own : story.second;
    const to = movesToSecond ? story.second : story.own;
    story.useAndRemove(from);
    to.units([otherUnit()]);
    story.audits();
    story.own.profile = { accuracyMs: 1_000 };
    story.own.wait(MINUTE / 4n);
    to.units([story.unit]);
    story.own.stamp(join(story.folder, 'in'), 'a');
    t.deepEqual(await story.answers(), { staff: 'notShown', subscriber: 'notShown' });
  }
});

test('a token of a unit that is still registered makes no node search its history, even if the list of units has changed', async (t) => {
  const story = new Story(t);
  story.own.units([story.unit]);
  story.audits();
  story.stamp();
  story.audits();
  story.own.units([story.unit, otherUnit()]);
  const { backend, subscriber } = await story.listen();
  let searches = 0;
  const refuse = (): Promise<never> => {
    searches += 1;
    return Promise.reject(new RpcError('NOT_FOUND'));
  };
  Object.assign(backend.subscriberIndex, { unitLists: refuse, bodies: refuse });
  t.is(await story.answer(subscriber), 'yes');
  t.is(searches, 0);
});
