/** Tests when a node signs and proposes a node command at once, and when it batches several commands under one signature. */

import test from 'ava';
import { decodeSignedCommand, decodeSignedBatch } from '#state-machine/commands/node-signature.js';
import { Proposals, type CommandResult } from '#node/core/proposing/proposals.js';
import { SignedProposals, type UnsignedCommand } from '#node/core/proposing/signed-proposals.js';
import type { SignDone } from '#platform/pki/signer.js';
import { logIndex } from '#raft/types.js';
import { durNs, NS_PER_MS, NS_PER_S, type MonoNs } from '#base/time/types.js';
import { newLife, Scheduler } from '../../../../support/simulation/scheduler.js';
import { MS } from '../../../../support/simulation/units.js';

/** One node on virtual time; the test decides when an entry is applied, and with which outcome. */
class Desk {
  readonly scheduler = new Scheduler();
  version = 6;
  applied = 10;
  /** Answers at once, unless a test puts a token here. */
  sign = (done: SignDone): void => done(null, new Uint8Array(64));
  readonly signedBytes: number[] = [];
  /** Payloads of the proposed entries. */
  readonly entries: Uint8Array[] = [];
  /** Number of the command and its status. */
  readonly told: string[] = [];
  readonly #proposals = new Proposals(
    { propose: ([payload]) => void this.entries.push(payload as Uint8Array), readIndex: () => undefined },
    this.scheduler.timersFor(newLife(), 1),
    () => BigInt(this.scheduler.now) as MonoNs,
    () => undefined,
  );
  readonly #sealed = new SignedProposals(
    this.#proposals,
    {
      signCommand: (message, done) => {
        this.signedBytes.push(message.length);
        this.sign(done);
      },
    },
    () => this.version,
    () => this.applied,
  );

  #said(number: number): UnsignedCommand {
    const nonce = new Uint8Array(16).fill(number);
    const done = ({ status }: CommandResult): void => void this.told.push(`${number} ${status}`);
    return { nonce, payload: Uint8Array.of(0xa5, number), timeout: durNs(NS_PER_S), done };
  }

  say(...group: readonly number[]): void {
    this.#sealed.submitBatched(group.map((number) => this.#said(number)));
  }

  expectCrowd(): void {
    this.#sealed.expectCrowd();
  }

  run(ms: number): void {
    const until = this.scheduler.now + ms * MS;
    this.scheduler.after(ms * MS, () => undefined);
    while (this.scheduler.step(until));
  }

  /** The commands of each proposed entry. */
  get contents(): readonly (readonly number[])[] {
    return this.entries.map((entry) => this.numbersIn(entry));
  }

  numbersIn(entry: Uint8Array): readonly number[] {
    const payloads = decodeSignedBatch(entry)?.payloads ?? [decodeSignedCommand(entry).payload];
    return payloads.map((payload) => payload[1] ?? -1);
  }

  /** @param refused the reason, or null if all take effect */
  apply(at: number, refused: string | null = null): void {
    const payload = this.entries[at] as Uint8Array;
    for (const number of this.numbersIn(payload)) {
      const nonce = new Uint8Array(16).fill(number);
      const event =
        refused === null
          ? ({ kind: 'accepted', nonce, leaf: number } as const)
          : ({ kind: 'refused', nonce, reason: refused, detail: '' } as const);
      this.#proposals.applied(event, { index: logIndex(1), payload });
    }
  }
}

test('on an idle cluster commands are not delayed, and those of one turn share an entry', (t) => {
  const desk = new Desk();
  desk.say(1);
  desk.run(0);
  t.deepEqual(desk.contents, [[1]]);
  t.is(desk.entries[0]?.[0], 1, 'one command has a seal of its own, as before version 6');
  desk.apply(0);
  desk.run(40);
  desk.say(2);
  desk.say(3, 4);
  desk.run(0);
  t.deepEqual(desk.contents.slice(1), [[2, 3, 4]]);
  desk.apply(1);
  t.deepEqual(desk.told, ['1 accepted', '2 accepted', '3 accepted', '4 accepted']);
});

test('a node that has sent two entries within 60 ms batches further commands until then', (t) => {
  const desk = new Desk();
  for (const number of [1, 2, 3, 4, 5]) {
    desk.say(number);
    desk.run(10);
  }
  t.deepEqual(desk.contents, [[1], [2]]);
  desk.run(11);
  t.deepEqual(desk.contents, [[1], [2], [3, 4, 5]]);
  desk.say(6);
  desk.run(8);
  t.is(desk.entries.length, 3);
  desk.run(2);
  t.deepEqual(desk.contents.slice(3), [[6]], '60 ms after the second');
});

test('commands collect for 200 ms while a crowd is admitted, and for 60 ms again a second later', (t) => {
  const desk = new Desk();
  const sayEvery10Ms = (numbers: readonly number[]): void => {
    for (const number of numbers) {
      desk.say(number);
      desk.run(10);
    }
  };
  desk.expectCrowd();
  sayEvery10Ms([1, 2, 3, 4]);
  desk.run(159);
  t.deepEqual(desk.contents, [[1], [2]]);
  desk.run(2);
  t.deepEqual(desk.contents.slice(2), [[3, 4]]);
  desk.run(800);
  sayEvery10Ms([5, 6, 7, 8]);
  desk.run(21);
  t.deepEqual(desk.contents.slice(3), [[5], [6], [7, 8]]);
});

test('a long queue is divided between groups, never within one', (t) => {
  const desk = new Desk();
  for (let n = 0; n < 50; n++) desk.say(3 * n, 3 * n + 1, 3 * n + 2);
  desk.run(0);
  t.deepEqual(
    desk.contents.map(({ length }) => length),
    [63, 63, 24],
  );
});

test('a lagging node seals a command again if its seal had expired at commit', (t) => {
  const desk = new Desk();
  desk.say(1);
  desk.say(2);
  desk.run(0);
  desk.applied = 9_000;
  desk.apply(0, 'SEAL_OUTDATED');
  desk.run(60);
  t.deepEqual(desk.contents, [
    [1, 2],
    [1, 2],
  ]);
  t.is(decodeSignedBatch(desk.entries[1] as Uint8Array)?.seal?.applied, 9_000);
  desk.apply(1);
  t.deepEqual(desk.told, ['1 accepted', '2 accepted']);

  const alone = new Desk();
  alone.say(1);
  alone.run(0);
  alone.apply(0, 'SEAL_OUTDATED');
  alone.apply(1);
  t.deepEqual(alone.told, ['1 accepted']);
});

test('each command has its own timeout, and before version 6 its own entry', (t) => {
  const desk = new Desk();
  desk.version = 5;
  desk.say(1, 2);
  desk.run(0);
  t.deepEqual(desk.contents, [[1], [2]]);
  desk.apply(1);
  desk.run(Number(NS_PER_S / NS_PER_MS) + 1);
  t.deepEqual(desk.told, ['2 accepted', '1 unknown']);
});

test('commands collect while a slow token signs, and share the next signature', (t) => {
  const desk = new Desk();
  desk.sign = (done) => void desk.scheduler.after(150 * MS, () => done(null, new Uint8Array(64)));
  for (const number of [1, 2, 3, 4]) {
    desk.say(number);
    desk.run(40);
  }
  desk.run(300);
  t.deepEqual(desk.contents, [[1], [2, 3, 4]]);
});

test('commands outlast a token that is away for a moment, but not their timeout', (t) => {
  for (const awayMs of [600, 1200]) {
    const desk = new Desk();
    desk.sign = (done) =>
      desk.scheduler.now < awayMs * MS ? done(new Error('absent')) : done(null, new Uint8Array(64));
    desk.say(1, 2);
    desk.run(900);
    t.deepEqual(desk.contents, awayMs === 600 ? [[1, 2]] : []);
    t.deepEqual(desk.told, awayMs === 600 ? [] : ['1 unknown', '2 unknown']);
  }
});

test('from version 8 the log key is given 56 bytes, however many commands they cover', (t) => {
  const lengths = [7, 8].map((version) => {
    const desk = new Desk();
    desk.version = version;
    desk.say(1);
    desk.run(0);
    desk.say(...Array.from({ length: 60 }, (_, i) => i + 2));
    desk.run(0);
    return desk.signedBytes;
  });
  t.deepEqual(lengths, [
    [27, 387],
    [56, 56],
  ]);
});
