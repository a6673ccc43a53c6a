/** Tests that a sender who passes on only selected genuine records can neither cause a No for a good token nor change a Yes, in any verifier. */

import { existsSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { mock } from 'node:test';
import test, { type ExecutionContext } from 'ava';
import { hexOf } from '#base/bytes.js';
import { nodeVerifier } from '#base/crypto.js';
import { DAY, MINUTE, NS_PER_MS, taiNs } from '#base/time/types.js';
import { parseCertificate } from '#base/x509.js';
import { evidenceRoutes } from '#console/routes/evidence.js';
import { tokenEvidence, type Evidence } from '#console/view/tsas/evidence-api.js';
import { decodeBracket, encodeBracket } from '#evidence/moment/bracket.js';
import { readRestriction } from '#evidence/moment/restriction.js';
import { readTimeStampToken, type TimeStampToken } from '#evidence/time-stamp-token.js';
import { createUnit } from '#lab/rfc3161/unit.js';
import type { ClusterAccess } from '#operations/cluster-client/connection.js';
import { encodeProofFile, Verifier, verifyGenesis } from '#verifier/index.js';
import { answerRequest } from '#verifier/pages/outcome.js';
import { directoryFor } from '../../support/directory-for.js';
import { AuditedDevice } from '../../support/evidence/audited-device.js';
import { optIn, publishedEvidence } from '../../support/evidence/coverage.js';
import { LongLog } from '../../support/evidence/long-log.js';
import { release, stop } from '../../support/evidence/stories/token-stories.js';
import { taactl } from '../../support/taactl/run.js';
import { askAudits } from '../../support/evidence/asking.js';
import { unnamed } from '../../support/verifier/pages/named-taas.js';

type Files = readonly Uint8Array[];

const otherUnit = (): Uint8Array => createUnit('Other TSA').certificate;

/** The TSA that stamps, and a second device of the same subscriber. */
class Dispute {
  readonly tsa = new LongLog();
  readonly other = new AuditedDevice(undefined, undefined, this.tsa.keyed, 'other', 's-1');
  readonly #t: ExecutionContext;
  readonly #folder: string;
  #node: Awaited<ReturnType<LongLog['listen']>> | null = null;

  constructor(t: ExecutionContext) {
    this.#t = t;
    this.#folder = directoryFor(t);
    const today = mock.method(Date, 'now', () => Number(this.tsa.cluster.now / NS_PER_MS));
    t.teardown(() => today.mock.restore());
  }

  at(name: string): string {
    return join(this.#folder, name);
  }

  stamp(name = 'good'): void {
    this.tsa.wait(MINUTE / 4n);
    this.tsa.stamp(this.#folder, name);
    this.tsa.wait(MINUTE / 4n);
  }

  settle(): void {
    this.tsa.audits(2);
    this.tsa.wait(3n * DAY);
    this.tsa.audits(2);
  }

  /** Serves the log as it is now. */
  async serve(): Promise<void> {
    this.#node = await this.tsa.listen(this.#t, directoryFor(this.#t));
  }

  get node() {
    if (this.#node === null) throw new Error('the log is not served');
    return this.#node;
  }

  /** What `cert get` writes about one device. */
  async fetch({ device }: AuditedDevice, name = 'good'): Promise<Files> {
    const out = join(directoryFor(this.#t), 'case');
    await taactl([
      'cert',
      'get',
      device,
      '--token',
      this.at(`${name}.tsr`),
      '--out',
      out,
      ...this.node.auditor,
    ]);
    const kinds = ['bracket', 'doubts', 'supplement'].filter((kind) => existsSync(`${out}.${kind}`));
    return kinds.map((kind) => readFileSync(`${out}.${kind}`));
  }

  /** Puts the files beside the document, as its proof file. */
  send(files: Files): Uint8Array {
    const token = readTimeStampToken(readFileSync(this.at('good.tsr'))) as TimeStampToken;
    const proof = encodeProofFile([{ token, files }]);
    writeFileSync(this.at('good.txt.proof'), proof);
    return proof;
  }

  async check(flags: readonly string[]) {
    const checked = await taactl(['check', this.at('good.txt'), '-o', 'json', ...flags]);
    const { rows } = checked.json() as { rows: { answer: string; reason: string; askAgainAt: unknown }[] };
    return { ...rows[0], code: checked.code };
  }

  /** The answer from these files alone, which must be the same in each program. */
  async offline(files: Files): Promise<string> {
    const { genesisFile: genesis, trust } = this.tsa;
    const proof = this.send(files);
    const token = readFileSync(this.at('good.tsr'));
    const now = new Date(Date.now());
    const { answer = '' } = await this.check(this.node.genesis);
    // Asked about a token alone, the audits of another TSA explain why they show nothing.
    const ofAudits = answer === 'noEvidence' ? 'notShown' : answer;
    const verify = [
      'cert',
      'verify',
      this.at('good.txt.proof'),
      '--token',
      this.at('good.tsr'),
      '-o',
      'json',
    ];
    this.#t.is((await taactl([...verify, ...this.node.genesis])).json()['answer'], ofAudits, 'cert verify');
    const verifier = new Verifier({ genesis, fingerprint: hexOf(verifyGenesis(genesis, nodeVerifier).hash) });
    const sent = { name: 'good.txt', bytes: Buffer.from('good'), token, proof };
    this.#t.is<string, string>((await verifier.checkDocument(sent, now)).answer, answer, 'the entry');
    this.#t.like(
      askAudits(files, { token }, trust, nodeVerifier, [], now),
      { answer: ofAudits },
      'the console',
    );
    const onPage = answerRequest({
      builtIn: { genesis },
      files: [proof, token].map(unnamed),
      at: '',
      published: '',
    });
    this.#t.like(onPage, { judged: { answer: ofAudits } }, 'the page');
    return answer;
  }

  /** The answers beside the TAA's published evidence, and beside the cluster. */
  async besideTaa(files: Files): Promise<readonly unknown[]> {
    this.send(files);
    writeFileSync(this.at('tsa.bin'), await publishedEvidence(this.tsa));
    const published = await this.check(['--evidence', this.at('tsa.bin'), ...this.node.genesis]);
    return [published.answer, (await this.check(this.node.auditor)).answer];
  }

  doubt({ device }: AuditedDevice, since: bigint): void {
    const period = { since: taiNs(since), until: taiNs(this.tsa.cluster.now) };
    this.tsa.order({ command: 'addDoubt', device, ...period, reason: 'wrong clock' });
  }

  reportTheft(...holders: readonly AuditedDevice[]): void {
    const { spki } = parseCertificate(this.tsa.unit.certificate);
    const uses = { units: holders.map(({ device }) => device).sort(), node: null, retired: null };
    this.tsa.order({ command: 'compromiseKey', spki, since: null, uses, reason: 'stolen' });
  }
}

/** The TSA publishes its evidence, and has passed two audits. */
function begin(t: ExecutionContext): Dispute {
  const dispute = new Dispute(t);
  dispute.tsa.registerUnit();
  optIn(dispute.tsa);
  dispute.tsa.audits(2);
  return dispute;
}

/** A good token follows a stop and its release. @returns a bracket with only the stop, and the doubts */
async function stopWithoutRelease(dispute: Dispute): Promise<Files> {
  const { tsa } = dispute;
  stop(tsa);
  dispute.stamp('during');
  release(tsa);
  tsa.wait(DAY);
  tsa.audits(2);
  dispute.stamp();
  dispute.settle();
  await dispute.serve();
  const [file, ...rest] = await dispute.fetch(tsa, 'during');
  const bracket = decodeBracket(file as Uint8Array);
  const records = bracket.records.filter(
    ({ leaf, index }) => readRestriction(leaf, index)?.kind === 'stopped',
  );
  return [
    encodeBracket({ ...bracket, receipts: bracket.receipts.slice(0, 1), records }),
    ...rest.slice(0, 1),
  ];
}

test.serial('a stop without its release gives Not shown, and names the stop but no date', async (t) => {
  const dispute = begin(t);
  const sent = await stopWithoutRelease(dispute);

  t.is(await dispute.offline(sent), 'notShown');
  const alone = await dispute.check(dispute.node.genesis);
  t.like(alone, { askAgainAt: null, code: 6 });
  t.regex(alone.reason ?? '', /stop order stood/);
  t.deepEqual(await dispute.besideTaa(sent), ['yes', 'yes']);
});

test.serial(
  "beside a damaged proof, a stop without its release does not pass for the log's own",
  async (t) => {
    const dispute = begin(t);
    const sent = await stopWithoutRelease(dispute);
    // The damage keeps the brackets from being read together, so each is judged alone.
    const bracket = decodeBracket(sent[0] as Uint8Array);
    const records = bracket.records.map((record) => ({ ...record, index: record.index + 1 }));
    writeFileSync(dispute.at('damaged.proof'), dispute.send([encodeBracket({ ...bracket, records })]));
    dispute.send(sent);

    const checked = await dispute.check([dispute.at('damaged.proof'), ...dispute.node.auditor]);
    t.is(checked.answer, 'yes');
  },
);

/** What happens to the other device before the token. */
const otherDevices: Readonly<Record<string, (other: AuditedDevice) => void>> = {
  'has no unit, and is switched off': (other) => other.audit(),
  'has another unit, and is switched off': (other) => {
    other.units([otherUnit()]);
    other.audit();
  },
  'has another unit, and has failed its audit': (other) => {
    other.units([otherUnit()]);
    other.audit();
    other.audit(700n * NS_PER_MS);
  },
};

for (const [story, happen] of Object.entries(otherDevices))
  test.serial(
    `the evidence and the doubts of a device that ${story} say nothing about a token`,
    async (t) => {
      const dispute = begin(t);
      const { tsa, other } = dispute;
      const since = tsa.cluster.now;
      happen(other);
      tsa.audits(10);
      dispute.stamp();
      dispute.settle();
      other.audit();
      dispute.doubt(other, since);
      await dispute.serve();
      const sent = await dispute.fetch(other);

      t.is(await dispute.offline(sent), 'noEvidence');
      t.deepEqual(await dispute.besideTaa(sent), ['yes', 'yes']);
      t.is(await dispute.offline([...sent, ...(await dispute.fetch(tsa))]), 'yes');
    },
  );

test.serial("the former holder's stop gives no No if the removal of its unit is left out", async (t) => {
  const dispute = new Dispute(t);
  const { tsa, other } = dispute;
  other.units([tsa.unit.certificate]);
  other.audit();
  stop(other);
  tsa.wait(MINUTE);
  dispute.stamp('during');
  tsa.wait(MINUTE);
  other.units([otherUnit()]);
  tsa.registerUnit();
  optIn(tsa);
  tsa.audits(2);
  dispute.stamp();
  dispute.settle();
  release(other);
  other.audit();
  await dispute.serve();
  const bracketAndDoubts = (await dispute.fetch(other, 'during')).slice(0, 2);

  t.is(await dispute.offline(bracketAndDoubts), 'notShown');
  t.deepEqual(await dispute.besideTaa(bracketAndDoubts), ['yes', 'yes']);
});

test.serial(
  'a stop that still stands gives No from the cluster, also beside the files of a sender',
  async (t) => {
    const dispute = begin(t);
    const { tsa, other } = dispute;
    other.audit();
    await dispute.serve();
    dispute.stamp('early');
    const early = await dispute.fetch(tsa, 'early');
    stop(tsa);
    // The stopped TSA gets its last daily record long before the token.
    for (let day = 0; day < 5; day++) {
      tsa.wait(DAY);
      other.audit();
    }
    dispute.stamp();
    other.audit();
    await dispute.serve();
    const { auditor, subscriber } = dispute.node;

    t.like(await dispute.check(auditor), { answer: 'no' });
    for (const sent of [early, await dispute.fetch(other)]) {
      dispute.send(sent);
      for (const flags of [auditor, subscriber]) t.like(await dispute.check(flags), { answer: 'no' });
    }
    t.is(await dispute.offline(await dispute.fetch(tsa)), 'notShown');
    t.like(await dispute.check(dispute.node.genesis), { askAgainAt: null, code: 6 });
  },
);

test.serial(
  "a sender's doubt about the token's own device counts beside older evidence of the TAA",
  async (t) => {
    const dispute = begin(t);
    const { tsa } = dispute;
    const since = tsa.cluster.now;
    dispute.stamp();
    dispute.settle();
    await dispute.serve();
    const old = await dispute.fetch(tsa);
    dispute.doubt(tsa, since);
    await dispute.serve();
    const [, doubts] = await dispute.fetch(tsa);

    t.is(await dispute.offline(old), 'yes');
    t.is(await dispute.offline([...old, doubts as Uint8Array]), 'inDoubt');
  },
);

test.serial("the theft of the token's key counts, whichever device's doubts file reports it", async (t) => {
  const dispute = new Dispute(t);
  const { tsa, other } = dispute;
  other.units([tsa.unit.certificate]);
  other.audit();
  other.units([otherUnit()]);
  tsa.registerUnit();
  optIn(tsa);
  tsa.audits(2);
  dispute.stamp();
  dispute.settle();
  await dispute.serve();
  const old = await dispute.fetch(tsa);
  writeFileSync(dispute.at('old.bin'), await publishedEvidence(tsa));
  tsa.wait(MINUTE);
  dispute.reportTheft(tsa, other);
  await dispute.serve();
  const ofFormerHolder = await dispute.fetch(other);

  t.is(await dispute.offline(ofFormerHolder), 'inDoubt');
  t.is(await dispute.offline([...old, ...ofFormerHolder]), 'inDoubt');
  dispute.send(ofFormerHolder.slice(1, 2));
  const published = ['--evidence', dispute.at('old.bin'), ...dispute.node.genesis];
  t.like(await dispute.check([...published, '--save-proof']), { answer: 'inDoubt' });
  t.like(await dispute.check(dispute.node.genesis), { answer: 'inDoubt' });
});

test.serial(
  "another TSA's bracket for a second stamp does not fail a document with a good stamp",
  async (t) => {
    const dispute = begin(t);
    const { tsa } = dispute;
    dispute.stamp();
    const second = new LongLog().stamp(directoryFor(t), 'good', tsa.cluster.now);
    writeFileSync(dispute.at('good.txt.tsr'), second);
    dispute.settle();
    await dispute.serve();
    const files = await dispute.fetch(tsa);
    const tokens = [readFileSync(dispute.at('good.tsr')), second].map(
      (one) => readTimeStampToken(one) as TimeStampToken,
    );
    writeFileSync(dispute.at('good.txt.proof'), encodeProofFile(tokens.map((token) => ({ token, files }))));

    const checked = await taactl(['check', dispute.at('good.txt'), '-o', 'json', ...dispute.node.genesis]);
    const { rows } = checked.json() as { rows: { answer: string }[] };
    t.deepEqual(rows.map(({ answer }) => answer).sort(), ['noEvidence', 'yes']);
    t.is(checked.code, 0);
  },
);

test.serial("the console answers for the TSA that had the key, on another TSA's page too", async (t) => {
  const dispute = begin(t);
  const { tsa, other } = dispute;
  other.units([otherUnit()]);
  other.audit(700n * NS_PER_MS);
  dispute.stamp();
  dispute.settle();
  const { node, connection } = await tsa.serve(t);
  const doubts = { [tsa.device]: await tsa.doubtsFile(), [other.device]: await tsa.doubtsFile(other.device) };
  node.backend.doubts.file = (device) => Promise.resolve(doubts[device] as Uint8Array);
  node.backend.admin.genesis = () => tsa.genesisFile;
  const route = evidenceRoutes(null, null).find(({ name }) => name === tokenEvidence.name);
  const ask = async (token: Uint8Array) => {
    const asked = { device: other.device, token: Buffer.from(token).toString('base64') };
    const access = { connection } as ClusterAccess;
    return (await route?.handle(asked, access, () => Promise.reject(new Error()))) as Evidence;
  };

  const shown = await ask(readFileSync(dispute.at('good.tsr')));
  t.like(shown, { answer: 'yes', name: 'other', before: { device: tsa.device } });
  t.regex(shown.title.en, /not a token of .other./);
  const ofNobody = new LongLog().stamp(directoryFor(t), 'foreign', tsa.cluster.now - DAY);
  t.like(await ask(ofNobody), { answer: 'notShown' });

  // A proof file is refused while no node is current, so the page must not offer one.
  t.like(shown, { hasProofFile: true });
  node.freshness = () => Promise.resolve({ logSize: 1, ageSeconds: 60, isWorthRetrying: false });
  t.like(await ask(readFileSync(dispute.at('good.tsr'))), { hasProofFile: false });
});
