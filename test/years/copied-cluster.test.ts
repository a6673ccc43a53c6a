/**
 * Tests that an operator cannot lift a doubt by continuing with a copy of the cluster, and tests how a stolen key is reported after the TAA
 * has closed. `npm run test:years` runs this; it needs libfaketime.
 */

import { mkdirSync, statSync, writeFileSync } from 'node:fs';
import ava, { type ExecutionContext } from 'ava';
import { readGenesisFile } from '#operations/operator/trust.js';
import { encodePem } from '#platform/pki/pem.js';
import { DAY_S, HOUR_MS, NS_PER_S } from '#base/time/types.js';
import { until } from '../support/cluster/until.js';
import { answerWithMlDsa, mlDsaSample } from '../support/evidence/ml-dsa.js';
import { serveTokens } from '../support/years/http-fronts.js';
import { Operator } from '../support/years/operator.js';
import { libfaketime, NODES, ProductionCluster } from '../support/years/production-cluster.js';

const test = libfaketime === undefined ? ava.serial.skip : ava.serial;

const BIRTH = Date.UTC(2031, 2, 22, 3) / 1000;
/** A node whose anchor did not reach the log asks again after ten minutes. */
const CATCH_UP_MS = 1_800_000;
const DEMAND = '--tsa-roots roots.pem';
const CONTRADICTED = /In doubt .*contradict each other about doubt/;

const labelOf = (seconds: number): string => new Date(1000 * seconds).toISOString();

class Story {
  readonly #t: ExecutionContext;
  readonly #cluster: ProductionCluster;
  readonly #operator: Operator;

  constructor(t: ExecutionContext, cluster: ProductionCluster) {
    this.#t = t;
    this.#cluster = cluster;
    this.#operator = new Operator(cluster);
  }

  async stampWithConsent(): Promise<void> {
    await this.#operator.type('taactl coverage enable tsa-1 --reason consent');
    await this.#operator.type('taactl client publish-lists tsa-1 --reason consent');
    await this.#await('taactl audit tail --type anchor -o wide', /token=/);
    await this.#stamp('genuine');
  }

  async anchorAndDoubtInOriginal(): Promise<void> {
    const cluster = this.#cluster;
    await this.#expect(`taactl check genuine ${DEMAND}`, 0, /Provisional .*awaits an outside time-stamp/);
    await cluster.stop();
    await cluster.succeed('mkdir copy; cp -a nodes agent copy');
    await cluster.skipDays(1);
    await this.#await(`taactl check genuine ${DEMAND}`, /on record by/);
    await cluster.skipDays(3);
    const dated = /Yes[ ,].*on record by 2031-03-23 .* says "ML-DSA-65 TSA"/;
    // The list of an hour is due only after the TSA's first audit since the skip.
    await this.#await(
      'taactl coverage publish --out public; ls public',
      /^tsa-1 +[1-9][^]*2031-03-22T03\.tokens/m,
    );
    await this.#expect(`taactl check genuine ${DEMAND} --evidence public/tsa-1.evidence`, 0, dated);
    await this.#expect(`taactl check genuine ${DEMAND}`, 0, dated);
    await cluster.succeed('cp -r genuine held; taactl check held --save-proof');
    await this.#expect(`taactl check held --genesis genesis ${DEMAND}`, 0, dated, 'holder');
    await this.#operator.type(
      `taactl doubt add --device tsa-1 --since ${labelOf(BIRTH)} --until ${labelOf(BIRTH + DAY_S)} --reason found`,
    );
    await this.#await('taactl check held --save-proof', /In doubt/);
    await cluster.succeed('taactl cert get tsa-1 --doubts-only --out kept');
    await this.#expect(
      'taactl audit verify --checkpoint held/*.proof $(find agent -name "*.receipt") kept.doubts public/*.evidence public/*.tokens',
      0,
      /intact/,
    );
  }

  async backdateInCopy(): Promise<void> {
    const cluster = this.#cluster;
    const logSize = async (): Promise<number> =>
      Number((await cluster.json<{ size: string }>('taactl audit verify')).size);
    const sizeOfOriginal = await logSize();
    await cluster.stop();
    await cluster.succeed('rm -r nodes agent; mv copy/* .');
    await cluster.skipDays(-4);
    await this.#stamp('backdated');
    await until('a longer log', async () => (await logSize()) > sizeOfOriginal, CATCH_UP_MS);
    await cluster.skipDays(5);
    await this.#await('taactl check backdated', /1 Yes/);
    await this.#await(
      `taactl check backdated ${DEMAND}`,
      /Not shown .*on record by 2031-03-27 .*more than two days/,
    );
    await this.#expect('taactl check held --save-proof', 6, CONTRADICTED);
    await this.#expect('taactl check held --genesis genesis', 6, CONTRADICTED, 'holder');
    for (const file of ['held/*.proof', 'kept.doubts', 'public/tsa-1.evidence'])
      await this.#expect(`taactl audit verify --checkpoint ${file}`, 4, /earlierMismatch/);
    await cluster.stop();
    await this.#expect(
      `taactl check backdated --data-dir nodes/tokyo/data ${DEMAND}`,
      6,
      /Not shown .*more than two days/,
    );
    await this.#expect(
      'taactl check genuine --data-dir nodes/tokyo/data --evidence kept.doubts',
      6,
      CONTRADICTED,
    );
  }

  async reportKeyAfterClosing(): Promise<void> {
    const cluster = this.#cluster;
    await this.#operator.type(
      `taactl service terminate --all --from ${labelOf(cluster.now + DAY_S + 3_600)} --reason ended`,
    );
    await cluster.skipDays(32);
    await this.#await('taactl service close --reason ended --dry-run', /dry run:/);
    await this.#operator.type('taactl service close --reason ended');
    const auditors = await this.#auditorsAround('genuine/a.tsr');
    const idle = NODES.find((node) => !auditors.includes(node));
    const { members } = readGenesisFile(cluster.path('genesis')).genesis;
    const certificate = members.find(({ id }) => id === idle)?.issuingCertificate ?? new Uint8Array(0);
    writeFileSync(cluster.path('issuing.crt'), encodePem('CERTIFICATE', certificate));
    const report = 'taactl key compromise issuing.crt --reason stolen';
    await this.#expect(
      `echo no | script -qec '${report}' /dev/null`,
      6,
      /irreversible[^]*--since[^]*NOT_CONFIRMED/,
    );
    await this.#expect(
      `taactl doubt add --faulty-node ${idle} --since ${labelOf(BIRTH)} --until ${labelOf(BIRTH + DAY_S)} --reason x --dry-run`,
      0,
      /irreversible/,
    );
    await this.#expect(report, 0, /in force, leaf[^]*irreversible/);
    await this.#expect('taactl service export-final --out final --max-gap-proofs 0', 0, /have reached 0 MiB/);
    await this.#expect(
      'taactl service export-final --out final',
      0,
      /^gap proofs +final\/s-0001\.private, /m,
    );
    this.#t.is(statSync(cluster.path('final/s-0001.private')).mode & 0o777, 0o700);
    this.#t.notRegex(await cluster.succeed('ls -R final/s-0001'), /proof/);
    await cluster.stop();
    const check = 'taactl check genuine --genesis genesis --evidence final/s-0001/tsa-1.evidence';
    await this.#expect(check, 6, /In doubt .*NAME\.gaps\.proof/, 'holder');
    await this.#expect(
      'taactl check genuine final/s-0001.private --genesis genesis --save-proof',
      0,
      /1 Yes/,
      'tsa',
    );
    await this.#expect(check, 0, /1 Yes/, 'holder');
  }

  /** The nodes that made the audits before and after a token. */
  async #auditorsAround(token: string): Promise<readonly string[]> {
    const cluster = this.#cluster;
    const { moment } = await cluster.json<{ moment: { before: number; after: number } }>(
      `taactl cert get --token ${token} --out case`,
    );
    const nodes = [];
    for (const sequence of [moment.before, moment.after]) {
      await cluster.succeed(`taactl cert get tsa-1 ${sequence} --out audit-${sequence}`);
      const { statement } = await cluster.json<{ statement: { auditor: { node: string } } }>(
        `taactl cert verify audit-${sequence}.receipt`,
      );
      nodes.push(statement.auditor.node);
    }
    return nodes;
  }

  /** Stamps a document in a new folder, well within the leases, and waits for the audit after the record. */
  async #stamp(folder: string): Promise<void> {
    const cluster = this.#cluster;
    mkdirSync(cluster.path(folder));
    writeFileSync(cluster.path(`${folder}/a.txt`), `${folder}/a.tsr`);
    for (const file of ['warm-up.tsr', `${folder}/a.tsr`]) {
      await cluster.stamp(file);
      await this.#await(
        `rm -f moment.*; taactl cert get --token ${file} --out moment`,
        /^record +Yes[^]*^(audit after|later audit)/m,
      );
    }
  }

  async #expect(line: string, exitCode: number, text: RegExp, person?: string): Promise<void> {
    const { code, out, err } = await this.#cluster.run(line, person);
    this.#t.regex(out + err, text, line);
    this.#t.is(code, exitCode, `${line}\n${out}${err}`);
  }

  #await(line: string, text: RegExp): Promise<void> {
    return until(
      `${String(text)} from ${line}`,
      async () => text.test((await this.#cluster.run(line)).out),
      CATCH_UP_MS,
    );
  }
}

async function begin(t: ExecutionContext): Promise<Story> {
  t.timeout(2 * HOUR_MS);
  const clock = { now: () => BIRTH };
  const outside = await serveTokens(t, (query) =>
    answerWithMlDsa('65', query, BigInt(clock.now()) * NS_PER_S),
  );
  const cluster = await ProductionCluster.start(t, BIRTH, {
    records: true,
    policy: `, terminationNotice: 1d, anchors: ["${outside}"]`,
  });
  clock.now = () => cluster.now;
  writeFileSync(cluster.path('roots.pem'), encodePem('CERTIFICATE', mlDsaSample('root.crt')));
  const story = new Story(t, cluster);
  await story.stampWithConsent();
  return story;
}

test('a copy of a cluster lifts no doubt, and gets no old outside date', async (t) => {
  const story = await begin(t);
  await story.anchorAndDoubtInOriginal();
  await story.backdateInCopy();
});

test('a key report to a closed cluster shows its consequence first, and gap proofs keep the Yes of the other nodes', async (t) => {
  await (await begin(t)).reportKeyAfterClosing();
});
