/**
 * Tells SignServer, a TSA product, whether it may issue. SignServer's StatusReadingLocalComputerTimeSource gives a time only while the
 * status property TIMESOURCE0_INSYNC is `true` and has not expired. The agent sets that property, and LEAPSECOND, through a
 * StatusPropertiesWorker.
 *
 * Invariant: `true` is never posted with an expiration later than the end of the agent's permission to issue, nor with 0, which means
 * "never".
 */

import type { KeyPairOptions } from '#platform/pki/key-pair.js';
import type { SignServerConfig } from '../config.js';
import { leapToday, type AgentStatus, type HostClocks } from '../core/status.js';
import { presentedFiles, readKeyPair } from '../key-pairs.js';
import { errorText, type Log } from '../log.js';
import { Upstream, type UpstreamResponse } from '../upstream.js';
import { OutputHealth, expiryMs, type Output } from './output.js';

/** A later response would be to a status that has expired. */
const TIMEOUT_MS = 2_000;
/** If SignServer's clock is further from this host's, it is not the audited clock, and would misjudge the expiration. */
const CLOCK_TOLERANCE_MS = 1_000;
const FORM = ['Content-Type', 'application/x-www-form-urlencoded'];

/**
 * @param inUse the client certificate of a running agent. Without it, the files are read
 * @throws NamedFileError, AgentError
 */
export async function openSignServerStatus(
  config: SignServerConfig,
  log: Log,
  inUse: KeyPairOptions | null,
): Promise<SignServerStatus> {
  const files = presentedFiles(config);
  const keyPair = inUse ?? (files && (await readKeyPair(files)).options);
  return new SignServerStatus(config, log, keyPair);
}

export class SignServerStatus implements Output {
  readonly health: OutputHealth;
  readonly #config: SignServerConfig;
  readonly #server: Upstream;
  readonly #path: string;
  #keyPair: KeyPairOptions | null;
  #inFlight: { readonly inSync: boolean; readonly cancel: () => void } | null = null;
  #onIdle: () => void = () => undefined;
  #hasOtherClock = false;

  /** @throws NamedFileError, AgentError */
  constructor(config: SignServerConfig, log: Log, keyPair: KeyPairOptions | null = null) {
    const url = new URL(config.url);
    this.health = new OutputHealth('signServer', log);
    this.#config = config;
    this.#keyPair = keyPair;
    this.#server = new Upstream({
      url,
      ca: config.ca,
      caSetting: 'signServer.ca',
      keyPair: () => this.#keyPair,
      timeoutMs: TIMEOUT_MS,
      maxResponseBytes: 1_000_000,
    });
    this.#path = url.pathname + url.search;
  }

  useKeyPair(keyPair: KeyPairOptions): void {
    this.#keyPair = keyPair;
  }

  update(status: AgentStatus, clocks: HostClocks): void {
    const inSync = status.open && !this.#hasOtherClock;
    if (this.#inFlight !== null) {
      if (inSync || !this.#inFlight.inSync) return;
      // `false` does not wait. Should SignServer handle the cancelled `true` after it, the next update corrects that.
      this.#inFlight.cancel();
    }
    const expiration = inSync ? expiryMs(status, clocks) : 0;
    const leap = status.open ? leapToday(status.time) : 0;
    const data = [
      `TIMESOURCE0_INSYNC.VALUE=${inSync}`,
      `TIMESOURCE0_INSYNC.EXPIRATION=${expiration}`,
      `LEAPSECOND.VALUE=${leap === 0 ? 'NONE' : leap > 0 ? 'POSITIVE' : 'NEGATIVE'}`,
      `LEAPSECOND.EXPIRATION=${inSync ? expiration : clocks.wallMs}`,
    ].join('\n');
    const form = Buffer.from(new URLSearchParams({ workerName: this.#config.worker, data }).toString());
    const cancel = this.#server.post(this.#path, FORM, form, (result) => {
      this.#inFlight = null;
      const failure = result instanceof Error ? errorText(result) : this.#faultOf(result, clocks.wallMs);
      this.health.record(failure && `the time status was not set at ${this.#config.url}: ${failure}`);
      this.#onIdle();
    });
    this.#inFlight = { inSync, cancel };
  }

  async finish(): Promise<void> {
    if (this.#inFlight !== null) await new Promise<void>((resolve) => (this.#onIdle = resolve));
    this.#server.close();
  }

  /** The worker answers with the properties that it has set, each with the time of the update by SignServer's clock. */
  #faultOf({ status, body }: UpstreamResponse, sentMs: number): string | null {
    const check = `check that ${this.#config.worker} is a StatusPropertiesWorker, and that it admits the agent`;
    if (status !== 200) return `HTTP status ${status}; ${check}`;
    const [, updated] = /^TIMESOURCE0_INSYNC\.UPDATE=(\d+)\r?$/m.exec(body.toString('latin1')) ?? [];
    if (updated === undefined) return `the response does not confirm it; ${check}`;
    const offMs = Math.max(sentMs - Number(updated), Number(updated) - Date.now());
    this.#hasOtherClock = offMs > CLOCK_TOLERANCE_MS;
    return this.#hasOtherClock
      ? `SignServer's clock is at least ${offMs} ms from that of this host; run the agent on the host of SignServer`
      : null;
  }
}
