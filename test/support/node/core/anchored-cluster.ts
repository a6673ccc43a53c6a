/** Simulates three nodes, which run the production code, and two outside time-stamping services, on virtual time. */

import type { CborMap } from '#base/cbor.js';
import { answerTimeStampRequest } from '#lab/rfc3161/responder.js';
import { createUnit } from '#lab/rfc3161/unit.js';
import type { TsaTransport } from '#node/core/token-audits/transport.js';
import { S, SmallCluster, type SmallNode } from './small-cluster.js';

export const unit = createUnit('Outside', { notBefore: 1_600_000_000, notAfter: 2_100_000_000 });
const expired = createUnit('Outside', { notBefore: 1_500_000_000, notAfter: 1_600_000_000 });
export const GOOD = 'https://good.example/';
export const OTHER = 'https://other.example/';

export class AnchoredCluster {
  readonly cluster = new SmallCluster(1);
  /** What OTHER does. GOOD always answers. */
  other: 'answers' | 'refuses' | 'deniesAccess' | 'hasExpired' | 'hangs' = 'answers';
  /** `anchorHours` of OTHER. */
  pace: number | undefined;
  /** Who asked which service. */
  readonly asked: (readonly [node: string, url: string])[] = [];
  /** The connections that a node has got, and has not closed. */
  openConnections = 0;
  onRequest: (node: SmallNode) => void = () => undefined;

  constructor() {
    const { cluster } = this;
    for (const node of cluster.nodes) {
      cluster.kill(node);
      node.tsa = () => this.#transportOf(node);
      cluster.boot(node);
    }
    cluster.begin();
  }

  name(anchors: readonly string[]): void {
    const basedOn = this.cluster.leader?.core?.stateMachine.policy().version ?? 0;
    this.cluster.order({ command: 'setClusterPolicy', basedOn, change: { audit: {}, anchors } }, basedOn);
    this.cluster.run(4n * S);
  }

  /**
   * Goes on to the seconds around `after` the last recorded attempt at this service. Ticking through hours would take minutes, so the
   * processes sleep until then. They keep their memory.
   */
  skip(url: string, after: bigint): void {
    const { scheduler, nodes, leader, reference } = this.cluster;
    const last = leader?.core?.stateMachine.anchorServices().find((service) => service.url === url);
    const time = (last?.attempted ?? 0n) + after - 3n * S - reference.now();
    for (const { life } of nodes) life.pausedUntil = scheduler.now + Number(time);
    scheduler.after(Number(time), () => undefined);
    this.cluster.run(time);
    this.cluster.run(6n * S);
  }

  records(type: string, service: string): readonly CborMap[] {
    return this.cluster.records(type).filter((record) => record.get('service') === service);
  }

  get alarms(): readonly string[] {
    return this.cluster.notices.filter((notice) => notice.includes(' ANCHOR_OVERDUE '));
  }

  #transportOf(node: SmallNode): TsaTransport {
    const { scheduler, reference } = this.cluster;
    const later = (task: () => void): void => void scheduler.inLife(node.life, 20e6, task);
    return {
      profileFor: (url) => (url === OTHER ? { anchorHours: this.pace } : undefined),
      connect: (url, _timeout, done) => {
        this.asked.push([node.id, url]);
        this.onRequest(node);
        const behaviour = url === OTHER ? this.other : 'answers';
        if (behaviour === 'refuses') later(() => done({ failure: 'TSA_UNREACHABLE', detail: 'refused' }));
        if (behaviour === 'deniesAccess') later(() => done({ failure: 'TSA_ACCESS_DENIED', detail: '401' }));
        if (behaviour !== 'answers' && behaviour !== 'hasExpired') return;
        const respond = (request: Uint8Array) =>
          answerTimeStampRequest(
            request,
            behaviour === 'answers' ? unit : expired,
            reference.now() - 37n * S,
          );
        later(() => {
          this.openConnections += 1;
          done({
            exchange: (request, answered) => later(() => answered(respond(request))),
            close: () => void (this.openConnections -= 1),
          });
        });
      },
    };
  }
}
