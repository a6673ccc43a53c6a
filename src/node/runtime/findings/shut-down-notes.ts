/**
 * Keeps a note for each TSA that its owner has shut down, until the TSA connects or is certified again, or is retired. The note keeps the
 * node from counting such a TSA among those that the TAA fails to serve. The notes are kept on disk, because a restarted node does not apply
 * the record of the shutdown again.
 */

import { calledOff } from '../../core/health/check-alarm.js';
import type { DeviceLease } from '../monitors/last-leases.js';
import type { NodeCore } from '../../core/node.js';
import type { QuietShutDown } from '#reporting/diagnosis/service-loss.js';
import { retirementsIn } from '#state-machine/subscribers/retirement.js';
import type { ActiveFinding, FindingBoard } from './board.js';

const SHUT_DOWN = 'TSA_SHUT_DOWN';

/** A note's data is the time of the shutdown. For a `QuietShutDown`, this word and the ids of the refused TSAs follow. */
const QUIET = 'quiet';

const timeOf = ({ data }: ActiveFinding): bigint => BigInt(data[0] ?? 0);

type Core = Pick<NodeCore, 'shutDowns' | 'stateMachine'>;
type Board = Pick<FindingBoard, 'notify' | 'active'>;

/** Whether the service was lost at this time, given the leases of the TSAs that ran then. */
type LossTest = (running: readonly DeviceLease[], at: bigint) => boolean;

export class ShutDownNotes {
  readonly #core: Core;
  readonly #board: Board;
  /** The TSAs that were refused a lease at the last update. A shutdown that is noted now happened between that update and this one. */
  #refusedBefore: readonly string[] = [];

  constructor(core: Core, board: Board) {
    this.#core = core;
    this.#board = board;
  }

  /** The ids of the TSAs that are shut down. */
  get ids(): ReadonlySet<string> {
    return new Set(this.#board.active(SHUT_DOWN).map(({ about }) => about));
  }

  /** When each TSA was shut down, by id. A plain clock has no lease and gets no note, so only a process that saw its shutdown knows it. */
  get times(): ReadonlyMap<string, bigint | null> {
    const noted = this.#board.active(SHUT_DOWN).map((note) => [note.about, timeOf(note)] as const);
    return new Map([...noted, ...this.#core.shutDowns]);
  }

  /** The newest quiet shutdown of a TSA that is still shut down; null if there is none. */
  get lastQuiet(): QuietShutDown | null {
    let last: ActiveFinding | null = null;
    for (const note of this.#board.active(SHUT_DOWN))
      if (note.data[1] === QUIET && (last === null || timeOf(note) > timeOf(last))) last = note;
    return last && { at: timeOf(last), refused: last.data.slice(2) };
  }

  /** @param leases also those of refused TSAs, so that a note outlasts a stop or a suspension of the service */
  update(leases: readonly DeviceLease[], wasLost: LossTest): void {
    const retirementOf = retirementsIn(this.#core.stateMachine.interruptions());
    const inService = leases.filter(({ device }) => !retirementOf(device).retired);
    const noted = new Map(this.#board.active(SHUT_DOWN).map((note) => [note.about, timeOf(note)]));
    const times = this.#shutDownTimes(inService, noted);
    for (const id of noted.keys()) if (!times.has(id)) this.#board.notify(calledOff(SHUT_DOWN, id));

    const refusedNow = inService.filter(({ isRefused }) => isRefused).map(({ id }) => id);
    const refused = new Set([...this.#refusedBefore, ...refusedNow]);
    this.#refusedBefore = refusedNow;
    for (const [id, { at, identity }] of times) {
      if (noted.get(id) === at) continue;
      const running = inService.filter((one) => !one.isRefused && (times.get(one.id)?.at ?? at) >= at);
      const isQuiet = !refused.has(id) && !wasLost(running, at);
      this.#board.notify({
        severity: 'warning',
        code: 'TSA_SHUT_DOWN',
        about: id,
        message: `${identity} was shut down by its owner, and issues nothing until it is started again`,
        data: isQuiet ? [String(at), QUIET, ...refused] : [String(at)],
      });
    }
  }

  /** The TSAs that are shut down now, by id, in the order of their shutdowns. What this process has seen overrides the notes. */
  #shutDownTimes(
    leases: readonly DeviceLease[],
    noted: ReadonlyMap<string, bigint>,
  ): ReadonlyMap<string, { readonly at: bigint; readonly identity: string }> {
    const { shutDowns } = this.#core;
    const found: { id: string; at: bigint; identity: string }[] = [];
    for (const { id, device, from } of leases) {
      const at = shutDowns.has(id) ? shutDowns.get(id) : noted.get(id);
      if (at != null && at >= from) found.push({ id, at, identity: device.identity });
    }
    return new Map(found.sort((a, b) => Number(a.at - b.at)).map((one) => [one.id, one]));
  }
}
