/**
 * Keeps stolen keys from being offered for approval. An agent announces whatever unit its TSA signs with, and that may be the very unit that
 * was just reported as stolen. The announcement stays on record, but the cluster would refuse its approval.
 */

import { unitCertificatesIn } from '#evidence/moment/units.js';
import { RpcError } from '#platform/wire/rpc-error.js';
import type { ClientView, NodeBackend } from '../backend.js';

type Backend = Pick<NodeBackend, 'admin' | 'log'>;

/** The same devices, without the announcements that have only stolen keys. */
export async function withoutStolenAnnouncements(
  backend: Backend,
  views: readonly ClientView[],
): Promise<readonly ClientView[]> {
  const shown: ClientView[] = [];
  for (const view of views) {
    const { device } = view;
    const report = device.unitReport;
    const isStolen = report?.details !== undefined && (await hasOnlyStolenKeys(backend, report.details));
    shown.push(
      isStolen ? { ...view, device: { ...device, unitReport: { ...report, details: undefined } } } : view,
    );
  }
  return shown;
}

async function hasOnlyStolenKeys({ admin, log }: Backend, announcement: Uint8Array): Promise<boolean> {
  try {
    const { bytes } = await log.body(announcement);
    return unitCertificatesIn(bytes).every(({ spki }) => admin.isKeyRetired(spki));
  } catch (error) {
    // A node that is still fetching its bodies must list its devices all the same.
    if (error instanceof RpcError) return false;
    throw error;
  }
}
