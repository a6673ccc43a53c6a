/** Fills the outbox of a cluster with notices to a subscriber whom nothing reaches: it has no device, and the mail server is away. */

import { setTimeout as sleep } from 'node:timers/promises';
import { encodeDetails } from '#state-machine/subscribers/details.js';
import type { LabCluster } from '#lab/lab-cluster.js';
import { freePorts } from '#lab/ports.js';
import { detailsOf, signAndSubmit } from '#operations/operator/submit-order.js';
import { taiFromDate } from '#base/time/leap-table.js';

const subscriber = 'unreachable';
/** Nodes limit how many orders one person gives in a row, and how quickly. */
const PER_PERSON = 1_000;
const SHORTEST_MS = 12;

/** Section `notices` of a configuration. */
export async function absentMailServer(): Promise<object> {
  const [port = 0] = await freePorts(1);
  return { smtp: { server: `127.0.0.1:${port}`, tls: 'none', sender: 'notices@taa.example' } };
}

export async function leaveUndelivered(cluster: LabCluster, count: number): Promise<void> {
  const contacts = [{ way: 'email', address: 'ops@unreachable.example' }] as const;
  const details = detailsOf(encodeDetails({ name: 'Unreachable', language: 'en', contacts }));
  const order = {
    command: 'setSubscriber',
    subscriber,
    replaces: null,
    details: details.hash,
    again: null,
  } as const;
  await signAndSubmit(cluster.operator, cluster.files.administrator, order, details);
  const people = Math.ceil(count / PER_PERSON);
  await Promise.all(
    Array.from({ length: people }, (_, n) =>
      send(cluster, `sender-${n + 1}`, Math.min(PER_PERSON, count - n * PER_PERSON)),
    ),
  );
}

async function send(cluster: LabCluster, name: string, count: number): Promise<void> {
  const { administrator, enrol } = cluster.files;
  const person = enrol('operator', name);
  const { spki } = person.signer;
  await signAndSubmit(cluster.operator, administrator, {
    command: 'registerPerson',
    name,
    role: 'operator',
    spki,
  });
  const connection = cluster.connect(person);
  const from = taiFromDate(Date.now());
  const order = { command: 'sendNotice', about: 'disclosure', subscriber, from } as const;
  try {
    for (let sent = 1; sent <= count; sent++) {
      await Promise.all([
        signAndSubmit(connection, person, { ...order, site: null, until: null, details: null }),
        sleep(SHORTEST_MS),
      ]);
      if (name === 'sender-1' && sent % 100 === 0)
        console.error(`${Math.round((100 * sent) / count)} % of the notices wait`);
    }
  } finally {
    connection.close();
  }
}
