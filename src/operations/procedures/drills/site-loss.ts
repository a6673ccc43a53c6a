/**
 * The site-loss drill. By design no order can cut a site off, so a person cuts its power or network. The drill checks, from the leader's
 * status, that the site is really gone, that the others certify without it, and that it comes back.
 */

import type { Connection, ClusterAccess } from '../../cluster-client/connection.js';
import { readCertificateRecord } from '#evidence/log/audit-records.js';
import { resolveSites, fetchKnownNames } from '../../operator/register/entry-names.js';
import { CliError, exitCodes, usageError } from '../../cluster-client/errors.js';
import { findRecords } from '../../cluster-client/log/log.js';
import { openLog } from '../../cluster-client/log/open-log.js';
import type { Status } from '../../cluster-client/messages.js';
import { drillFailed, stopwatch, type Drill, type DrillContext } from './entry.js';

/** A site that is cut off does not refuse connections, so calls to it must time out. */
const STATUS_TIMEOUT_MS = 3_000;

interface ClusterObservation {
  readonly leader: Status;
  readonly answers: readonly Status[];
}

/** Null while there is no leader. Only the newest term counts, because a leader that is cut off briefly believes that it still leads. */
async function observeCluster(connection: Connection): Promise<ClusterObservation | null> {
  const all = await connection.callAll('GetStatus', {}, STATUS_TIMEOUT_MS);
  const answers = all.flatMap((answer) => ('value' in answer ? [answer.value] : []));
  const term = Math.max(...answers.map((status) => Number(status.term)));
  const leader = answers.find((status) => status.leader === status.node && Number(status.term) === term);
  return leader === undefined ? null : { leader, answers };
}

const membersAt = ({ nodes }: Status, site: string): Status['nodes'] =>
  nodes.filter((node) => node.inForce && node.site === site);

const isGone = ({ leader }: ClusterObservation, site: string): boolean =>
  leader.site !== site && membersAt(leader, site).every(({ recentlyActive }) => !recentlyActive);

const isSiteHealthy = ({ leader, answers }: ClusterObservation, site: string): boolean =>
  membersAt(leader, site).every(
    ({ node, recentlyActive }) =>
      recentlyActive && answers.some((own) => own.node === node && own.impairments.length === 0),
  );

export async function siteLossDrill(
  connected: ClusterAccess,
  named: string,
  withinMs: number,
): Promise<Drill> {
  const refused = (why: string): CliError =>
    new CliError(exitCodes.failed, 'DRILL_REFUSED', `${why}; see taactl status`);
  const knownNames = await fetchKnownNames(connected);
  const sites = resolveSites([named], knownNames, false);
  if ('fault' in sites)
    throw usageError(`there is no site ${named}; the sites are ${knownNames.sites.join(', ')}`);
  const [site = named] = sites;
  const before = await observeCluster(connected.connection);
  if (before === null) throw refused('no node of --endpoints leads');
  if (before.leader.criticalSites.includes(site)) throw refused(`the loss of ${site} would stop the service`);
  if (!isSiteHealthy(before, site))
    throw refused(`a node at ${site} is not well, or is not among --endpoints`);
  const hold = async (context: DrillContext): Promise<void> => {
    context.note(`${before.leader.node} leads, in term ${before.leader.term}`);
    context.ask(`Cut ${site} off now, by its power or its network.`);
    try {
      await awaitServiceWithout(context, site, withinMs);
    } finally {
      context.ask(`Bring ${site} back now.`);
    }
    await awaitSiteReturn(context, site, withinMs);
  };
  return { kind: 'drill-site-loss', title: `Loss of the site ${site}`, sites: [site], hold };
}

async function awaitServiceWithout(
  { connection, note, until }: DrillContext,
  site: string,
  withinMs: number,
): Promise<void> {
  const { leader } = await until(`the others to lead without ${site}`, withinMs, async () => {
    const seen = await observeCluster(connection);
    // A newly elected leader has not heard from every node yet, so also check that no node at the site answers as its follower.
    const isSilent = seen?.answers.every((own) => own.site !== site || own.leader !== seen.leader.node);
    return seen !== null && isSilent === true && isGone(seen, site) ? seen : null;
  });
  note(`${site} is gone; ${leader.node} leads, in term ${leader.term}, at ${leader.logSize} records`);
  const took = stopwatch();
  const reader = openLog(connection);
  const start = Number(leader.logSize);
  const { index } = await until(
    `a certificate without ${site}; is a TSA being audited?`,
    withinMs,
    async () => {
      const seen = await observeCluster(connection);
      if (seen === null) return null;
      if (!isGone(seen, site))
        throw drillFailed(`${site} came back before a certificate was issued without it`);
      const end = Number(seen.leader.publishedSize);
      const [newest] = await findRecords(reader, {
        filter: { type: 'certificate' },
        start,
        end,
        limit: 1,
        newest: true,
      });
      return newest !== undefined && (readCertificateRecord(newest.leaf)?.measurement ?? 0) >= start
        ? newest
        : null;
    },
  );
  note(`a TSA was measured, certified and published without ${site} (leaf ${index}), within ${took()}`);
}

async function awaitSiteReturn(
  { connection, note, until }: DrillContext,
  site: string,
  withinMs: number,
): Promise<void> {
  const took = stopwatch();
  const missed = await until(
    'a leader',
    withinMs,
    async () => (await observeCluster(connection))?.leader.commitIndex ?? null,
  );
  await until(`${site} to be well again`, withinMs, async () => {
    const seen = await observeCluster(connection);
    if (seen === null || !isSiteHealthy(seen, site)) return null;
    return (
      membersAt(seen.leader, site).every(({ matchIndex }) => Number(matchIndex) >= Number(missed)) || null
    );
  });
  note(`${site} is back, has what it missed, and is well, ${took()} after it was asked for`);
}
