/**
 * Checks that this host's clock is disciplined (accreditation criterion S5, docs/guides/criteria.md), and that chronyd slews it no faster
 * than the rate error that the node's clock assumes of the oscillator. Reads chronyd's configuration file and queries its command port;
 * changes nothing.
 */

import { messageOf, asError } from '#base/thrown.js';
import { readClockAdjustments } from '#platform/files/chrony/configuration.js';
import { maxCoveredSlewPpm } from '../core/host-clock/covered-slew.js';
import {
  checkHostSync,
  hostSyncTests,
  updateAge,
  type HostView,
  type HostSyncTest,
} from '../core/host-clock/host-sync.js';
import { readWall } from '../monotonic.js';
import { queryChronyd, type ChronydView } from './query.js';

export interface HostClockOptions {
  /** Command interface of chronyd, usually 127.0.0.1 and 323. */
  readonly address: string;
  readonly port: number;
  /** Path of chronyd's configuration file. */
  readonly configuration: string;
  /** Assumed bound of the oscillator's rate error, which must cover the slew. */
  readonly rhoFloorPpb: number;
}

export type HostClockCode =
  | 'hostClockUndisciplined'
  | 'hostClockUnsynchronised'
  | 'hostSlewUnbounded'
  | 'hostLeapSmeared'
  /** This fault is found by comparison with the TAA clock, not by this file. */
  | 'hostClockWrong';

export interface HostClockFinding {
  readonly code: HostClockCode;
  /** What is wrong and what to do. */
  readonly detail: string;
  /** chronyd looks like this after each of its starts, too. */
  readonly maySettle?: boolean;
}

const WINDOW_MS = 1000;
/** While a node starts, its main thread may be too busy to read an answer in time. */
const ATTEMPTS = 3;

/** Names the source that chronyd last followed, for the remedy in a message. */
const followedSourceName = ({ tracking, selected }: HostView): string =>
  selected?.refid ?? selected?.address ?? tracking.address ?? 'its source';

const freeRunningMessage = (view: HostView, why: string): string =>
  `chronyd calls itself synchronised, but ${why}: the clock has run free since its last correction, ` +
  `${(updateAge(view) / 60_000_000_000n).toString()} minutes ago. See "chronyc sources", and bring ${followedSourceName(view)} back`;

const failureMessages: Readonly<Record<HostSyncTest, (view: HostView) => string>> = {
  hostSynchronised: () =>
    'chronyd runs, but has no source that it trusts. With deploy/chrony.conf that takes 70 minutes after its start, ' +
    'and taad need not wait for it. ' +
    'If it lasts, see "chronyc sources" and correct its configuration',
  hostFollowsSource: () =>
    'chronyd calls itself synchronised, but follows only the clock of this host, which nothing disciplines: "local" in its ' +
    'configuration has it do so while no source is good enough. See "chronyc sources", and bring a source back',
  hostSourceSelected: (view) => freeRunningMessage(view, 'has selected no source'),
  hostSourceReachable: (view) =>
    freeRunningMessage(view, 'its source has not answered its last eight questions'),
  hostUpdatedLately: (view) => freeRunningMessage(view, 'does not correct the clock any more'),
};

async function configurationFindings({
  configuration,
  rhoFloorPpb,
}: HostClockOptions): Promise<readonly HostClockFinding[]> {
  const fits = maxCoveredSlewPpm(rhoFloorPpb);
  const remedy = `set "maxslewrate ${fits}" there (deploy/chrony.conf) or raise clock.rhoFloorPpb`;
  try {
    const adjustments = await readClockAdjustments(configuration);
    const findings: HostClockFinding[] = [];
    if (adjustments.maxSlewPpm > fits)
      findings.push({
        code: 'hostSlewUnbounded',
        detail:
          `${configuration} lets chronyd slew the clock by ${adjustments.maxSlewPpm} ppm, more than the ${fits} ppm ` +
          `that the assumed rate error of ${rhoFloorPpb / 1000} ppm covers; ${remedy}`,
      });
    if (adjustments.atLeapSecond === 'slew' || adjustments.atLeapSecond === 'ignore')
      findings.push({
        code: 'hostLeapSmeared',
        detail:
          `${configuration} says "leapsecmode ${adjustments.atLeapSecond}": after a leap second the clock of this host is off by up to a ` +
          `second, at ${adjustments.maxSlewPpm} ppm for ${formatTimeToSlewOneSecond(adjustments.maxSlewPpm)}; set "leapsecmode system" there`,
      });
    return findings;
  } catch (error) {
    return [
      {
        code: 'hostSlewUnbounded',
        detail:
          `the slew bound of chronyd is not known: ${messageOf(error)}; ` +
          `name its file in clock.hostClock.configuration, make it readable and ${remedy}`,
      },
    ];
  }
}

/** Formats the time needed to slew the clock by one second. */
function formatTimeToSlewOneSecond(ppm: number): string {
  const seconds = 1e6 / ppm;
  if (seconds > 1e7) return 'months';
  return seconds < 7_200 ? `${Math.ceil(seconds)} seconds` : `${Math.ceil(seconds / 3_600)} hours`;
}

function trackingFinding(
  { address, port }: HostClockOptions,
  view: ChronydView | Error,
): HostClockFinding | null {
  if (view instanceof Error) {
    return {
      code: 'hostClockUndisciplined',
      detail:
        `no chronyd answers at ${address}:${port} (${view.message}); this host's clock must be disciplined: ` +
        'install chrony with deploy/chrony.conf, or name its command port in clock.hostClock.chronyd',
    };
  }
  const host: HostView = { ...view, wallNs: readWall() };
  const syncResults = checkHostSync(host);
  const failed = hostSyncTests.find((name) => !syncResults[name]);
  if (failed === undefined) return null;
  const detail = failureMessages[failed](host);
  return { code: 'hostClockUnsynchronised', detail, maySettle: failed === 'hostSynchronised' };
}

async function queryWithRetries({ address, port }: HostClockOptions): Promise<ChronydView | Error> {
  let failure = new Error('not asked');
  for (let attempt = 0; attempt < ATTEMPTS; attempt++) {
    try {
      return await queryChronyd(address, port, WINDOW_MS).view;
    } catch (error) {
      failure = asError(error);
    }
  }
  return failure;
}

/** @returns all current problems; an empty list if there are none. Never rejects */
export async function checkHostClock(options: HostClockOptions): Promise<readonly HostClockFinding[]> {
  const tracking = trackingFinding(options, await queryWithRetries(options));
  return [...(tracking === null ? [] : [tracking]), ...(await configurationFindings(options))];
}
