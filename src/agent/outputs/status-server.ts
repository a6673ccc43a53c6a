/**
 * Serves the agent's status over plain HTTP: to load balancers, nginx's auth_request, Prometheus, `taa-agent check` and people. For each
 * request, the status is computed anew from the SDK's state in shared memory, so the response is right even while the main thread or the
 * disk hangs.
 */

import { createServer, type Server } from 'node:http';
import { safeJson } from '#base/safe-text.js';
import { formatUtcOf } from '#base/time/utc-label.js';
import { limitConnections } from '#platform/wire/http/connection-limit.js';
import { serviceFindings } from '../core/findings.js';
import { healthStatus } from '../core/health.js';
import { isStale, serviceStatus, timeAt } from '../core/status.js';
import { REPLY_TYPE, TIME_NOT_AVAILABLE } from '../core/tokens.js';
import { errorText, throttled, type Log } from '../log.js';
import type { Observation, SharedState } from '../shared-state.js';
import { renderMetrics } from './metrics.js';
import { statusDocument, type Output } from './output.js';

type Answer = readonly [status: number, type: string, body: string | Uint8Array];

const TEXT = 'text/plain; charset=utf-8';
const TIMEOUT_MS = 10_000;

function jsonOf(code: number, { snapshot, clocks, status }: Observation): Answer {
  const { connection } = snapshot.statistics;
  const time = timeAt(snapshot, clocks);
  const health = healthStatus(status, snapshot, clocks);
  const { tokens } = snapshot;
  const document = {
    ...statusDocument(status, clocks),
    node: connection.kind === 'connected' ? connection.node : null,
    time: time?.state ?? 'unsynchronised',
    utc: time === null || time.leap === 'doubtful' ? null : formatUtcOf(time),
    findings: tokens === undefined ? [] : [...serviceFindings(tokens), ...tokens.findings],
    health: health.open ? 'OPEN' : health.code,
    identity: snapshot.identity,
  };
  return [code, 'application/json', `${safeJson(JSON.stringify(document))}\n`];
}

function healthOf(seen: Observation): Answer {
  const status = healthStatus(seen.status, seen.snapshot, seen.clocks);
  return jsonOf(status.open ? 200 : 503, { ...seen, status });
}

export function createStatusServer(shared: SharedState, outputs: readonly Output[], log: Log): Server {
  const routes = new Map<string, (seen: Observation) => Answer>([
    ['/healthz', healthOf],
    ['/status', (seen) => jsonOf(200, seen)],
    // nginx takes only 401 and 403 for a denial.
    ['/auth', ({ status }) => (status.open ? [200, TEXT, ''] : [403, TEXT, `${status.code}\n`])],
    ['/rejection', () => [200, REPLY_TYPE, TIME_NOT_AVAILABLE]],
    [
      '/livez',
      ({ snapshot, clocks }) => (isStale(snapshot, clocks) ? [503, TEXT, 'stalled\n'] : [200, TEXT, 'ok\n']),
    ],
    ['/metrics', (seen) => [200, 'text/plain; version=0.0.4', renderMetrics({ ...seen, shared, outputs })]],
  ]);
  const unknown: Answer = [404, TEXT, `The paths are ${[...routes.keys()].join(', ')}.\n`];
  const logBug = throttled(log);
  // An error that escaped would end the agent, and so stop the TSA for the sake of one metric.
  const answerTo = (path: string): Answer => {
    try {
      const seen = shared.observe();
      return routes.get(path)?.({ ...seen, status: serviceStatus(seen.status, seen.snapshot) }) ?? unknown;
    } catch (error) {
      logBug({ severity: 'alarm', code: 'INTERNAL_ERROR', message: `${path} failed: ${errorText(error)}` });
      return [500, TEXT, 'The agent has met a bug; its log has the details.\n'];
    }
  };
  const server = createServer(
    { requestTimeout: TIMEOUT_MS, headersTimeout: TIMEOUT_MS },
    (request, response) => {
      const [path = ''] = (request.url ?? '').split('?', 1);
      const [status, type, body] = answerTo(path);
      const length = Buffer.byteLength(body);
      response.writeHead(status, {
        'Content-Type': type,
        'Content-Length': length,
        'Cache-Control': 'no-store',
      });
      response.end(body);
    },
  );
  server.timeout = TIMEOUT_MS;
  limitConnections(server, { maxConnections: 4_096, isSilentIdle: true });
  return server;
}
