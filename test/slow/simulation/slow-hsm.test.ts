/** Tests that TSAs keep their leases when each node signs with a slow HSM. The production code of the nodes and of the SDK runs in virtual time. */

import test from 'ava';
import type { CborValue } from '#base/cbor.js';
import { DisciplinedClock } from '#sdk/core/disciplined-clock.js';
import type { ClientEffect, ClientEvent, ClientPorts } from '#sdk/core/events.js';
import { ClientSession } from '#sdk/core/session.js';
import { SUPPORTED_VERSION } from '#state-machine/state.js';
import { durNs, monoNs, taiNs } from '#base/time/types.js';
import { MS, S, SmallCluster, type SmallNode } from '../../support/node/core/small-cluster.js';
import { simulatedSign } from '../../support/simulation/environment/signatures.js';
import { onHsm } from '../../support/simulation/environment/hsm.js';
import { CLUSTER, clientKey, makeGenesis, registrationOf } from '../../support/simulation/genesis.js';
import { Prng } from '../../support/simulation/prng.js';
import { WORLD_START_TAI } from '../../support/simulation/units.js';
import type { SessionPeer } from '#platform/wire/node-types.js';

const LEASE = 180n * S;
const CADENCE = 100n * MS;

/** A TSA that knows one node only, so that it cannot solve the problem by going elsewhere. */
class Tsa {
  certificates = 0;
  isOpen = false;
  /** Why its interlock closed after it had been open. */
  readonly closings: string[] = [];
  readonly #cluster: SmallCluster;
  readonly #node: SmallNode;
  readonly #name: string;
  readonly #session: ClientSession;
  readonly #links = new Map<number, SessionPeer | undefined>();

  constructor(cluster: SmallCluster, node: SmallNode, name: string, prng: Prng) {
    this.#cluster = cluster;
    this.#node = node;
    this.#name = name;
    const now = (): bigint => BigInt(Math.floor(cluster.scheduler.now));
    const ports: ClientPorts = {
      clocks: () => ({ before: monoNs(now()), uptime: now(), after: monoNs(now()) }),
      ownClock: () => ({ tai: taiNs(WORLD_START_TAI + now()), timescale: 'tai' }),
      random: (length) => prng.bytes(length),
      sign: (statement) => simulatedSign(clientKey(name), statement),
      // The simulator's worlds verify receipts; here only their arrival counts.
      verify: (receipt, { device, sequence }) => ({
        device,
        sequence,
        receipt,
        serial: sequence,
        node: node.id,
        confirmation: null,
        low: durNs(-MS),
        high: durNs(MS),
        lease: durNs(LEASE),
        measuredAt: taiNs(WORLD_START_TAI + now()),
        recordedAt: taiNs(WORLD_START_TAI + now()),
        evidenceUntil: taiNs(WORLD_START_TAI + now() + 86_400n * S),
      }),
    };
    const settings = {
      cluster: CLUSTER,
      software: 'story',
      nodes: [node.id],
      auditEvery: null,
      hasOwnClock: true,
      canBeSlewed: true,
    };
    this.#session = new ClientSession(
      { ...settings, cadence: durNs(CADENCE) },
      ports,
      new DisciplinedClock(),
      {
        kind: 'none',
      },
    );
    let ticks = 0;
    const tick = (): void => {
      if (this.#session.isDue(++ticks, ports.clocks())) {
        this.#handle({ kind: 'tick', ticks });
        ticks = 0;
      }
      cluster.scheduler.after(Number(CADENCE), tick);
    };
    tick();
  }

  #soon(task: () => void): void {
    this.#cluster.scheduler.after(Number(MS), task);
  }

  #handle(event: ClientEvent): void {
    for (const effect of this.#session.handle(event)) this.#carryOut(effect);
  }

  #carryOut(effect: ClientEffect): void {
    if (effect.kind === 'dial') this.#dial(effect.link);
    else if (effect.kind === 'send') this.#soon(() => this.#links.get(effect.link)?.receive(effect.message));
    else if (effect.kind === 'hangUp') this.#soon(() => this.#links.get(effect.link)?.closed());
    else if (effect.kind === 'storeCertificate') {
      this.certificates += 1;
      this.#soon(() => this.#handle({ kind: 'certificateStored', certificate: effect.certificate }));
    } else if (effect.kind === 'notify' && effect.notice.kind === 'interlock') {
      const { status } = effect.notice;
      if (!status.open && this.isOpen) this.closings.push(status.code);
      this.isOpen = status.open;
    }
  }

  #dial(link: number): void {
    const peer = this.#node.core?.openSession(
      {
        identity: `taa://${CLUSTER}/client/${this.#name}`,
        spki: clientKey(this.#name),
        address: 'simulated',
      },
      (message) => {
        this.#soon(() => this.#handle({ kind: 'received', link, message }));
        return true;
      },
      (refusal) => {
        const failure = refusal && { code: refusal.reason, message: refusal.detail, retryable: true };
        this.#soon(() => this.#handle({ kind: 'linkLost', link, failure }));
      },
    );
    this.#links.set(link, peer);
  }
}

for (const version of [5, SUPPORTED_VERSION])
  test(`30 TSAs on one node keep their leases with one signature at a time and 150 ms for each (version ${version})`, (t) => {
    const genesis = makeGenesis(3, 'reference', version);
    const audit = new Map<string, CborValue>([
      ['interval', Number(60n * S)],
      ['lease', Number(LEASE)],
    ]);
    const cluster = new SmallCluster(
      version,
      {},
      { ...genesis, policy: new Map([...genesis.policy, ['audit', audit]]) },
    );
    const { scheduler } = cluster;
    const prng = new Prng(version);
    let signatures = 0;
    for (const node of cluster.nodes) {
      cluster.kill(node);
      node.wrapSigner = (signer) => {
        const token = { latencyMs: 150, isSerial: true, faults: [] };
        const cosign: typeof signer.cosign = (message, done) => {
          signatures += 1;
          signer.cosign(message, done);
        };
        return onHsm({ ...signer, cosign }, token, { scheduler, life: node.life, prng }, () => undefined);
      };
      cluster.boot(node);
    }
    cluster.begin();
    const { leader } = cluster;
    if (leader?.core == null) throw new Error('no leader');
    const { core } = leader;
    const names = Array.from({ length: 30 }, (_, i) => `tsa-${i}`);
    for (const name of names) core.submitSigned(registrationOf(name).command, () => undefined);
    cluster.until(
      () => core.stateMachine.devices().length === 30 && core.impairments().length === 0,
      30n * S,
      'ready',
    );
    const { term } = core.raft.status();

    // All at once, as after a power failure, and beside a subscriber whose webhooks never end.
    const tsas = names.map((name) => new Tsa(cluster, leader, name, prng.fork()));
    let webhooks = 0;
    const webhook = (): void =>
      core.signer.signWebhook(Uint8Array.of(1), (error) => {
        if (error === null) webhooks += 1;
        scheduler.after(Number(MS), webhook);
      });
    for (let i = 0; i < 20; i += 1) webhook();
    cluster.until(
      () => tsas.every(({ certificates }) => certificates > 0),
      60n * S,
      'every TSA is certified',
    );
    t.log(`all certified after ${scheduler.now / 1e9} s`);
    cluster.run(LEASE + 20n * S);

    t.deepEqual(
      tsas.flatMap(({ closings }) => closings),
      [],
    );
    t.true(tsas.every(({ certificates, isOpen }) => isOpen && certificates >= 4));
    t.is(core.outcomeCounts.voided, 0);
    t.is(core.raft.status().term, term);
    t.deepEqual(
      cluster.notices.filter((notice) => notice.includes('SIGN')),
      [],
    );
    t.true(webhooks > 100);
    t.log({ signatures, webhooks, ...core.outcomeCounts });
  });
