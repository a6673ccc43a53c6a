/** When the measuring node signs a certificate, and what it does while an audit waits for its signature. */

import test from 'ava';
import { Issuance } from '#node/core/sessions/issuance.js';
import type { NodeCommands } from '#node/core/proposing/node-commands.js';
import type { Environment, LogEvent } from '#node/core/environment.js';
import { equalBytes } from '#base/bytes.js';
import type { ClockReading } from '#base/time/types.js';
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

/** Knows a certificate that begins after every measurement. */
const statements: typeof deps.statements = {
  ...deps.statements,
  validity: (certificate) => ({
    notBefore: equalBytes(certificate, notYetValid) ? Infinity : 0,
    notAfter: Infinity,
  }),
  memberFault: () => null,
};

type Signed = (error: Error | null, signature?: Uint8Array) => void;

/** Node n1 with one confirmed audit. Its key answers when the story says so. */
class SigningNode {
  readonly cluster = new Cluster(genesisOf(), { ...deps, statements });
  readonly device = this.cluster.device('tsa1');
  /** What the key was asked to sign, and has not answered yet. */
  readonly requests: { message: Uint8Array; done: Signed }[] = [];
  /** The commands that the node has proposed. */
  readonly proposed: string[] = [];
  readonly logged: LogEvent[] = [];
  readonly issuance: Issuance;

  constructor(clock: Partial<ClockReading> = {}, mayIssue = true) {
    const { cluster, device } = this;
    cluster.measure('n1', factsOf(device, 'tsa1', 1, 3n * MS));
    cluster.confirm(cluster.audit(device, 1));
    const reading = { state: 'synchronised', peers: 'agree', epoch: 1, samples: 11, peerRounds: 4, ...clock };
    const environment = {
      clockReading: () => reading,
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
  t.deepEqual(proposedAfter(nothing), ['issue']);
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
    ['the node may not issue', new SigningNode({}, false), 0],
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
