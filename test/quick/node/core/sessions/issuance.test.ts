/** What the measuring node does while an audit waits for its signature. */

import test from 'ava';
import { Issuance } from '#node/core/sessions/issuance.js';
import type { NodeCommands } from '#node/core/proposing/node-commands.js';
import type { Environment } from '#node/core/environment.js';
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

test('an audit that was voided while its certificate was being signed, or makes no statement any more, is not issued', (t) => {
  const issuedAfter = (meanwhile: (cluster: Cluster, device: string) => void): number => {
    const cluster = new Cluster(genesisOf(), { ...deps, statements });
    const device = cluster.device('tsa1');
    cluster.measure('n1', factsOf(device, 'tsa1', 1, 3n * MS));
    cluster.confirm(cluster.audit(device, 1));
    const signed: (() => void)[] = [];
    let issued = 0;
    const environment = {
      clockReading: () => ({ state: 'synchronised', peers: 'agree', epoch: 1, samples: 11, peerRounds: 4 }),
      signer: {
        issue: (message: Uint8Array, done: (error: null, signature: Uint8Array) => void) =>
          signed.push(() => done(null, sign(keyOf('n1'), message))),
      },
    } as unknown as Environment;
    const nodeCommands = { issue: () => (issued += 1) } as unknown as NodeCommands;
    const listener = { mayIssue: () => true, isOwn: () => true, step: () => undefined };
    new Issuance(environment, cluster.stateMachine, 'n1', runOf('n1'), nodeCommands, listener).advance();
    t.is(signed.length, 1);
    meanwhile(cluster, device);
    for (const done of signed) done();
    return issued;
  };
  t.is(
    issuedAfter(() => undefined),
    1,
  );
  const stop = (cluster: Cluster, device: string) =>
    cluster.order('olga', { command: 'stopClient', device, reason: 'drill' });
  t.is(issuedAfter(stop), 0);
  const renew = (cluster: Cluster) => {
    const renewed = cluster.order('ada', { command: 'renewIssuer', node: 'n1', certificate: notYetValid });
    t.true(renewed.accepted, renewed.reason);
  };
  t.is(issuedAfter(renew), 0, 'a new issuing certificate does not cover the measurement');
});

test('nothing is signed while the addresses of the reference vote on the clock', (t) => {
  const signaturesWith = (more: Partial<ClockReading>): number => {
    const cluster = new Cluster(genesisOf(), { ...deps, statements });
    const device = cluster.device('tsa1');
    cluster.measure('n1', factsOf(device, 'tsa1', 1, 3n * MS));
    cluster.confirm(cluster.audit(device, 1));
    let signatures = 0;
    const environment = {
      clockReading: () => ({
        state: 'synchronised',
        peers: 'agree',
        epoch: 1,
        samples: 11,
        peerRounds: 4,
        ...more,
      }),
      signer: { issue: () => (signatures += 1) },
    } as unknown as Environment;
    const listener = { mayIssue: () => true, isOwn: () => true, step: () => undefined };
    new Issuance(
      environment,
      cluster.stateMachine,
      'n1',
      runOf('n1'),
      {} as NodeCommands,
      listener,
    ).advance();
    return signatures;
  };
  t.deepEqual([signaturesWith({}), signaturesWith({ isQuestioned: true })], [1, 0]);
});
