/** Tests that the same files get the same answer about the clock from `taactl check`, `cert verify`, verify.html, the console and `taa/verify`. */

import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import test, { type ExecutionContext } from 'ava';
import { bytesOf } from '#base/bytes.js';
import { taiFromDate } from '#base/time/leap-table.js';
import { MINUTE, type TaiNs } from '#base/time/types.js';
import { tokenEvidence } from '#console/view/tsas/evidence-api.js';
import { receiptFromLog } from '#operations/auditor/evidence/receipt.js';
import type { Answer, NextStep } from '#verifier/index.js';
import { checkOnPage } from '#verifier/pages/checking.js';
import { answerRequest } from '#verifier/pages/outcome.js';
import { readGivenFile } from '#verifier/pages/given-files.js';
import { bytesSource } from '#verifier/documents/source.js';
import { consoleOf, nodeOf } from '../../support/console/world.js';
import { directoryFor } from '../../support/directory-for.js';
import { thefts } from '../../support/evidence/stories/answer-stories.js';
import { release, stop } from '../../support/evidence/stories/token-stories.js';
import { TwoSubscribers } from '../../support/rpc/two-subscribers.js';
import { MS } from '../../support/state-machine/cluster.js';
import { taactl } from '../../support/taactl/run.js';
import { onDate } from '../../support/today.js';
import type { Files } from '../../support/verifier/documents/documents.js';
import { StampingTsa } from '../../support/verifier/entry/stamping-tsa.js';

const invoice = bytesOf('an invoice');

/** The files of one question, for a reader whose clock shows `now`. */
class Reader {
  readonly #tsa: StampingTsa;
  readonly #files: Files;
  readonly #now: TaiNs;
  readonly #folder: string;

  constructor(t: ExecutionContext, tsa: StampingTsa, files: Files, now: Date) {
    this.#tsa = tsa;
    this.#files = { ...files, genesis: tsa.genesis };
    this.#now = taiFromDate(now.getTime());
    this.#folder = directoryFor(t);
    for (const [name, bytes] of Object.entries(this.#files)) writeFileSync(join(this.#folder, name), bytes);
  }

  async taactl(line: string): Promise<Record<string, unknown> & { readonly exitCode: number }> {
    const words = `${line} --genesis genesis -o json`.split(' ');
    const withPaths = words.map((word) => (word in this.#files ? join(this.#folder, word) : word));
    const ran = await onDate(this.#now, () => taactl(withPaths));
    return { ...ran.json(), exitCode: ran.code };
  }

  /** @param left a file that the visitor does not give */
  async page(left?: string) {
    const given = Object.entries(this.#files).filter(([name]) => name !== left);
    const files = await Promise.all(
      given.map(([name, bytes]) => readGivenFile({ name, open: () => Promise.resolve(bytesSource(bytes)) })),
    );
    const checkedAt = this.#now;
    const outcome = answerRequest({ files, at: '', published: this.#tsa.fingerprint }, checkedAt);
    if (outcome.is === 'moment' || outcome.is === 'certificate') return outcome.judged.answer;
    if (outcome.is === 'token') return outcome.verdict?.answer;
    if (outcome.is !== 'documents') return outcome.is;
    const { trusted } = outcome;
    const checked = await checkOnPage({ files, trusted, pools: null, checkedAt, from: null, until: null });
    return checked?.record.documents[0]?.clock;
  }
}

async function askConsole(t: ExecutionContext, world: TwoSubscribers, tsa: StampingTsa): Promise<unknown> {
  const doubts = await world.doubtsFile();
  const served = await nodeOf(t, world);
  served.node.backend.doubts.file = () => Promise.resolve(doubts);
  const { ask } = await consoleOf(t, world, served, 'auditor', tsa.genesis);
  const said = await ask(tokenEvidence, {
    device: tsa.device,
    token: Buffer.from(tsa.token).toString('base64'),
  });
  return 'answer' in said ? said.answer : said.refusal.en;
}

interface Story {
  readonly tell: (tsa: StampingTsa) => unknown;
  readonly isRecording?: boolean;
  /** The age of the files. The console asks a running cluster, so it has no answer for old files. */
  readonly days?: number;
  readonly expected: readonly [answer: Answer, next: NextStep, exitCode: number];
  /** The reason codes, in their order. */
  readonly codes: string;
}

const stamped = (tsa: StampingTsa): StampingTsa => {
  tsa.stamp(invoice);
  return tsa;
};

const stories: Readonly<Record<string, Story>> = {
  'a settled token': {
    tell: (tsa) => stamped(tsa).settle(),
    expected: ['yes', 'none', 0],
    codes: 'CLOCK_VOUCHED YES_BASIS',
  },
  'a fresh token': {
    tell: stamped,
    expected: ['provisional', 'wait', 0],
    codes: 'CHECK_AGAIN_AFTER CAN_BECOME_YES YES_BASIS',
  },
  'a settled token with a proof of last month': {
    tell: (tsa) => stamped(tsa).settle(),
    days: 30,
    expected: ['provisional', 'fetchEvidence', 6],
    codes: 'EVIDENCE_GENUINE ADD_CURRENT_DOUBTS CAN_BECOME_YES DOUBTS_TOO_OLD YES_BASIS',
  },
  'a token with its first proof, three days later': {
    tell: stamped,
    days: 3,
    expected: ['provisional', 'fetchEvidence', 0],
    codes: 'CHECK_AGAIN_AFTER CAN_BECOME_YES YES_BASIS',
  },
  'a token of a stolen key': {
    tell: (tsa) => stamped(tsa).settle().reportTheft(),
    expected: ['inDoubt', 'askSender', 6],
    codes: 'TSA_KEY_STOLEN',
  },
  'a token during a stop': {
    tell: (tsa) => {
      stop(tsa.tsa);
      tsa.signPastGate(invoice);
      release(tsa.tsa);
      tsa.tsa.audit();
      tsa.settle();
    },
    expected: ['no', 'askSender', 6],
    codes: 'TSA_STOPPED',
  },
  'a token before a failed audit': {
    tell: (tsa) => {
      tsa.signPastGate(invoice);
      tsa.tsa.audit(700n * MS);
      tsa.settle();
    },
    expected: ['inDoubt', 'wait', 6],
    codes: 'CLOCK_QUESTIONED DOUBT_AWAITS_DECISION',
  },
  'a token that is not on record': {
    isRecording: true,
    tell: (tsa) => {
      tsa.signPastGate(invoice);
      tsa.tsa.audit();
      tsa.settle();
    },
    expected: ['notShown', 'askSender', 6],
    codes: 'ASK_TSA NOT_ON_RECORD',
  },
};

for (const [title, { tell, isRecording = false, days = 0, expected, codes }] of Object.entries(stories))
  test.serial(`every interface gives the same answer for ${title}`, async (t) => {
    const [answer, next, exitCode] = expected;
    const world = new TwoSubscribers();
    const tsa = new StampingTsa({ device: world, isRecording });
    tell(tsa);
    const { token } = tsa;
    const proof = await tsa.proof();
    const now = tsa.daysLater(days);
    const reader = new Reader(t, tsa, { 'a.txt': invoice, 'a.txt.tsr': token, 'a.txt.proof': proof }, now);

    const document = { name: 'a.txt', bytes: invoice, token, proof };
    const ofLibrary = await tsa.verifier().checkDocument(document, now);
    const { reasonCodes } = ofLibrary;
    t.like(ofLibrary, { clock: answer, next });
    t.is(reasonCodes.join(' '), codes);
    const documents = [{ clock: answer, next, reasonCodes }];
    t.like(await reader.taactl('check a.txt'), { documents, exitCode });
    const verified = await reader.taactl('cert verify a.txt.proof --token a.txt.tsr');
    t.like(verified, { answer, next, exitCode, reasons: [], reasonCodes });
    t.is(await reader.page(), answer);
    t.is(await reader.page('a.txt'), answer);
    if (days === 0) t.is(await askConsole(t, world, tsa), answer);
  });

for (const [title, { tell, isRecording = false, days = 0, expected }] of Object.entries(stories))
  test.serial(`without its document, ${title} gets the same clock, and stays No document`, async (t) => {
    const [clock] = expected;
    const tsa = new StampingTsa({ isRecording });
    tell(tsa);
    const { token } = tsa;
    const proof = await tsa.proof();
    const now = tsa.daysLater(days);
    const alone = { answer: 'contentMissing', integrity: 'unchecked', clock, next: 'askSender' };
    t.like(await tsa.verifier().checkDocument({ name: 'a.tsr', bytes: token, proof }, now), alone);
    const reader = new Reader(t, tsa, { 'a.tsr': token, 'a.tsr.proof': proof }, now);
    t.like(await reader.taactl('check a.tsr'), { exitCode: 6, documents: [alone], rows: [{ clock }] });
  });

const certificateStories: Readonly<Record<string, Story>> = {
  'current doubts': { tell: () => null, expected: ['yes', 'none', 0], codes: 'CERTIFIED_PASS' },
  'doubts of last month': {
    tell: () => null,
    days: 30,
    expected: ['provisional', 'fetchEvidence', 6],
    codes: 'EVIDENCE_GENUINE ADD_CURRENT_DOUBTS CERTIFIED_PASS DOUBTS_TOO_OLD',
  },
  'a stolen key': {
    tell: ({ tsa }) => thefts.deviceKey(tsa),
    expected: ['inDoubt', 'askSender', 6],
    codes: 'DEVICE_KEY_STOLEN',
  },
};

for (const [title, { tell, days = 0, expected, codes }] of Object.entries(certificateStories))
  test.serial(`every interface gives the same answer for a certificate with ${title}`, async (t) => {
    const [answer, next, exitCode] = expected;
    const tsa = new StampingTsa();
    const receipt = await receiptFromLog(tsa.tsa.log(), tsa.device, 1);
    tsa.tsa.wait(MINUTE);
    tell(tsa);
    const doubts = await tsa.tsa.doubtsFile();
    const now = tsa.daysLater(days);
    const reader = new Reader(t, tsa, { 'a.receipt': receipt, 'a.doubts': doubts }, now);

    const said = { answer, next, reasonCodes: codes.split(' ') };
    t.like(tsa.verifier().checkCertificate({ receipt, doubts }, now), said);
    t.like(await reader.taactl('cert verify a.receipt'), { ...said, exitCode });
    t.is(await reader.page(), answer);
  });
