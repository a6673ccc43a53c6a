/** A test TSA, registered in a test audit log, that stamps real documents and provides each kind of evidence about those documents. */

import { sha256 } from '#base/crypto.js';
import { builtinLeapTable, posixNsFromTai } from '#base/time/leap-table.js';
import { DAY, MINUTE, NS_PER_MS, NS_PER_S, taiNs } from '#base/time/types.js';
import { hashGenesisFile } from '#evidence/fingerprint.js';
import { hourOf, listFileName } from '#evidence/moment/list-file.js';
import { readTimeStampToken, readUnitCertificate, type TimeStampToken } from '#evidence/time-stamp-token.js';
import { answerTimeStampRequest } from '#lab/rfc3161/responder.js';
import { stampedPdf } from '#lab/rfc3161/sample-pdf.js';
import { createUnit } from '#lab/rfc3161/unit.js';
import { Verifier, type VerifierOptions } from '#verifier/index.js';
import { hourlyFileOf, proofOf } from '../../evidence/anchoring.js';
import { AuditedDevice } from '../../evidence/audited-device.js';
import { optIn } from '../../evidence/coverage.js';
import { GATE } from '../../evidence/stories/recording-stories.js';
import { Scene } from '../../evidence/stories/token-stories.js';
import { requestFor } from '../documents/documents.js';

/** `token` is the last token that it made, and the evidence is about that token. */
export class StampingTsa extends Scene {
  readonly #unit = createUnit('Example TSA', { notBefore: 1e9, notAfter: 4e9 });
  readonly #spki = readUnitCertificate(this.#unit.certificate)?.spki ?? new Uint8Array(0);
  readonly #isRecording: boolean;
  readonly genesis = this.tsa.genesisFile;
  readonly fingerprint = hashGenesisFile(this.genesis).fingerprint;

  constructor({ isRecording = false, device = new AuditedDevice() } = {}) {
    super(device);
    this.#isRecording = isRecording;
    device.interlock = GATE;
    optIn(this.at(0));
    device.units([this.#unit.certificate], isRecording ? [sha256(this.#spki)] : []);
    device.wait(MINUTE);
    device.audit();
  }

  get read(): TimeStampToken {
    return readTimeStampToken(this.token) as TimeStampToken;
  }

  /** The time of the log. */
  get now(): Date {
    return new Date(Number(this.#posixNs / NS_PER_MS));
  }

  daysLater(days: number): Date {
    return new Date(this.now.getTime() + days * Number(DAY / NS_PER_MS));
  }

  verifier(options: Partial<VerifierOptions> = {}): Verifier {
    return new Verifier({ genesis: this.genesis, fingerprint: this.fingerprint, ...options });
  }

  /** Stamps between two passed audits. */
  stamp(bytes: Uint8Array): Uint8Array {
    return this.#answer(requestFor(bytes));
  }

  async stampPdf(comment = ''): Promise<Uint8Array> {
    return (await stampedPdf((request) => this.#answer(request), comment)) as Uint8Array;
  }

  /** Signs with the TSA's key, past its gate: no audit and no record. */
  signPastGate(bytes: Uint8Array): Uint8Array {
    this.tsa.wait(10n * NS_PER_S);
    this.token = answerTimeStampRequest(requestFor(bytes), this.#unit, this.#posixNs);
    this.tsa.wait(10n * NS_PER_S);
    return this.token;
  }

  /** Three days pass, after which no stop can be recorded any more. */
  settle(): this {
    this.idle(3).tsa.audit();
    return this;
  }

  reportTheft(): void {
    const uses = { units: [this.device], node: null, retired: null };
    this.tsa.order({ command: 'compromiseKey', spki: this.#spki, since: null, uses, reason: 'stolen' });
  }

  /** A doubt about the seconds around `token`. */
  doubtLastToken(): void {
    const { earliest, latest } = this.read.made;
    const period = { since: taiNs(earliest - NS_PER_S), until: taiNs(latest + NS_PER_S) };
    this.tsa.order({ command: 'addDoubt', device: this.device, ...period, reason: 'its log' });
  }

  proof(): Promise<Uint8Array> {
    return proofOf(this);
  }

  /** Take it before the TSA stamps in another hour. */
  async hourlyList(): Promise<{ readonly name: string; readonly bytes: Uint8Array }> {
    return { name: listFileName(this.device, hourOf(this.read)), bytes: await hourlyFileOf(this) };
  }

  get #posixNs(): bigint {
    return posixNsFromTai(taiNs(this.tsa.cluster.now), builtinLeapTable);
  }

  #answer(request: Uint8Array): Uint8Array {
    const { tsa } = this;
    tsa.wait(10n * NS_PER_S);
    tsa.audit();
    tsa.wait(10n * NS_PER_S);
    this.token = answerTimeStampRequest(request, this.#unit, this.#posixNs);
    tsa.wait(10n * NS_PER_S);
    if (this.#isRecording) tsa.recordTokens([this.token], 'confirmed');
    tsa.wait(10n * NS_PER_S);
    tsa.audit();
    return this.token;
  }
}
