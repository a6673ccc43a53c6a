/** Reads the new records of the log, and raises a finding for each device that fills the ledger (src/node/core/health/record-floods.ts). */

import { setImmediate as nextTurn } from 'node:timers/promises';
import { TILE_WIDTH } from '#audit/tiles.js';
import type { Logger } from '../../core/environment.js';
import { CheckAlarm } from '../../core/health/check-alarm.js';
import { RecordFloods, type RecordFlood } from '../../core/health/record-floods.js';
import type { NodeCore } from '../../core/node.js';
import { promisifyCall } from '../../store/index.js';

const PERIOD_MS = 30_000;
/** Five times what 4,096 sound devices cause. Reading only the newest records can understate a flood, but never invent one. */
const MAX_LEAVES_PER_PERIOD = 32_768;
/** Each new wording is a line in the journal, so the finding keeps its figures until the pace changes by this share. */
const RESTATED_AT = 0.25;

interface Position {
  readonly size: number;
  readonly mono: bigint;
  readonly clusterTime: bigint;
}

export class RecordFloodMonitor {
  readonly #core: NodeCore;
  readonly #alarm: CheckAlarm;
  readonly #floods = new RecordFloods((device) => this.#intervalOf(device));
  readonly #timer = setInterval(() => void this.check(), PERIOD_MS);
  #stated: readonly RecordFlood[] = [];
  #position: Position;
  #isReading = false;

  constructor(core: NodeCore, logger: Logger) {
    this.#core = core;
    this.#alarm = new CheckAlarm('DEVICE_FILLS_LEDGER', logger, 'warning');
    this.#position = this.#present();
  }

  async check(): Promise<void> {
    if (this.#isReading) return;
    const from = this.#position;
    const to = this.#present();
    this.#position = to;
    this.#isReading = true;
    // Missing and damaged records have findings of their own.
    await this.#count(Math.max(from.size, to.size - MAX_LEAVES_PER_PERIOD), to.size).catch(() => undefined);
    this.#isReading = false;
    // A node that catches up applies hours in seconds, and cluster time stands still while no clock serves.
    const waited = to.mono - from.mono;
    const logged = to.clusterTime - from.clusterTime;
    this.#report(this.#floods.endPeriod(waited > logged ? waited : logged));
  }

  close(): void {
    clearInterval(this.#timer);
  }

  #present(): Position {
    const { ledger, options, clusterTimeNow } = this.#core;
    return { size: ledger.size, mono: options.environment.mono(), clusterTime: clusterTimeNow };
  }

  async #count(start: number, end: number): Promise<void> {
    const isServing = this.#core.impairments().length === 0;
    for (let next = start; next < end;) {
      const first = next;
      const count = Math.min(TILE_WIDTH - (next % TILE_WIDTH), end - next);
      const leaves = await promisifyCall<readonly Uint8Array[]>((done) =>
        this.#core.ledger.leaves(first, count, done),
      );
      for (const leaf of leaves) this.#floods.count(leaf, isServing);
      next += count;
      await nextTurn();
    }
  }

  /** Null for a device that is audited by token, because the nodes set that pace. */
  #intervalOf(id: string): bigint | null {
    const { stateMachine } = this.#core;
    const device = stateMachine.device(id);
    return device === undefined || device.tokenAudit !== undefined
      ? null
      : stateMachine.policyFor(device).interval;
  }

  #report(floods: readonly RecordFlood[]): void {
    const stated = new Map(this.#stated.map((flood) => [flood.device, flood]));
    this.#stated = floods.map((flood) => {
      const earlier = stated.get(flood.device) ?? flood;
      const isAlike =
        earlier.plannedPerHour === flood.plannedPerHour &&
        Math.abs(flood.recordsPerHour / earlier.recordsPerHour - 1) < RESTATED_AT;
      return isAlike ? earlier : flood;
    });
    const identityOf = (device: string): string => this.#core.stateMachine.device(device)?.identity ?? device;
    this.#alarm.updateAll(
      new Map(this.#stated.map((flood) => [flood.device, describeFlood(flood, identityOf(flood.device))])),
    );
  }
}

const roughly = (value: number): number => Number(value.toPrecision(2));

function describeFlood(flood: RecordFlood, identity: string): string {
  const { device, recordsPerHour, plannedPerHour, ledgerBytesPerYear, backupBytesPerYear } = flood;
  const cause = flood.isOfAudits
    ? 'asks for so many audits (auditEveryNs, or a clock that keeps failing)'
    : 'keeps connecting';
  return (
    `${identity} causes about ${roughly(recordsPerHour)} records an hour, where its policy implies ${roughly(plannedPerHour)}. ` +
    `A year of that takes about ${roughly(ledgerBytesPerYear / 1e9)} GB on every node, and ${roughly(backupBytesPerYear / 1e9)} GB in every backup. ` +
    `Read taactl audit tail --device ${device}, and ask the subscriber why the TSA ${cause}. This finding ends ten minutes after the flood at the latest`
  );
}
