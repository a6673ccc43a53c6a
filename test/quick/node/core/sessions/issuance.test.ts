/** Tests when the measuring node signs an audit certificate, and how the node handles an audit that still waits for that signature. */

import test from 'ava';
import { Issuance } from '#node/core/sessions/issuance.js';
import type { NodeCommands } from '#node/core/proposing/node-commands.js';
import type { Environment, LogEvent } from '#node/core/environment.js';
import { concat, equalBytes } from '#base/bytes.js';
import type { ClockReading } from '#base/time/types.js';
import type { ConfirmBy } from '#state-machine/model.js';
import {
  Cluster,
  MS,
  deps,
  factsOf,
  genesisOf,
  keyOf,
  runOf,
  sign,
} from '../../../../support/state-machine/cluster.js';

const notYetValid = Uint8Array.of(9);

/** Knows a certificate that begins after every measurement. As in CMS, the signature also covers the issuing certificate. */
const statements: typeof deps.statements = {
  ...deps.statements,
  toBeSigned: (content, certificate) => concat([content, certificate]),
  validity: (certificate) => ({
    notBefore: equalBytes(certificate, notYetValid) ? Infinity : 0,
    notAfter: Infinity,
  }),
  memberFault: () => null,
};

type Signed = (error: Error | null, signature?: Uint8Array) => void;

/** Node n1 with one passed audit, which is confirmed unless the story says otherwise. Its key answers when the story says so. */
class SigningNode {
  readonly cluster = new Cluster(genesisOf(), { ...deps, statements });
  readonly device = this.cluster.device('tsa1');
  /** What the key was asked to sign, and has not answered yet. */
  readonly requests: { message: Uint8Array; done: Signed }[] = [];
  /** The commands that the node has proposed. */
  readonly proposed: string[] = [];
  readonly logged: LogEvent[] = [];
  readonly issuance: Issuance;
  mono = 0n;
  requestsForRounds = 0;

  constructor(clock: Partial<ClockReading> = {}, { mayIssue = true, isConfirmed = true } = {}) {
    const { cluster, device } = this;
    cluster.measure('n1', factsOf(device, 'tsa1', 1, 3n * MS));
    if (isConfirmed) cluster.confirm(cluster.audit(device, 1));
    const reading = {
      state: 'synchronised',
      peers: 'agree',
      epoch: 1,
      best: cluster.now,
      samples: 10,
      peerRounds: 4,
      ...clock,
    };
    const environment = {
      clockReading: () => ({ ...reading, mono: this.mono }),
      requestPeerRounds: () => (this.requestsForRounds += 1),
      signer: { issue: (message: Uint8Array, done: Signed) => this.requests.push({ message, done }) },
      logger: { notify: (event: LogEvent) => this.logged.push(event) },
    } as unknown as Environment;
    const commands = {
      issue: () => this.proposed.push('issue'),
      voidAudit: (_device: string, _sequence: number, reason: string) => this.proposed.push(`void ${reason}`),
    } as unknown as NodeCommands;
    const listener = { mayIssue: () => mayIssue, isOwn: () => true, step: () => undefined };
    this.issuance = new Issuance(environment, cluster.stateMachine, 'n1', runOf('n1'), commands, listener);
  }

  sign(): void {
    for (const { message, done } of this.requests.splice(0)) done(null, sign(keyOf('n1'), message));
  }

  renewIssuer(certificate: Uint8Array): void {
    const renewed = this.cluster.order('ada', { command: 'renewIssuer', node: 'n1', certificate });
    if (!renewed.accepted) throw new Error(renewed.reason);
  }
}

test('an audit that was voided while its certificate was being signed, or makes no statement any more, is not issued', (t) => {
  const proposedAfter = (meanwhile: (node: SigningNode) => void): string[] => {
    const node = new SigningNode();
    node.issuance.advance();
    t.is(node.requests.length, 1);
    meanwhile(node);
    node.sign();
    return node.proposed;
  };
  const nothing = () => undefined;
  const stop = ({ cluster, device }: SigningNode) =>
    cluster.order('olga', { command: 'stopClient', device, reason: 'drill' });
  const renew = (node: SigningNode) => node.renewIssuer(notYetValid);
  const renewInTime = (node: SigningNode) => node.renewIssuer(Uint8Array.of(8));
  t.deepEqual(proposedAfter(nothing), ['issue']);
  t.deepEqual(proposedAfter(renewInTime), [], 'the signature covers the old issuing certificate');
  t.deepEqual(proposedAfter(stop), []);
  t.deepEqual(proposedAfter(renew), [], 'a new issuing certificate does not cover the measurement');
});

test('an audit that the issuing certificate does not cover is voided, and not signed', (t) => {
  const node = new SigningNode();
  node.renewIssuer(notYetValid);
  node.issuance.advance();
  t.deepEqual(node.requests, []);
  t.deepEqual(node.proposed, ['void NOT_ISSUED_IN_TIME']);
});

test('a node signs only while its clock serves uncontradicted time, and the node is sound', (t) => {
  const rows: [string, SigningNode, number][] = [
    ['all is well', new SigningNode(), 1],
    ['the clock is disrupted', new SigningNode({ state: 'disrupted' }), 0],
    ['a peer contradicts the clock', new SigningNode({ peers: 'disagree' }), 0],
    ['the addresses of the reference vote on the clock', new SigningNode({ isQuestioned: true }), 0],
    ['the node may not issue', new SigningNode({}, { mayIssue: false }), 0],
  ];
  for (const [what, node, signatures] of rows) {
    node.issuance.advance();
    t.is(node.requests.length, signatures, what);
  }
});

test('a key that fails raises an alarm and issues nothing, and the next attempt calls the alarm off', (t) => {
  const failures: [string, Parameters<Signed>][] = [
    ['an error', [new Error('the token is unplugged')]],
    ['an error beside some bytes', [new Error('the token is unplugged'), Uint8Array.of(1)]],
    ['no signature', [null]],
  ];
  for (const [what, answer] of failures) {
    const node = new SigningNode();
    node.issuance.advance();
    node.requests.pop()?.done(...answer);
    t.deepEqual(node.proposed, [], what);
    node.issuance.advance();
    node.sign();
    t.deepEqual(node.proposed, ['issue'], what);
    const logged = node.logged.map(({ severity, code }) => `${severity} ${code}`);
    t.deepEqual(logged, ['alarm SIGNING_FAILED', 'info SIGNING_FAILED'], what);
  }
});

test('a measurement that waits for the peers asks for more rounds every 100 ms, if rounds can still confirm it', (t) => {
  /** How often the node has asked after 0, 99, 100, 199 and 200 ms. */
  const requestsOf = (node: SigningNode, confirmBy: ConfirmBy = 'peers'): number[] => {
    node.cluster.order('ada', { command: 'setClusterPolicy', basedOn: 1, change: { audit: {}, confirmBy } });
    return [0n, 99n, 100n, 199n, 200n].map((ms) => {
      node.mono = (1000n + ms) * MS;
      node.issuance.advance();
      return node.requestsForRounds;
    });
  };
  const measured = (clock: Partial<ClockReading> = {}) => new SigningNode(clock, { isConfirmed: false });
  const never = [0, 0, 0, 0, 0];
  t.deepEqual(requestsOf(measured()), [0, 0, 1, 1, 2]);
  t.deepEqual(requestsOf(measured(), 'reference'), never);
  t.deepEqual(requestsOf(measured({ peers: 'disagree' })), never);
  t.deepEqual(requestsOf(measured({ peerRounds: 6 })), never, 'two rounds have confirmed it');
  t.deepEqual(requestsOf(new SigningNode()), never, 'the confirmation is on record');
});
