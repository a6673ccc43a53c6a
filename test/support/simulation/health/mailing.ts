/**
 * Three simulated sites whose nodes mail their alarms to an SMTP server on loopback. Nodes, TSAs and monitors run
 * through every event. The hours in between pass only for the mailers, so whatever still stands then is mailed.
 */

import { join } from 'node:path';
import { rootSection } from '#platform/program/config-section.js';
import { readNotices, type SmtpConfig } from '#node/runtime/config/notices.js';
import { AlarmMailer } from '#node/runtime/delivery/alarm-mailer.js';
import { directoryFor } from '../../directory-for.js';
import { withSecrets } from '../../node/runtime/delivery/secrets.js';
import { SmtpServer } from '../../node/runtime/delivery/smtp-server.js';
import { readMail, type Mail } from '../../node/runtime/read-mail.js';
import type { HasTeardown } from '../../teardown.js';
import type { MonitoredCluster } from './cluster.js';
import { served } from './served.js';
import type { Site } from './site.js';

const CHECK_S = 5;

export function smtpAt(port: number) {
  const text = `smtp: { server: "127.0.0.1:${port}", tls: none, sender: notices@taa.example }`;
  return withSecrets(readNotices(rootSection('/etc/taad.yaml', text)).smtp as SmtpConfig);
}

export class MailingCluster {
  readonly cluster: MonitoredCluster = served({ mayGrow: true }).cluster;
  readonly #server: SmtpServer;
  readonly #directory: string;
  readonly #mailers = new Map<Site, AlarmMailer>();
  #skippedS = 0;

  static async start(t: HasTeardown): Promise<MailingCluster> {
    const server = await SmtpServer.start();
    t.teardown(() => server.close());
    const mailing = new MailingCluster(server, directoryFor(t));
    t.teardown(() => mailing.#close());
    return mailing;
  }

  private constructor(server: SmtpServer, directory: string) {
    this.#server = server;
    this.#directory = directory;
    for (const site of this.cluster.sites) this.#startMailer(site);
  }

  get leader(): Site {
    return this.cluster.leader as Site;
  }

  get followers(): readonly [Site, Site] {
    return this.cluster.sites.filter((site) => site !== this.leader) as [Site, Site];
  }

  /** Since the start of the simulation. Unit: s. */
  get now(): number {
    return this.cluster.now + this.#skippedS;
  }

  /** The mails since the last call. */
  takeMails(): readonly Mail[] {
    return this.#server.received.splice(0).map(({ raw }) => readMail(raw));
  }

  async run(seconds: number): Promise<void> {
    for (let passed = 0; passed < seconds; passed += CHECK_S) {
      this.cluster.run(CHECK_S);
      await this.#check();
    }
  }

  /** Lets time pass while nothing changes. */
  async wait(minutes: number): Promise<void> {
    for (let passed = 0; passed < minutes; passed++) {
      this.#skippedS += 60;
      await this.#check();
    }
  }

  async stop(...sites: readonly Site[]): Promise<void> {
    for (const site of sites) {
      site.stop();
      await this.#mailers.get(site)?.close();
      this.#mailers.delete(site);
    }
    await this.run(CHECK_S);
  }

  start(...sites: readonly Site[]): void {
    this.cluster.start(...sites);
    for (const site of sites) this.#startMailer(site);
  }

  async #check(): Promise<void> {
    for (const mailer of this.#mailers.values()) await mailer.check();
  }

  #startMailer(site: Site): void {
    const mailer = new AlarmMailer({
      cluster: 'taa.example',
      node: site.node.id,
      smtp: smtpAt(this.#server.port),
      staff: ['on-call@taa.example'],
      file: join(this.#directory, site.node.id),
      observe: () => site.report(),
      faults: { attempt: (_job, work) => work() },
      logger: site.board,
      now: () => 1000 * this.now,
    });
    this.#mailers.set(site, mailer);
  }

  async #close(): Promise<void> {
    for (const mailer of this.#mailers.values()) await mailer.close();
  }
}
